/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/finding_table.h"

#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "lib/daemon/paths.h"

#define ASK_DOCTOR	"if this lasts, run cmirrorctl doctor on the nodes that report it"
#define OF_ALARM	"see cmirrorctl status"	/* the alarm has its own */
#define LOAD_FENCING	"dlm_controld reads the fence devices only when it starts: reboot the " \
			"nodes, one at a time, or restart corosync on each while no LV is in use"
#define GET_MODULE	"install cmirror-dkms and the kernel's headers, and modprobe " \
			"dm-log-cmirror; or set client = \"connector\" in cmirror.conf"
#define MAKE_EQUAL	"make {name} the same on all nodes, and restart its daemons where it has " \
			"changed"

#define ROW(id, kind, severity, class, advice) \
	[FINDING_##id] = { kind, SEVERITY_##severity, CLASS_##class, advice }
/* The check that raises it has the advice. */
#define DOCTOR(id, kind, severity, class) \
	[FINDING_##id] = { kind, SEVERITY_##severity, CLASS_##class, "" }

static const struct {
	const char *kind;
	enum severity severity;
	enum finding_class class;
	const char *advice;
} rows[FINDING_END] = {
	[FINDING_NONE] = { "", SEVERITY_OK, CLASS_FAULT, "" },

	ROW(NODE_DOWN, "node-down", WARNING, FAULT,
	    "start the node; if it is retired, replace it in the plan, or remove it if two others "
	    "remain, and run cmirrorctl setup"),
	ROW(NODE_LOST, "node-lost", CRITICAL, FAULT,
	    "if this lasts, check the fencing with cmirrorctl doctor, and see journalctl -u dlm; "
	    IF_NODES_ARE_OFF),
	ROW(NODE_UNKNOWN, "node-unknown", UNKNOWN, FAULT,
	    "if this lasts, check the cluster network, and run cmirrorctl doctor there"),
	ROW(NO_QUORUM, "no-quorum", CRITICAL, FAULT,
	    "start more nodes, or restore the cluster network"),
	ROW(LINK_DOWN, "link-down", WARNING, RISK,
	    "restore that network; corosync-cfgtool -s shows the links"),
	ROW(DAEMON_DOWN, "daemon-down", CRITICAL, FAULT,
	    "systemctl start {name}; if it exits again: journalctl -u {name}"),
	ROW(CSNAPD_DOWN, "daemon-down", WARNING, FAULT,
	    "snapshots need it on every node: systemctl start csnapd"),
	ROW(DAEMON_SILENT, "daemon-silent", UNKNOWN, FAULT,
	    "if this lasts, run cmirrorctl doctor there"),
	ROW(LOCKS_BLOCKED, "locks-blocked", WARNING, FAULT,
	    "if this lasts, dlm_tool ls or cmirrorctl region status says what it waits for"),
	ROW(RESTART_PENDING, "restart-pending", WARNING, ROUTINE,
	    "reboot the nodes, one at a time"),
	ROW(CONF_INVALID, "conf-invalid", WARNING, RISK,
	    "correct cmirror.conf, or the daemons cannot start, not even after a crash"),
	ROW(CAPACITY, "capacity", WARNING, RISK,
	    "make room, or change capacity_warning in cmirror.conf"),
	ROW(NOT_MOUNTED, "not-mounted", WARNING, ROUTINE,
	    "mount {name}; if it is to stay unmounted, give it the option noauto"),
	ROW(HEARTBEAT, "heartbeat", WARNING, FAULT,
	    "see cmirrorctl region status, and journalctl -u cmirror-dlmd"),
	ROW(HEARTBEAT_LOST, "heartbeat", CRITICAL, FAULT,
	    "see cmirrorctl region status, and journalctl -u cmirror-dlmd"),
	ROW(NOT_RECONNECTED, "not-reconnected", WARNING, FAULT, ASK_DOCTOR),
	ROW(WARNING, "warning", WARNING, FAULT, ASK_DOCTOR),

	ROW(VG_FULL, "vg-full", WARNING, RISK,
	    "add a LUN on each array, or remove LVs; if it is meant to be full: cmirrorctl "
	    "accept-risk vg-full"),
	ROW(FENCING_MISSING, "fencing-missing", CRITICAL, RISK,
	    "start Pacemaker, with a fence device; or name an agent in /etc/dlm/dlm.conf, and "
	    "restart corosync"),
	ROW(FENCING_OUTDATED, "fencing-outdated", WARNING, RISK, LOAD_FENCING),
	ROW(FENCING_UNVERIFIED, "fencing-unverified", OK, RISK,
	    LOAD_FENCING "; if they have not changed: cmirrorctl accept-risk fencing-unverified"),
	ROW(VOTE_MISSING, "vote-missing", WARNING, RISK,
	    "bring back the quorum device, and check TCP port 5403; if a node was removed, lower "
	    "the expected votes with corosync-quorumtool -e"),
	ROW(QUORUM_RULES, "quorum-rules", OK, RISK,
	    "set quorum.two_node: 1 in corosync.conf on all nodes, or add a quorum device"),
	ROW(MODULE_MISSING, "module-missing", WARNING, RISK, GET_MODULE),
	ROW(MODULE_REQUIRED, "module-missing", CRITICAL, RISK, GET_MODULE),
	ROW(BOOT_INCOMPLETE, "boot-incomplete", WARNING, RISK,
	    "so that the node gets its mirrors after a boot: systemctl enable {name}"),
	ROW(BOOT_MANUAL, "boot-manual", OK, RISK,
	    "unless the node is to stay out after a boot: systemctl enable {name}"),
	ROW(PORT_BLOCKED, "port-blocked", WARNING, FAULT,
	    "open that port in the firewalls of all nodes, and of the network between them"),
	ROW(SETTINGS_CONFLICT, "settings-conflict", WARNING, RISK, MAKE_EQUAL),
	ROW(SETTINGS_DIFFER, "settings-differ", OK, RISK, MAKE_EQUAL),

	ROW(ARRAY_DOWN, "array-down", CRITICAL, FAULT,
	    "restore it, and active mirrors heal by themselves; if it is lost for good: "
	    "cmirrorctl replace {vg} {name}"),
	ROW(ARRAY_UNREACHABLE, "array-unreachable", CRITICAL, FAULT,
	    "restore {name}, and active mirrors heal by themselves"),
	ROW(ARRAY_OFFLINE, "array-offline", WARNING, ROUTINE,
	    "to use it again: cmirrorctl leg online {name}"),
	ROW(ARRAY_UNKNOWN, "array-unknown", UNKNOWN, FAULT,
	    "if this lasts, check whether pvs hangs there"),
	ROW(PV_MARKED_MISSING, "pv-marked-missing", WARNING, FAULT,
	    "if this lasts, restore the PV, and then refresh any RAID LV on it: vgextend "
	    "--restoremissing {vg} {name}"),
	ROW(PV_SHORT, "pv-short", WARNING, FAULT, "grow the LUN, and rescan it"),
	ROW(DUPLICATE_PV, "duplicate-pv", WARNING, FAULT, OF_ALARM),
	ROW(NO_VG, "no-vg", WARNING, FAULT,
	    "check that pvs finds the PVs, and run vgchange --lock-start; or create a VG with "
	    "vgcreate --shared"),
	ROW(VG_STOPPED, "vg-stopped", WARNING, FAULT,
	    "run vgchange --lock-start, and activate its LVs; to set a VG aside, vgexport it "
	    "before you stop it"),
	ROW(VG_MISSING, "vg-missing", WARNING, FAULT,
	    "restore its storage, run vgchange --lock-start, and activate its LVs; if it is gone "
	    "for good: cmirrorctl dismiss {vg}"),
	ROW(VG_UNKNOWN, "vg-unknown", UNKNOWN, FAULT,
	    "if this lasts, check whether its PVs hang or fail there"),
	ROW(METADATA_UNREADABLE, "metadata-unreadable", CRITICAL, FAULT,
	    "restore any missing PV, and check the others with pvck"),
	ROW(METADATA_DAMAGED, "metadata-damaged", WARNING, FAULT,
	    "if this lasts, check that the PV accepts writes, and run vgck --updatemetadata {vg}"),
	ROW(METADATA_FORKED, "metadata-forked", CRITICAL, FAULT, OF_ALARM),

	ROW(RESYNCING, "resyncing", WARNING, ROUTINE,
	    "wait until the copy is complete"),
	ROW(PAUSED, "paused", WARNING, ROUTINE,
	    "to continue: cmirrorctl resync resume"),
	ROW(STOPPED, "stopped", WARNING, FAULT, ASK_DOCTOR),
	ROW(CUT_OFF, "cut-off", CRITICAL, FAULT,
	    "restore the storage paths of {name}; if other nodes wait for its locks, fence it"),
	ROW(LEG_FAILED, "leg-failed", CRITICAL, FAULT,
	    "restore the array or its paths, and it returns by itself; if it is lost for good: "
	    "lvconvert --repair {lv}"),
	ROW(LOG_COPY_FAILED, "leg-failed", WARNING, FAULT,
	    "restore the array or its paths, and it returns by itself; if it is lost for good: "
	    "lvconvert --repair {lv}"),
	ROW(LEG_REFUSED, "leg-refused", CRITICAL, FAULT,
	    "{name}; the leg then returns within 2 minutes. To replace it: lvconvert --repair "
	    "{lv}"),
	ROW(LEG_OFFLINE, "leg-offline", WARNING, ROUTINE,
	    "to bring it back: cmirrorctl leg online {name}"),
	ROW(LEG_DIVERGED, "leg-diverged", CRITICAL, FAULT,
	    "save what you need from it; to discard its data: cmirrorctl leg online --overwrite"
	    " {name}"),
	ROW(LEG_SLOW, "leg-slow", WARNING, FAULT,
	    "check the array and its paths. Writes still wait for it; to continue without it: "
	    "cmirrorctl leg offline {name}"),
	ROW(LOG_FAILED, "log-failed", CRITICAL, FAULT,
	    "restore the device, or remove its disk from all nodes and run "
	    "lvconvert --repair {lv}"),
	ROW(COMMIT_WAITING, "commit-waiting", WARNING, FAULT,
	    "if this lasts, run cmirrorctl doctor on {name}"),
	ROW(RELOAD_WAITING, "reload-waiting", WARNING, FAULT,
	    "if this lasts: systemctl status clvmd"),
	ROW(WITNESS, "witness", WARNING, FAULT,
	    "fix its local disk before it reboots, so that " CM_STATE_DIR " is writable and "
	    "persistent; see cmirrorctl doctor"),
	ROW(IO_HUNG, "io-hung", CRITICAL, FAULT, OF_ALARM),
	ROW(IO_HELD, "io-held", CRITICAL, FAULT, OF_ALARM),
	ROW(LATE_WRITES, "late-writes", WARNING, FAULT, OF_ALARM),
	ROW(NO_DEADLINE, "no-deadline", WARNING, FAULT, OF_ALARM),
	ROW(TABLE_MISMATCH, "table-mismatch", CRITICAL, FAULT, OF_ALARM),
	ROW(REDUNDANCY_LOST, "redundancy-lost", CRITICAL, FAULT, OF_ALARM),
	ROW(PLAIN_LVM, "plain-lvm", CRITICAL, FAULT, OF_ALARM),
	ROW(UNREADABLE, "unreadable", CRITICAL, FAULT, OF_ALARM),
	ROW(SCRUB, "scrub", CRITICAL, FAULT, OF_ALARM),
	ROW(SCRUB_OVERDUE, "scrub-overdue", WARNING, FAULT,
	    "see cmirrorctl scrub status"),
	ROW(INACTIVE_STALE, "inactive-stale", WARNING, ROUTINE, OF_ALARM),
	ROW(INACTIVE_UNSYNCED, "inactive-unsynced", WARNING, FAULT,
	    "if this lasts, activate it until it is in sync: lvchange -ay {lv}"),
	ROW(CANNOT_START, "cannot-start", WARNING, RISK,
	    "restore the array or start the node that it needs; see cmirrorctl what-if"),
	ROW(MOVE_STOPPED, "move-stopped", WARNING, FAULT,
	    "to continue: pvmove; to give up: pvmove --abort"),

	ROW(SNAPSHOT_FILLING, "snapshot-filling", WARNING, FAULT,
	    "lvextend -l +50%LV {lv}"),
	ROW(SNAPSHOT_NO_SERVER, "snapshot-no-server", CRITICAL, FAULT,
	    "if this lasts, check quorum, fencing and the firewall: journalctl -u csnapd"),
	ROW(SNAPSHOT_STORE_FAILED, "snapshot-store-failed", CRITICAL, FAULT,
	    "restore the paths to the PVs of {lv}; see journalctl -u {name}"),
	ROW(SNAPSHOT_INVALID, "snapshot-invalid", CRITICAL, FAULT,
	    "it cannot be recovered: lvremove {lv}"),
	ROW(SNAPSHOT_UNKNOWN, "snapshot-unknown", CRITICAL, FAULT,
	    "systemctl restart csnapd"),
	ROW(SNAPSHOT_SUSPECT, "snapshot-suspect", CRITICAL, FAULT, OF_ALARM),
	ROW(POOL_SPACE, "pool-space", WARNING, FAULT, OF_ALARM),
	ROW(POOL_FULL, "pool-full", CRITICAL, FAULT, OF_ALARM),
	ROW(POOL_CONTENDED, "pool-contended", WARNING, FAULT, OF_ALARM),
	ROW(POOL_FAILED, "pool-failed", CRITICAL, FAULT, OF_ALARM),
	ROW(EXCLUSIVE_ONLY, "exclusive-only", WARNING, RISK,
	    "{name}; if it need not migrate: lvchange --addtag cmirror_accept=exclusive-only {lv}"),

	ROW(POLICY, "policy", WARNING, RISK,
	    "see cmirrorctl policy {vg}; to correct it: cmirrorctl policy {vg} --apply"),
	ROW(DOMAIN_UNUSED, "domain-unused", WARNING, RISK,
	    "check the spelling; to drop that name: cmirrorctl domain {vg} --delete {name}"),
	ROW(DOMAIN_MISSING, "domain-missing", WARNING, RISK,
	    "name its array or site: cmirrorctl domain {vg} NAME {name}"),
	ROW(LEGS_SHARE_PV, "legs-share-pv", WARNING, RISK,
	    "to move a leg: cmirrorctl policy {vg} --apply"),
	ROW(LEGS_SHARE_ARRAY, "legs-share-array", WARNING, RISK,
	    "to move a leg: cmirrorctl policy {vg} --apply"),
	ROW(LOG_AT_RISK, "log-at-risk", WARNING, RISK,
	    "to mirror the log: cmirrorctl policy {vg} --apply"),
	ROW(STORE_AT_RISK, "store-at-risk", WARNING, RISK,
	    "once there is room and any merge has ended, mirror it: cmirrorctl policy {vg} "
	    "--apply"),
	ROW(METADATA_AT_RISK, "metadata-at-risk", WARNING, RISK,
	    "give another array a PV with a metadata area, and use them all: vgchange "
	    "--vgmetadatacopies all {vg}"),
	ROW(QUEUEING, "queueing", WARNING, RISK,
	    "set no_path_timeout in cmirror.conf and restart clvmd, or for NVMe set "
	    "fast_io_fail_tmo; see cmirrorctl doctor"),
	ROW(NOT_REDUNDANT, "not-redundant", WARNING, RISK,
	    "{name}"),

	DOCTOR(NOT_EXAMINED, "not-examined", UNKNOWN, FAULT),
	DOCTOR(DAEMON_HUNG, "daemon-silent", CRITICAL, FAULT),
	DOCTOR(RESTART_HERE, "restart-pending", WARNING, ROUTINE),
	DOCTOR(NO_CLUSTER, "no-cluster", WARNING, FAULT),
	DOCTOR(COROSYNC_CONF, "corosync-conf", CRITICAL, FAULT),
	DOCTOR(LOOPBACK_ADDRESS, "loopback-address", WARNING, FAULT),
	DOCTOR(TOO_MANY_NODES, "too-many-nodes", WARNING, RISK),
	DOCTOR(TOKEN_SHORT, "token-short", WARNING, RISK),
	DOCTOR(NO_AUTHENTICATION, "no-authentication", WARNING, RISK),
	DOCTOR(FENCING_OFF, "fencing-off", CRITICAL, FAULT),
	DOCTOR(FENCING_WAIVED, "fencing-off", CRITICAL, RISK),
	DOCTOR(LOCKS_STOPPED, "locks-blocked", CRITICAL, FAULT),
	DOCTOR(QUORUM_IGNORED, "quorum-ignored", WARNING, RISK),
	DOCTOR(DLM_CONFLICT, "dlm-conflict", CRITICAL, FAULT),
	DOCTOR(HEARTBEAT_CONF, "heartbeat-conf", CRITICAL, FAULT),
	DOCTOR(HEARTBEAT_THRESHOLD, "heartbeat-threshold", WARNING, RISK),
	DOCTOR(REGIONS_SHARE_ARRAY, "regions-share-array", WARNING, RISK),
	DOCTOR(NO_WATCHDOG, "no-watchdog", CRITICAL, RISK),
	DOCTOR(SOFTDOG, "softdog", WARNING, RISK),
	DOCTOR(LVM_UNTESTED, "lvm-untested", WARNING, RISK),
	DOCTOR(LVM_CONF, "lvm-conf", CRITICAL, FAULT),
	DOCTOR(LVM_SETTING, "lvm-setting", WARNING, RISK),
	DOCTOR(LOCKS_LOST, "locks-lost", CRITICAL, FAULT),
	DOCTOR(VG_FOREIGN, "vg-foreign", CRITICAL, FAULT),
	DOCTOR(SANLOCK, "sanlock", WARNING, RISK),
	DOCTOR(PV_MISSING, "pv-missing", CRITICAL, FAULT),
	DOCTOR(PV_HUNG, "pv-hung", CRITICAL, FAULT),
	DOCTOR(LV_INCOMPLETE, "lv-incomplete", WARNING, FAULT),
	DOCTOR(RISKY_SETTING, "risky-setting", WARNING, RISK),
	DOCTOR(MACHINE_ID_MISSING, "machine-id-missing", CRITICAL, FAULT),
	DOCTOR(MACHINE_ID_VOLATILE, "machine-id-volatile", WARNING, RISK),
	DOCTOR(MACHINE_ID_SHARED, "machine-id-shared", WARNING, FAULT),
	DOCTOR(DAEMON_LOCAL, "daemon-local", CRITICAL, FAULT),
	DOCTOR(ACTIVATION_BLOCKED, "activation-blocked", CRITICAL, FAULT),
	DOCTOR(HOLDER_DOWN, "holder-down", WARNING, FAULT),
	DOCTOR(NO_DAEMONS, "no-daemons", WARNING, RISK),
	DOCTOR(RELEASES_DIFFER, "releases-differ", WARNING, ROUTINE),
	DOCTOR(CMIRRORD_UNLOCKED, "cmirrord-unlocked", CRITICAL, FAULT),
	DOCTOR(COROSYNC_UNLOCKED, "corosync-unlocked", WARNING, RISK),
	DOCTOR(OOM_UNPROTECTED, "oom-unprotected", WARNING, RISK),
	DOCTOR(MEMORY_LOW, "memory-low", WARNING, FAULT),
	DOCTOR(RUN_FULL, "run-full", CRITICAL, FAULT),
	DOCTOR(RUN_LOW, "run-low", WARNING, FAULT),
	DOCTOR(PLAIN_COMMANDS, "plain-commands", WARNING, RISK),
	DOCTOR(UNIT_BYPASSED, "unit-bypassed", WARNING, RISK),
	DOCTOR(SUSPENDED, "suspended", WARNING, ROUTINE),
	DOCTOR(ACTIVE_ELSEWHERE, "active-elsewhere", WARNING, RISK),
	DOCTOR(SYSTEM_ON_MIRROR, "system-on-mirror", CRITICAL, RISK),
	DOCTOR(LOCAL_FILE_SYSTEM, "local-file-system", WARNING, RISK),
	DOCTOR(NO_NETDEV, "no-netdev", WARNING, RISK),
	DOCTOR(NO_FENCE_AFTER, "no-fence-after", WARNING, RISK),
	DOCTOR(MULTIPATH_QUEUES, "multipath-queues", WARNING, RISK),
	DOCTOR(NVME_QUEUES, "nvme-queues", WARNING, RISK),
	DOCTOR(NVME_GIVES_UP, "nvme-gives-up", WARNING, RISK),
	DOCTOR(MULTIPATH_FAILS, "multipath-fails", WARNING, RISK),
	DOCTOR(DEADLINE_SHORT, "deadline-short", WARNING, RISK),
};

const char *severity_word(enum severity severity)
{
	static const char *const words[] = { "ok", "warning", "unknown", "critical" };

	return words[severity];
}

enum severity severity_of(const char *word)
{
	for (enum severity severity = SEVERITY_OK; severity <= SEVERITY_CRITICAL; severity++)
		if (!strcmp(word, severity_word(severity)))
			return severity;
	return SEVERITY_UNKNOWN;
}

enum finding_id finding_of(const char *kind)
{
	for (enum finding_id id = FINDING_NONE; id < FINDING_END; id++)
		if (!strcmp(kind, rows[id].kind))
			return id;
	return FINDING_NONE;
}

enum finding_id finding_of_alarm(const char *kind)
{
	return finding_of(kind) ?: FINDING_WARNING;
}

enum finding_id finding_of_setting(const char *key)
{
	/* A difference in these defeats the setting, or keeps a node from rejoining. */
	static const char *const vital[] = {
		"allow_no_fencing", "proxy_witness", "cluster_name", "crypto_cipher", "crypto_hash",
		"authkey", "transport", "two_node", "use_lvmlockd", "snapshot_autoextend",
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(vital); i++)
		if (!strcmp(key, vital[i]))
			return FINDING_SETTINGS_CONFLICT;
	return FINDING_SETTINGS_DIFFER;
}

const char *finding_kind(enum finding_id id)
{
	return rows[id].kind;
}

enum severity finding_severity(enum finding_id id)
{
	return rows[id].severity;
}

enum finding_class finding_class(enum finding_id id)
{
	return rows[id].class;
}

const char *finding_class_word(enum finding_class class)
{
	static const char *const words[] = { "fault", "routine", "risk" };

	return words[class];
}

struct finding_advice finding_advice(enum finding_id id, const char *lv, const char *name)
{
	struct finding_advice advice = { "" };
	size_t used = 0;

	for (const char *at = rows[id].advice; *at && used < sizeof(advice.text);) {
		size_t len = strcspn(at, "{");
		const char *part = at;

		if (len) {
			at += len;
		} else {
			part = (strncmp(at, "{name}", 6) ? lv : name) ?: "";
			len = strcspn(part, strncmp(at, "{vg}", 4) ? "" : "/");
			at += strcspn(at, "}") + 1;
		}
		used += (size_t)snprintf(advice.text + used, sizeof(advice.text) - used, "%.*s",
					 (int)len, part);
	}
	return advice;
}
