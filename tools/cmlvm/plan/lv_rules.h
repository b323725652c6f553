/* SPDX-License-Identifier: GPL-2.0-only */
/* lv_rules.h - what each command may do in each state of an LV. Pure; see lv_check.h. */
#ifndef CMLVM_LV_RULES_H
#define CMLVM_LV_RULES_H

/* A command, or a step of one. With _PLAIN, plain LVM is about to run it; with _LIVE, clvmd. */
enum lv_action {
	DO_ACTIVATE, DO_ACTIVATE_SHARED, DO_ACTIVATE_READ_ONLY, DO_ACTIVATE_PLAIN,
	DO_ACTIVATE_ORIGIN_LIVE,
	DO_MIRROR_OPTION, DO_RAID_OPTION, DO_SET_NUMBER, DO_SET_PERMISSION,
	DO_RESYNC, DO_RESET_LOG, DO_REORDER,
	DO_CREATE_MIRROR, DO_SNAPSHOT_LIVE, DO_SNAPSHOT_PLAIN, DO_STACK_PLAIN,
	DO_CONVERT, DO_CONVERT_SNAPSHOT, DO_CONVERT_PLAIN, DO_CHANGE_TYPE_PLAIN, DO_MIRROR_LOG,
	DO_CONVERT_BY_LVM, DO_DROP_LOG_COPY, DO_SPLIT,
	DO_UNMIRROR_PLAIN, DO_REPAIR_UNDAMAGED, DO_MERGE_PLAIN, DO_MERGE_LIVE,
	DO_RESIZE_PLAIN, DO_EXTEND_PLAIN, DO_GROW_INACTIVE_PLAIN,
	DO_EXTEND_SNAPSHOT_LIVE, DO_REDUCE_SNAPSHOT_LIVE,
	DO_RENAME_PLAIN, DO_REMOVE, DO_DROP_STORE, DO_CHANGE_INACTIVE,
	DO_PVMOVE, DO_PVMOVE_OTHER_TYPE, DO_PVMOVE_PLAIN,
	DO_PVCHANGE, DO_PVCK, DO_PVCREATE, DO_PVREMOVE, DO_REUSE_LUN,
	DO_VGCFGRESTORE, DO_VGCHANGE, DO_VGIMPORTCLONE, DO_VGREDUCE, DO_VGREMOVE, DO_VGSPLIT,
	DO_CHANGE_VG_UUID,
	LV_ACTION_COUNT
};

/* An LV is in several of these at once. */
enum lv_state {
	LV_MIRROR = 1, LV_MIRRORED_LOG, LV_SNAPSHOT,
	LV_ORIGIN,		/* of classic snapshots */
	LV_TEMPLATE,		/* of thin clones */
	LV_POOL_MIRROR,		/* the data or the metadata of a thin pool */
	LV_OURS,		/* vg_lv_is_ours() */
	LV_MOVING, LV_MERGING, LV_HALF_MADE,
	LV_MERGE_SOURCE,	/* the merge of this snapshot is running; ask LV_SERVED first */
	LV_HALF_MERGED,		/* a snapshot that its origin may depend on */
	LV_TEST_MODE,		/* the command has --test */
	LV_VG_LOCAL, LV_VG_DLM, LV_VG_OTHER_LOCKS,
	LV_NODE_LOCAL,		/* its VG has the policy --activation local */
	LV_LIVE,		/* clvmd runs it on some node */
	LV_EXCLUSIVE_HERE,	/* and that is this one, exclusively */
	LV_SEVERAL_NODES,
	LV_IN_USE,		/* live, shared anywhere, or exclusive on another node */
	LV_ACTIVE_HERE, LV_PLAIN_HERE, LV_READ_ONLY_HERE, LV_MODULE_HERE,
	LV_DEGRADED,		/* by its log, plain LVM cannot trust all legs */
	LV_DIFFERS,		/* by its last scrub */
	LV_TAGGED_STALE, LV_OFFLINE_LEG, LV_SYNCING, LV_CREATED_NOSYNC,
	LV_LOG_TOO_LONG,	/* it has bits for space beyond the end of the LV */
	LV_HAS_INVALID_SNAPSHOT, LV_HAS_MAX_SNAPSHOTS,
	LV_MAY_STAY_EXCLUSIVE,	/* by its tag, an origin need not return to shared mode */
	LV_SERVED,		/* a snapshot, by this node's csnapd */
	LV_INVALID,		/* a snapshot; ask LV_SERVED first */
	/* The following decide routes (route.h). */
	LV_CLVMD_HERE,		/* clvmd runs on this node */
	LV_MAY_JOIN,		/* the options and settings of the command allow an activation */
	LV_PLAIN_REQUESTED,	/* the environment asks for plain LVM */
	LV_LOCKED_SHARED,	/* by this node */
	LV_OWNED_ELSEWHERE,	/* another node has it exclusively, and would take the command */
	LV_POOL_ELSEWHERE,	/* likewise, another node runs its thin pool */
	LV_VG_DOMAINS,		/* its VG declares failure domains */
	LV_VG_ARRAYS,		/* the PVs of its VG are on several arrays */
	LV_STORE_MIRRORED,
	LV_LACKS_LEGS,		/* a repair has removed some */
	LV_LOG_COPIES,		/* its log is mirrored */
	LV_PART_MISSING,	/* a leg or a log copy is on a missing PV */
	LV_LOG_LOST,		/* no copy is readable */
	LV_HAS_LEG_STATES,
	LV_LEG_DOWN,		/* failed or offline */
	LV_PLAIN_CAN_REPAIR,	/* the legs that plain LVM would keep are current */
	LV_VG_DEGRADED,		/* its VG has a missing PV or a stale leg */
	LV_MAPPED_HERE,		/* it, or its origin, has a device on this node by now */
	LV_WIPED,		/* that device has an error table */
	LV_CLVMD_CAN_RUN,	/* clvmd knows its layout */
	LV_CLUSTER_FS,		/* this node has mounted a cluster file system on it */
	LV_GROWS, LV_SHRINKS,	/* by this resize command */
	LV_OUTGROWS_LOG,	/* and the log would be too small for shared mode */
	LV_MIRRORED_STORES,	/* a snapshot of it, or of its origin, is mirrored */
	LV_AUTOEXTENDS,		/* clvmd would let writes wait while its snapshots are extended */
	LV_MERGE_RUNS,		/* into this origin, on this node */
	LV_MERGE_WAITS,		/* plain LVM runs this snapshot, and has delayed its merge */
	LV_MERGE_AFFECTS_MORE,	/* the origin of this snapshot is a mirror, or has others */
	LV_STAYS_MAXIMAL,	/* a snapshot that already has the full size which is asked for */
	LV_STATE_COUNT
};

/* 1 if the LV is in @state, 0 if not, negative if that cannot be determined. */
typedef int lv_probe_fn(void *ctx, enum lv_state state);

/*
 * NULL if @action is allowed, "" if a probe failed, or else the message of the refusal. It may hold
 * {vg}, {lv} and {origin} (both as VG/LV), and {detail} from the probe of the rule's last state.
 */
const char *lv_rules_refusal(enum lv_action action, lv_probe_fn *probe, void *ctx);

#endif
