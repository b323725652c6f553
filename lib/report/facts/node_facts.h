/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * node_facts.h - what is known of one node, for health, the doctor and setup.
 *
 * lib/report/collect reads the facts, and lib/report/rules judges them. They come in sections, each
 * of which has one source that may hang or fail.
 *
 * - A section that is not FACT_KNOWN is all zeros.
 * - The struct holds no pointer, so that processes can share it. Most of it is never touched.
 * - Every text is one line, and ends with a NUL. No text holds a secret.
 */
#ifndef CM_REPORT_NODE_FACTS_H
#define CM_REPORT_NODE_FACTS_H

#include <sys/types.h>

#include "base/capacity.h"
#include "base/counted.h"
#include "lib/cluster/membership.h"
#include "lib/daemon/cib.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/paths.h"
#include "lib/device/array_id.h"
#include "lib/report/facts/fence_devices.h"
#include "lib/report/finding_table.h"

#define FACT_WORD_BYTES		64U
#define FACT_NAME_BYTES		260U	/* enough for VG/LV */
#define FACT_TEXT_BYTES		768U
#define FACT_VGS_MAX		256U
#define FACT_DEVICES_MAX	16384U

struct fact_name {
	char text[FACT_NAME_BYTES];
};

/* ---- SECTION_KERNEL: /proc, /sys and /run, which never hang ---- */

enum daemon_id {
	DAEMON_COROSYNC, DAEMON_DLM_CONTROLD, DAEMON_DLMD, DAEMON_LVMLOCKD, DAEMON_CMIRRORD,
	DAEMON_CSNAPD, DAEMON_CLVMD, DAEMON_COUNT
};

struct process_facts {
	pid_t pid;		/* 0 if it does not run */
	char state;		/* as in ps(1) */
	uint64_t size_kib, locked_kib;
	bool is_oom_protected;
	bool is_replaced;	/* its program is newer than the process */
};

struct kernel_facts {
	char release[FACT_NAME_BYTES];
	char module_version[FACT_WORD_BYTES];	/* "" unless ours is loaded */
	bool has_stock_module;			/* dm-log-userspace is loaded */
	bool has_systemd, has_qdevice;
	bool has_unmanaged_dlm;			/* dlm_controld has outlived its unit */
	bool has_pacemaker;			/* its fencer runs */
	bool has_pacemaker_fenced, is_standby;	/* see doc/internals/pacemaker.md */
	bool has_dlmd_socket;
	char dlmd_start_error[FACT_TEXT_BYTES];
	/* The fence agent's last error. It matters only while that node awaits its fencing. */
	uint32_t fence_error_nodeid;
	char fence_error[FACT_NAME_BYTES];
	struct process_facts process[DAEMON_COUNT];
	uint32_t lockspace_count, lock_holder_count, unreached_count, dlm_port;
	uint32_t lock_holder[CLU_NODES_MAX];	/* a failed node stays one until it is fenced */
	uint32_t unreached[CLU_NODES_MAX];	/* the nodes that the DLM cannot connect to */
	struct lockspace_facts {
		char name[FACT_WORD_BYTES + 1];
		bool is_recovering;
	} lockspace[4096];
};

/* ---- SECTION_FILES: the configuration on the local disk ---- */

enum unit_id {
	UNIT_COROSYNC, UNIT_DLM, UNIT_DLMD, UNIT_LVMLOCKD, UNIT_LVMLOCKS, UNIT_CMIRRORD, UNIT_CLVMD,
	UNIT_QDEVICE, UNIT_CSNAPD, UNIT_ISCSI, UNIT_NVME, UNIT_PACEMAKER, UNIT_COUNT
};

enum unit_state { UNIT_DISABLED, UNIT_ENABLED, UNIT_MASKED };

struct file_facts {
	bool has_corosync_conf, pacemaker_owns_locks;
	enum unit_state unit[UNIT_COUNT];
	struct conf conf;			/* the defaults, if it has an error */
	char conf_error[FACT_TEXT_BYTES];
	struct fence_devices fencing;
	char fencing_error[FACT_WORD_BYTES];	/* why dlm.conf cannot be read */
	char unbuilt_kernel[FACT_NAME_BYTES];	/* the newest, if DKMS has no module for it */
	uint32_t setting_count, resource_count;
	struct setting_facts {			/* those that all nodes should share */
		char key[FACT_WORD_BYTES], value[FACT_WORD_BYTES];
	} setting[32];
	struct resource_facts {
		struct cib_volume volume;
		bool starts_degraded;
	} resource[CM_LOGS_MAX];		/* last, so that a copy can end early */
};

/* ---- SECTION_HOST ---- */

enum machine_id_state { MACHINE_ID_GOOD, MACHINE_ID_MISSING, MACHINE_ID_VOLATILE };

struct host_facts {
	enum machine_id_state machine_id;
	bool has_holder;		/* cm-holder runs */
	bool is_memory_known, is_run_known, run_has_inodes;
	uint64_t available_kib, run_free_kib;
	/* A key of cmirror.conf whose value has changed since the daemon read it, or "". */
	char outdated_key[DAEMON_COUNT][FACT_WORD_BYTES];
	uint32_t command_count;
	struct command_facts {		/* as PATH finds it */
		char name[FACT_WORD_BYTES], path[FACT_NAME_BYTES];
		bool is_ours;
	} command[32];
};

/* ---- the daemons ---- */

struct corosync_facts {
	struct membership cluster;
	/* By the place in the node list: corosync runs there, but Pacemaker has no DLM. */
	bool is_standby[CLU_NODES_MAX];
};

/* These are the options of the running dlm_controld. */
struct dlm_facts {
	bool is_fencing_off, is_startup_fencing_off;
	bool is_quorum_fencing_off, is_quorum_lockspace_off;
};

enum heartbeat_peer_state { PEER_WELL, PEER_UNREACHABLE, PEER_AWAITING_FENCING };

struct heartbeat_facts {
	char cluster[FACT_WORD_BYTES], state[FACT_WORD_BYTES], reason[FACT_TEXT_BYTES];
	bool is_member, is_stopping, has_duplicate, has_softdog;
	uint32_t threshold, conf_threshold, cluster_regions;
	uint64_t network_ms;
	char conf_error[FACT_TEXT_BYTES];
	uint32_t node_count, region_count, lockspace_count;
	struct heartbeat_node {
		char name[FACT_WORD_BYTES];
		enum heartbeat_peer_state state;
		bool lacks_watchdog;
	} node[255];
	struct heartbeat_region {
		char name[FACT_WORD_BYTES], device[FACT_NAME_BYTES], array[FACT_NAME_BYTES];
		char members[FACT_NAME_BYTES], reason[FACT_NAME_BYTES];
		struct array_ids ids;
		bool is_cluster_region, is_unread, has_failed;
	} region[128];
	struct heartbeat_lockspace {
		char name[FACT_WORD_BYTES + 1], waiting_for[FACT_NAME_BYTES];
	} lockspace[512];
};

struct lvmlockd_facts {
	/* The VGs whose lockspaces are in the kernel, but unknown to lvmlockd. */
	uint32_t unserved_count;
	struct fact_name unserved[FACT_VGS_MAX];
};

/* cmirrord and clvmd both tell this. */
struct daemon_facts {
	char version[FACT_WORD_BYTES];
	char warning[FACT_TEXT_BYTES];	/* why nothing can be activated */
	bool is_clustered, is_quorate;
	uint32_t nodeid, peer_count;
	struct peer_facts {		/* the members of its group, with this node */
		uint32_t nodeid;
		char name[FACT_NAME_BYTES];
		uint32_t protocol;			/* of cmirrord; 0 if unknown */
		char release[FACT_WORD_BYTES];		/* of clvmd */
		char machine[FACT_WORD_BYTES];		/* a hash of the machine id, or "" */
	} peer[CLU_NODES_MAX];
};

struct cmirrord_facts {
	struct daemon_facts daemon;
	char node_name[FACT_NAME_BYTES];
	uint32_t protocol;
	bool has_module;
	uint32_t stock_count;
	struct fact_name stock[4];	/* the first mirrors that run without the module */
};

struct clvmd_facts {
	struct daemon_facts daemon;
	uint32_t mirror_count;
	struct clvmd_mirror {
		char name[FACT_NAME_BYTES];
		bool is_parked, is_exclusive, is_active_elsewhere;
	} mirror[2 * CM_LOGS_MAX];
};

/* ---- LVM, which is asked without a lock ---- */

struct lvm_conf_facts {
	bool use_lvmlockd, use_devicesfile, allow_mixed_block_sizes;
	bool activation, monitoring, test, metadata_read_only;
	bool scans_mirrors, has_volume_list, has_cluster_locking_type;
	bool extends_snapshots;
	int64_t snapshot_autoextend_threshold;
	char activation_mode[FACT_WORD_BYTES];
};

enum lock_type { LOCK_TYPE_NONE, LOCK_TYPE_DLM, LOCK_TYPE_SANLOCK };

/* Tags have commas between them. */
struct pvs_facts {
	uint32_t vg_count, pv_count;
	struct vg_facts {
		char name[FACT_NAME_BYTES], lock_args[FACT_NAME_BYTES], tags[16384];
		enum lock_type lock_type;
		uint64_t extent_bytes;
		uint32_t missing_count;	/* of PVs that this node does not see */
	} vg[FACT_VGS_MAX];
	struct pv_facts {		/* those that it sees */
		dev_t dev;
		char name[FACT_NAME_BYTES], vg[FACT_NAME_BYTES], tags[1024];
		uint64_t free_bytes;
	} pv[4096];
};

struct lvs_facts {
	uint32_t lv_count;
	struct lv_facts {
		char vg[FACT_NAME_BYTES / 2], name[FACT_NAME_BYTES / 2], tags[512];
		uint64_t size_bytes;
		bool is_incomplete;
	} lv[FACT_DEVICES_MAX];
};

/* ---- volumes and devices ---- */

/* A finding that lib/report has made, on any node and perhaps in a later release. */
struct relayed_finding {
	char kind[FACT_WORD_BYTES], text[FACT_TEXT_BYTES], advice[FACT_TEXT_BYTES];
	enum severity severity;
};

/* These findings are those of `cmirrorctl health`. */
struct volume_facts {
	bool are_mirrors_known;
	uint32_t mirror_count, snapshot_count, finding_count;
	struct relayed_finding finding[4 * CM_LOGS_MAX];
};

enum use_kind { USE_MOUNT, USE_FSTAB, USE_SWAP };

struct device_facts {
	uint32_t mirror_count, use_count;
	struct mirror_device {
		char name[FACT_NAME_BYTES];
		bool is_suspended;
	} mirror[CM_LOGS_MAX];
	struct use_facts {		/* of a mirror, or of a device on one */
		enum use_kind kind;
		char mirror[FACT_NAME_BYTES], where[FACT_NAME_BYTES], type[FACT_WORD_BYTES];
		bool is_clustered_type, has_nolock, waits_at_boot;
	} use[4 * CM_LOGS_MAX];
};

/* These are the mount points of the cluster file systems that fstab wants, and that are absent. */
struct fstab_facts {
	uint32_t unmounted_count;
	struct fact_name unmounted[64];
};

/* The maps and controllers are those that LVM scans, except for the operating system's. */
struct queueing_facts {
	uint32_t unlimited_map_count, controller_count, disk_count;
	struct fact_name unlimited_map[1024];
	struct controller_facts {	/* of NVMe over Fabrics */
		char name[FACT_WORD_BYTES];
		bool queues, gives_up;
	} controller[1024];
	struct disk_facts {
		dev_t dev;
		uint32_t command_timeout_s;
		bool fails_at_once;	/* it is on a multipath map that does not queue */
	} disk[FACT_DEVICES_MAX];
};

/* ---- SECTION_VIEW: the cluster view ---- */

struct view_facts {
	char summary[FACT_TEXT_BYTES];
	uint32_t finding_count, accepted_count, unfenced_vg_count, doubt_count;
	struct relayed_finding finding[1024];	/* the problems, worst first; then the notices */
	struct fact_name accepted[4096];	/* KIND:SUBJECT */
	struct fact_name unfenced_vg[FACT_VGS_MAX];	/* its policy never gives up a node */
	struct fact_name doubt[FACT_VGS_MAX];
};

/* ---- all of it ---- */

/* X(ID, member) */
#define FACT_SECTIONS(X) \
	X(KERNEL, kernel) X(FILES, files) X(HOST, host) X(UNITS, units) \
	X(MODULE_FILES, module_files) X(WITNESS, witness) X(COROSYNC, corosync) X(DLM, dlm) \
	X(FENCE_QUEUE, fence_queue) X(HEARTBEAT, heartbeat) X(LVMLOCKD, lvmlockd) \
	X(CMIRRORD, cmirrord) X(CLVMD, clvmd) X(LVM_VERSION, lvm_version) X(LVM_CONF, lvm_conf) \
	X(PVS, pvs) X(LVS, lvs) X(VOLUMES, volumes) X(DEVICES, devices) X(FSTAB, fstab) \
	X(QUEUEING, queueing) X(VIEW, view)

#define SECTION_ID(id, member) SECTION_##id,
enum fact_section { FACT_SECTIONS(SECTION_ID) SECTION_COUNT };

/* A set of sections is a mask. */
#define SECTION_BIT(id)	(1U << SECTION_##id)
#define SECTIONS_ALL	((1U << SECTION_COUNT) - 1)

enum fact_state {
	FACT_UNASKED,
	FACT_STUCK,	/* its source has not answered in time */
	FACT_ABSENT,	/* there is no such program, or nobody listens */
	FACT_FAILED,
	FACT_KNOWN,
};

struct node_facts {
	/* Each source had several seconds, so a fault that was seen is no passing one. */
	bool is_patient;
	struct fact_status {
		enum fact_state state;
		char why[FACT_TEXT_BYTES];	/* if it is not known */
	} status[SECTION_COUNT];

	struct kernel_facts kernel;
	struct file_facts files;
	struct host_facts host;
	struct { bool is_active[UNIT_COUNT], is_inactive[UNIT_COUNT]; } units;
	struct {
		char version[FACT_WORD_BYTES];	/* "" unless ours is installed for this kernel */
		bool has_stock;
	} module_files;
	struct { bool is_usable; } witness;	/* the directory of the witness files */
	struct corosync_facts corosync;
	struct dlm_facts dlm;
	struct { uint32_t nodeid; } fence_queue;	/* which dlm_controld is to fence, or 0 */
	struct heartbeat_facts heartbeat;
	struct lvmlockd_facts lvmlockd;
	struct cmirrord_facts cmirrord;
	struct clvmd_facts clvmd;
	struct fact_name lvm_version;
	struct lvm_conf_facts lvm_conf;
	struct pvs_facts pvs;
	struct lvs_facts lvs;
	struct volume_facts volumes;
	struct device_facts devices;
	struct fstab_facts fstab;
	struct queueing_facts queueing;
	struct view_facts view;
};

struct section_place {
	size_t offset, bytes;
};

struct section_place section_place(enum fact_section section);

/*
 * Collects the @sections with the program node-facts, which has the cluster's libraries. A source
 * is stuck if none has answered for @patience_ms, or after three times as long. If the program
 * fails, so do all sections. For a process of one thread.
 */
struct node_facts *node_facts_ask(uint32_t sections, unsigned int patience_ms);
/* Returns facts of which nothing is asked yet. Children of the caller can write to them. */
struct node_facts *node_facts_new(void);
void node_facts_free(struct node_facts **facts);
#define NODE_FACTS_AUTO [[gnu::cleanup(node_facts_free)]] struct node_facts

/* Sets the status of @section by the 0 or negative errno of its reader. */
void node_facts_note(struct node_facts *facts, enum fact_section section, int result,
		     const char *why);

static inline bool fact_is_known(const struct node_facts *facts, enum fact_section section)
{
	return facts->status[section].state == FACT_KNOWN;
}

static inline bool daemon_runs(const struct node_facts *facts, enum daemon_id daemon)
{
	return facts->kernel.process[daemon].pid;
}

const char *daemon_name(enum daemon_id daemon);
/* This is without ".service". */
const char *unit_name(enum unit_id unit);
/* Return NULL if there is none. */
const struct vg_facts *facts_vg(const struct node_facts *facts, const char *name);
const struct pv_facts *facts_pv(const struct node_facts *facts, dev_t dev);
bool facts_have_lock_holder(const struct node_facts *facts, uint32_t nodeid);

/* Stores the first line of @text in the array @member, as far as it fits. */
#define FACT_SET(member, text) fact_text_set(member, sizeof(member), text)
void fact_text_set(char *member, size_t bytes, const char *text);

#endif
