/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * finding_table.h - the kind, severity and advice of everything that health can report. No other
 * code decides a severity. Each row has a scenario in test/shell/lib/findings. Pure.
 */
#ifndef CM_FINDING_TABLE_H
#define CM_FINDING_TABLE_H

/* A finding that is OK is a notice: it may be a deliberate choice, and changes no exit status. */
enum severity { SEVERITY_OK, SEVERITY_WARNING, SEVERITY_UNKNOWN, SEVERITY_CRITICAL };

const char *severity_word(enum severity severity);
/* A word of a later release counts as unknown. */
enum severity severity_of(const char *word);

enum finding_id {
	FINDING_NONE,
	/* Nodes */
	FINDING_NODE_DOWN, FINDING_NODE_LOST, FINDING_NODE_UNKNOWN, FINDING_NO_QUORUM,
	FINDING_LINK_DOWN, FINDING_DAEMON_DOWN, FINDING_CSNAPD_DOWN, FINDING_DAEMON_SILENT,
	FINDING_LOCKS_BLOCKED, FINDING_HEARTBEAT, FINDING_HEARTBEAT_LOST, FINDING_NOT_RECONNECTED,
	FINDING_RESTART_PENDING, FINDING_WARNING, FINDING_CONF_INVALID, FINDING_CAPACITY,
	/* The setup of a node */
	FINDING_FENCING_MISSING, FINDING_FENCING_OUTDATED, FINDING_FENCING_UNVERIFIED,
	FINDING_VOTE_MISSING, FINDING_QUORUM_RULES, FINDING_MODULE_MISSING, FINDING_MODULE_UNUSED,
	FINDING_BOOT_INCOMPLETE, FINDING_BOOT_MANUAL, FINDING_PORT_BLOCKED,
	FINDING_SETTINGS_CONFLICT, FINDING_SETTINGS_DIFFER,
	/* Arrays and VGs */
	FINDING_ARRAY_DOWN, FINDING_ARRAY_UNREACHABLE, FINDING_ARRAY_OFFLINE, FINDING_ARRAY_UNKNOWN,
	FINDING_PV_MARKED_MISSING, FINDING_PV_SHORT,
	FINDING_DUPLICATE_PV, FINDING_NO_VG, FINDING_VG_STOPPED,
	FINDING_VG_MISSING, FINDING_VG_UNKNOWN, FINDING_METADATA_UNREADABLE,
	FINDING_METADATA_FORKED,
	/* Mirrors */
	FINDING_RESYNCING, FINDING_PAUSED, FINDING_STOPPED, FINDING_CUT_OFF, FINDING_LEG_FAILED,
	FINDING_LOG_COPY_FAILED, FINDING_LEG_REFUSED, FINDING_LEG_OFFLINE, FINDING_LEG_DIVERGED,
	FINDING_LEG_SLOW, FINDING_LOG_FAILED, FINDING_COMMIT_WAITING, FINDING_RELOAD_WAITING,
	FINDING_WITNESS, FINDING_IO_HUNG, FINDING_IO_HELD,
	FINDING_LATE_WRITES, FINDING_NO_DEADLINE, FINDING_TABLE_MISMATCH,
	FINDING_REDUNDANCY_LOST, FINDING_PLAIN_LVM, FINDING_SCRUB, FINDING_SCRUB_OVERDUE,
	FINDING_INACTIVE_STALE, FINDING_INACTIVE_UNSYNCED, FINDING_CANNOT_START,
	FINDING_MOVE_STOPPED, FINDING_UNREADABLE,
	/* Snapshots */
	FINDING_SNAPSHOT_FILLING, FINDING_SNAPSHOT_NO_SERVER, FINDING_SNAPSHOT_STORE_FAILED,
	FINDING_SNAPSHOT_INVALID, FINDING_SNAPSHOT_UNKNOWN,
	/* Redundancy */
	FINDING_POLICY, FINDING_DOMAIN_UNUSED, FINDING_DOMAIN_MISSING, FINDING_LEGS_SHARE_PV,
	FINDING_LEGS_SHARE_ARRAY, FINDING_LOG_AT_RISK, FINDING_STORE_AT_RISK,
	FINDING_METADATA_AT_RISK, FINDING_QUEUEING, FINDING_NOT_REDUNDANT,
	FINDING_END
};

enum finding_class {
	CLASS_FAULT,
	CLASS_ROUTINE,	/* part of maintenance or of a copy, so an alert can wait */
	CLASS_RISK,	/* running I/O is not affected yet */
};

/* Three released kinds have two rows. This returns the first, or FINDING_NONE. */
enum finding_id finding_of(const char *kind);
/* The same for an alarm, which a later release may have raised. */
enum finding_id finding_of_alarm(const char *kind);

const char *finding_kind(enum finding_id id);
enum severity finding_severity(enum finding_id id);
enum finding_class finding_class(enum finding_id id);
const char *finding_class_word(enum finding_class class);

struct finding_advice {
	char text[768];
};
/*
 * @lv is VG/LV or VG, and @name what else the row mentions. Either may be NULL. A caller that knows
 * the cause may have better advice.
 */
struct finding_advice finding_advice(enum finding_id id, const char *lv, const char *name);

#endif
