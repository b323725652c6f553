/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * surveyed.h - the answer of one node, decoded. facts.h explains the members. Pure.
 *
 * A text that is absent is "", unless a comment says NULL. The structs point into the JSON.
 */
#ifndef CM_SETUP_SURVEYED_H
#define CM_SETUP_SURVEYED_H

#include "tools/setup/facts.h"

struct surveyed_lun {
	const char *device, *wwid, *ids, *detail;
	enum lun_content content;
	name_set *names, *tags, *multipaths;
	uint64_t size_mib, free_mib, sector_bytes;
	unsigned int command_timeout_s;
	bool is_filtered, obeys_no_path_timeout;
};

struct surveyed_vg {
	const char *lock_args;
	uint64_t extent_mib, missing_pvs;
	name_set *tags, *pvs;
	size_t lv_count;
	struct surveyed_lv {
		const char *name, *tags;
		uint64_t size_mib;
	} *lv;
};

struct surveyed_node {
	json_t *doc;
	const char *hostname, *machine_id, *boot_id, *cluster, *fence_helper;
	const char *lvm_error;		/* NULL if LVM works; without it, there are no LUNs */
	const char *watchdog_device, *watchdog_module;
	bool is_root, has_systemd, is_two_node, has_module, has_loaded_module, needs_restart;
	bool uses_lvmlockd, extends_snapshots, has_devices_file, mixes_sector_sizes;
	bool has_pacemaker, pacemaker_owns_locks;
	bool runs[DAEMON_COUNT], is_active[UNIT_COUNT];
	enum unit_state unit[UNIT_COUNT];
	unsigned int tie_breaker;
	name_set *addresses, *lockspaces, *filled;
	name_set *members, *listed, *lock_holders;	/* for set_has_node() */
	const struct surveyed_vg *vg;	/* or NULL */
	size_t lun_count;
	struct surveyed_lun *lun;
};

/* Takes over @doc, which may be NULL. */
struct surveyed_node surveyed_decode(json_t *doc);

/* These return NULL if there is none. */
const char *facts_file(const struct surveyed_node *node, const char *path);
const char *facts_program(const struct surveyed_node *node, const char *name);
const char *facts_mount_type(const struct surveyed_node *node, const char *mount_point);
/* Returns an array of the addresses to which the node resolves @name. */
const json_t *facts_resolved(const struct surveyed_node *node, const char *name);

/* Returns 0 unless a file system is mounted there. */
uint64_t facts_mounted_mib(const struct surveyed_node *node, const char *mount_point);
bool set_has_node(const name_set *set, unsigned int id);

#endif
