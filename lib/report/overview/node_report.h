/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * node_report.h - the answer of one node, decoded for the rules of the cluster view. Pure.
 * doc/internals/cluster-view.md specifies the JSON.
 *
 * - Only node_report.c knows the keys that a rule depends on. A member @doc is for values that the
 *   view shows unchanged.
 * - What is absent or has another type reads as "", 0 or false, unless a comment says NULL.
 * - The structs point into the JSON and the pool, and end with them.
 */
#ifndef CM_OVERVIEW_NODE_REPORT_H
#define CM_OVERVIEW_NODE_REPORT_H

#include <libdevmapper.h>

#include "base/counted.h"
#include "lib/report/finding_table.h"
#include "lib/report/overview/doc.h"

/* Points @pointer to @count zeroed elements. Without memory, it aborts. */
#define POOL_ARRAY(mem, pointer, count) \
	((pointer) = (typeof(pointer))pool_zeros(mem, (count) * sizeof(*(pointer))))
void *pool_zeros(struct dm_pool *mem, size_t bytes);

struct strings {
	size_t item_count;
	const char **item;
};

enum reach {
	REACH_UNKNOWN, REACH_OK, REACH_UNUSED, REACH_UNREACHABLE, REACH_HUNG, REACH_PARTIAL,
	REACH_END
};

/* The last of each is any other word, perhaps of a later release. */
enum leg_standing {
	STANDING_CURRENT, STANDING_INACTIVE, STANDING_UNKNOWN, STANDING_STALE, STANDING_REBUILDING,
	STANDING_SYNCING, STANDING_FAILED, STANDING_OFFLINE, STANDING_DIVERGED, STANDING_OTHER
};
enum lv_health {
	LV_UNKNOWN, LV_INACTIVE, LV_INVALID, LV_RESYNCING, LV_PAUSED, LV_STOPPED, LV_NODE_LOST,
	LV_NO_QUORUM, LV_OTHER
};
enum leg_role { ROLE_LOG, ROLE_MOVE, ROLE_DATA };

const char *reach_word(enum reach reach);
enum leg_standing leg_standing_of(const char *word);
enum lv_health lv_health_of(const char *word);

struct reported_pv {
	const json_t *doc;
	const char *uuid, *ids;
	const char *device, *domain;	/* or NULL */
	enum reach reach;
	bool is_late;			/* its check has not ended in time */
	bool is_offline, is_marked_missing, has_two_domains, lacks_metadata, has_damaged_metadata;
};

/* LVs of LVM's own types that have the same layout; see struct survival_lv. */
struct plain_group {
	struct strings names;
	size_t set_count;
	struct plain_set {
		const char *raid;	/* the LV whose images these parts are, or "" */
		size_t needed, first_image, part_count;
		struct strings *part;	/* the UUIDs of its PVs */
	} *set;
};

struct reported_vg {
	const json_t *doc;
	const char *uuid, *name;
	uint64_t seqno, used_percent;
	uint32_t fence_after_s;
	bool is_outdated, is_nearly_full;
	size_t pv_count, plain_count;
	struct reported_pv *pv;
	struct plain_group *plain;
	name_set *domains;		/* NULL if it declares none */
	name_set *accepted_setup;	/* KIND:SUBJECT */
	name_set *exempt, *bare_stores, *active;	/* of its LVs */
	const json_t *accepted, *raid;	/* for the two functions below */
};

bool vg_accepts(const struct reported_vg *vg, const char *lv, enum finding_id id);
/* Returns dm-raid's letter for each image of an LV that is active on that node, or "". */
const char *vg_raid_health(const struct reported_vg *vg, const char *lv);

/* A shared VG that the node has seen, whether it has started it or not. */
struct known_vg {
	const char *uuid;
	const char *name;	/* NULL once it has ended */
	uint64_t age_ms;
	bool is_missing;
	name_set *unseen;	/* UUIDs of PVs */
};

struct reported_leg {
	const json_t *doc;
	const char *state;	/* or NULL */
	enum leg_role role;
	struct strings pvs;
};

/* What the node has read in the log of a mirror that is inactive there. */
struct reported_log {
	uint64_t age_ms, behind;	/* the latter is a mask of legs */
	bool has_fault, is_unreadable, is_unwitnessed, is_unrecorded;
};

struct reported_live {
	const json_t *doc;
	const char *health;
	uint64_t left_bytes;
	bool is_exclusive, is_cut_off, is_sync_known;
};

struct reported_move {
	const char *from, *to;	/* UUIDs of PVs; @to is NULL while it aborts */
	uint64_t size_bytes;
	bool is_plain;		/* its LV is no mirror */
};

/* A mirror or a snapshot. */
struct reported_lv {
	const json_t *doc;
	const char *uuid, *name, *vg_uuid, *origin;
	uint64_t without_log, dropped;	/* masks of legs */
	bool is_unfinished, has_core_log, has_legs_on_one_pv, is_merging, is_invalid;
	size_t leg_count;
	struct reported_leg *leg;
	struct strings pvs;		/* of a snapshot's store */
	struct reported_live *live;	/* these three may be NULL */
	struct reported_log *log;
	struct reported_move *move;
};

struct reported_lvs {
	size_t lv_count;
	struct reported_lv *lv;
};

struct reported_finding {
	const char *kind, *text, *advice;
	const char *lv;		/* or NULL */
	enum finding_id id;	/* the first row of its kind, or FINDING_NONE */
	enum severity severity;
	uint64_t nodeid;	/* of the node at fault, or 0 */
	bool names_pvs;
	struct strings pvs, more_lvs;
};

struct reported_peer {
	const json_t *doc;
	const char *name;
	const char *fence_error;	/* or "" */
	uint64_t id;
	uint32_t votes;
	bool is_member, is_lost, is_standby;
};

struct node_report {
	const json_t *doc;
	bool is_quorate, lists_all_vgs, has_mirror_count, has_quorum_facts;
	bool has_lvm_settings, refuses_degraded, uses_devices_file;
	uint32_t votes, needed_votes;
	uint64_t tie_breaker;
	name_set *proxy_for, *queueing, *creating;	/* node ids, PV UUIDs, LV UUIDs */
	size_t peer_count, vg_count, known_vg_count, region_count, finding_count;
	size_t setup_finding_count, setting_count, resource_vg_count, strict_resource_count;
	struct reported_peer *peer;
	struct reported_vg *vg;
	struct known_vg *known_vg;
	struct reported_region {
		const char *ids;
		bool has_failed;
	} *region;
	struct reported_lvs mirrors, snapshots;
	struct reported_finding *finding, *setup_finding;
	struct reported_setting {
		const char *key;
		const char *value;	/* NULL if its check was late */
	} *setting;
	struct resource_vg {
		const char *name;
		name_set *ids;
	} *resource_vg;
	struct strict_resource {
		const char *id, *vg, *lv;
	} *strict_resource;
};

struct node_answer {
	const json_t *doc;
	const char *name, *error;
	uint64_t id, age_ms;
	struct node_report *report;	/* NULL without one of our format */
};

struct node_answer node_answer_decode(struct dm_pool *mem, const json_t *doc);
/* Is for the node that is writing @doc, and takes only its VGs and snapshots. */
struct node_report report_storage_decode(struct dm_pool *mem, const json_t *doc);

/* What a node's monitor has last found out about its VGs (inventory.h). */
struct probes {
	size_t vg_count;
	struct probed_vg {
		const char *name, *uuid;
		bool is_used, is_read, is_stuck, lacks_metadata;
		uint64_t unsynced_stop;
		uint64_t stamp, metadata_percent;	/* the reader of its inventory sets these */
		size_t pv_count;
		struct probed_pv {
			const char *uuid;
			dev_t dev;
			enum reach reach;
			const char *path;	/* the reader of its label sets this */
		} *pv;
	} *vg;
};

struct probes probes_decode(struct dm_pool *mem, const json_t *doc);

/* What cmirror-notify.service publishes about a channel. */
struct channel_state {
	const char *target;
	const char *error;	/* of its last attempt, or NULL */
	uint64_t ticket;
	bool is_ready, is_sender, is_failing;
	json_t *ledger;
};

struct channel_state channel_state_decode(const json_t *doc);

/* These return NULL if there is none. @report and @vg may be NULL. */
const struct reported_vg *report_vg(const struct node_report *report, const char *uuid);
const struct reported_peer *report_peer(const struct node_report *report, uint64_t id);
const struct reported_pv *vg_pv(const struct reported_vg *vg, const char *uuid);
const struct probed_pv *probed_pv(const struct probed_vg *vg, const char *uuid);

#endif
