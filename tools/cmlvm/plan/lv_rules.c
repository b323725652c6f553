/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_rules.c - an action is allowed unless a rule refuses it, and the first such rule wins. A rule
 * applies if all its states hold. They are probed in order, so put the costly ones last.
 */
#include "tools/cmlvm/plan/lv_rules.h"

#include <stdlib.h>

#include "base/assert.h"
#include "lib/mirror/vg_policy.h"

#define STATES_MAX 3
#define NOT(state) (-(state))

#define MOVING "{lv} is being moved: wait for pvmove, or run pvmove --abort."
#define NEEDS_DLM "VG {vg} has {detail} locks: a clustered mirror needs dlm locks (vgchange " \
	"--lock-type none {vg}, then --lock-type dlm); "
/* Plain LVM takes no lock, and could free a log copy that is in use or the only current one. */
#define LOG_ALONE "The log of {vg}/{detail} cannot be changed by itself: name the mirror, for " \
	"example in lvconvert --mirrorlog."
/* Plain LVM knows neither leg states nor the mark of an invalid snapshot. */
#define DEGRADED(verb) "Cannot " verb ": {detail}. Legs are rebuilt in shared mode (lvchange " \
	"-asy {lv})."
#define INVALID(verb) "Cannot " verb ": snapshot {detail} of {origin} is invalid. Remove it " \
	"first: lvremove {vg}/{detail}"
#define IN_USE(verb, alternative) "Cannot " verb " {lv} while it is active in shared mode or on " \
	"another node. Deactivate it first (lvchange -an {lv})" alternative "."
#define OR_REPLACE ", or move it off the PV with lvconvert (see cmirror(7))"
#define OR_THERE ", or run the command on a node where it is active"
#define NEEDS_MODULE "{lv} has snapshots, which need the kernel module in shared mode: install " \
	"cmirror-dkms, or remove them."
#define MAX_SNAPSHOTS "{lv} has {detail} snapshots, which is the maximum in shared mode."
#define ENDS_SHARING MAX_SNAPSHOTS " With more, it could neither migrate nor start shared. " \
	"Remove one, or accept that: lvchange --addtag " POLICY_ACCEPTS_EXCLUSIVE " {lv}"
/* Plain LVM could make it linear, and would then take the volumes for its own. */
#define BELOW_THIN "{lv} lies below thin volumes, so it must stay a mirror with two legs or " \
	"more, and only clvmd can change it."
#define HAND_OVER "hand it to plain LVM"

static const struct lv_rule {
	enum lv_action action;
	int states[STATES_MAX];
	const char *message;
} rules[] = {
	/* lvchange -a, vgchange -a */
	{ DO_ACTIVATE, { LV_HALF_MADE },
	  "{lv} is left over from an lvcreate, or an lvchange --resync, that was interrupted. If "
	  "it holds data: lvchange --resync {lv}; if not: lvremove {lv}" },
	/* Plain LVM would activate it, with a log that knows of no other node. */
	{ DO_ACTIVATE_SHARED, { LV_MIRROR, LV_VG_LOCAL },
	  "VG {vg} is not shared, so {lv} is for one node (-ay); for several: vgchange --lock-type "
	  "dlm {vg}" },
	{ DO_ACTIVATE_SHARED, { LV_MIRROR, LV_VG_OTHER_LOCKS },
	  NEEDS_DLM "use -aey to activate it on one node." },
	{ DO_ACTIVATE_READ_ONLY, { NOT(LV_READ_ONLY_HERE) },
	  "activation/read_only_volume_list: {lv} is active and writable on this node. Deactivate "
	  "it first (lvchange -aln)." },
	/* Plain LVM would skip the LV silently. After a crash, the log knows more than the tags. */
	{ DO_ACTIVATE_PLAIN, { LV_TAGGED_STALE },
	  "Cannot hand {lv} to plain LVM while it has a stale leg. Use lvchange -asy or -aly "
	  "until the leg is rebuilt or removed." },
	{ DO_ACTIVATE_PLAIN, { NOT(LV_PLAIN_HERE), LV_DEGRADED }, DEGRADED(HAND_OVER) },
	{ DO_ACTIVATE_PLAIN, { LV_HAS_INVALID_SNAPSHOT }, INVALID(HAND_OVER) },
	{ DO_ACTIVATE_ORIGIN_LIVE, { NOT(LV_MERGING), NOT(LV_MODULE_HERE), LV_PLAIN_HERE },
	  NEEDS_MODULE },
	{ DO_ACTIVATE_ORIGIN_LIVE, { NOT(LV_MERGING), NOT(LV_MODULE_HERE), LV_EXCLUSIVE_HERE },
	  NEEDS_MODULE },

	/* lvchange */
	{ DO_MIRROR_OPTION, { NOT(LV_MIRROR) },
	  "Command not permitted on LV {lv}: it is not a mirror." },
	{ DO_RAID_OPTION, { LV_MIRROR },
	  "{lv} is a mirror: --rebuild is for raid LVs. Name the good leg instead: cmirrorctl "
	  "resync start --from PV {lv}" },
	{ DO_SET_NUMBER, { LV_LIVE, NOT(LV_EXCLUSIVE_HERE) },
	  "--persistent, --major, --minor: {lv} is active on several nodes: its device number "
	  "changes only while it is inactive (lvchange -an {lv})." },
	/* LVM takes no LV lock for this, and the other node's table would keep its permission. */
	{ DO_SET_PERMISSION, { NOT(LV_LIVE), LV_IN_USE },
	  "{lv} is active on another node: change its permission there." },
	{ DO_SET_PERMISSION, { LV_POOL_MIRROR },
	  "{lv} belongs to a thin pool, which writes to it." },
	{ DO_RESYNC, { LV_VG_DLM, LV_MIRRORED_LOG }, LOG_ALONE },
	{ DO_RESET_LOG, { LV_DEGRADED }, DEGRADED("resync") },
	{ DO_RESET_LOG, { LV_NODE_LOCAL, NOT(LV_ACTIVE_HERE), LV_LIVE },
	  "{lv} is active on another node. Run the command there." },
	{ DO_REORDER, { LV_MOVING }, MOVING },
	{ DO_REORDER, { LV_PLAIN_HERE },
	  "Cannot reorder the legs of {lv} while plain LVM runs it. Deactivate it first." },

	/* lvcreate */
	{ DO_CREATE_MIRROR, { LV_VG_OTHER_LOCKS },
	  NEEDS_DLM "use --type raid1 for an LV on a single node." },
	/* Incus takes a snapshot in exclusive mode, and could not start the guest afterwards. */
	{ DO_SNAPSHOT_LIVE, { LV_NODE_LOCAL, LV_HAS_MAX_SNAPSHOTS }, MAX_SNAPSHOTS },
	{ DO_SNAPSHOT_LIVE, { LV_HAS_MAX_SNAPSHOTS, LV_LIVE, NOT(LV_EXCLUSIVE_HERE) },
	  MAX_SNAPSHOTS },
	{ DO_SNAPSHOT_LIVE, { LV_HAS_MAX_SNAPSHOTS, NOT(LV_MAY_STAY_EXCLUSIVE) }, ENDS_SHARING },
	{ DO_SNAPSHOT_PLAIN, { LV_NODE_LOCAL, LV_HAS_MAX_SNAPSHOTS }, MAX_SNAPSHOTS },
	{ DO_SNAPSHOT_PLAIN, { LV_HAS_MAX_SNAPSHOTS, NOT(LV_MAY_STAY_EXCLUSIVE) }, ENDS_SHARING },
	{ DO_STACK_PLAIN, { LV_HAS_INVALID_SNAPSHOT }, INVALID("use it as an origin") },
	{ DO_STACK_PLAIN, { NOT(LV_PLAIN_HERE), LV_DEGRADED }, DEGRADED("use it as an origin") },

	/* lvconvert */
	{ DO_CONVERT, { LV_VG_DLM, LV_MIRRORED_LOG }, LOG_ALONE },
	{ DO_CONVERT_BY_LVM, { LV_POOL_MIRROR }, BELOW_THIN },
	{ DO_CONVERT_BY_LVM, { LV_TEMPLATE }, BELOW_THIN },
	{ DO_DROP_LOG_COPY, { LV_POOL_MIRROR },
	  "{lv} belongs to a thin pool, which needs a mirrored log to survive the loss of a PV." },
	{ DO_SPLIT, { LV_POOL_MIRROR },
	  "{lv} belongs to a thin pool, and a leg of it is of no use alone. Take a snapshot." },
	{ DO_CONVERT_SNAPSHOT, { LV_LIVE },
	  "Cannot convert snapshot {lv} while it is active. Deactivate {origin} first." },
	{ DO_CONVERT_PLAIN, { LV_OURS, LV_DEGRADED }, DEGRADED("convert it") },
	/* LVM would cancel the merge without a word, even if it is half done. */
	{ DO_UNMIRROR_PLAIN, { LV_MIRROR, LV_MERGING },
	  "Cannot remove legs of {lv} before its merge has ended. Activate it: lvchange -ay {lv}" },
	{ DO_CHANGE_TYPE_PLAIN, { LV_DEGRADED }, "{detail}." },
	{ DO_MIRROR_LOG, { LV_ACTIVE_HERE },
	  "--mirrorlog mirrored: {lv} is active exclusively; deactivate it or activate it in "
	  "shared mode first." },
	{ DO_REPAIR_UNDAMAGED, { LV_OFFLINE_LEG },
	  "{lv} has an offline leg, and a repair does not remove it: bring it online with "
	  "cmirrorctl first." },
	{ DO_MERGE_LIVE, { LV_SERVED, LV_INVALID }, "Cannot merge snapshot {lv}: it is invalid." },
	{ DO_MERGE_PLAIN, { LV_HAS_INVALID_SNAPSHOT }, INVALID("merge") },

	/* lvextend, lvreduce, lvresize */
	{ DO_RESIZE_PLAIN, { LV_OURS, NOT(LV_ACTIVE_HERE), LV_DEGRADED }, DEGRADED("resize") },
	/* LVM would declare all of it in sync, also a leg that is being copied (hazard L14). */
	{ DO_EXTEND_PLAIN, { LV_PLAIN_HERE, LV_SYNCING, LV_CREATED_NOSYNC },
	  "Cannot extend {lv} while it is synchronizing: it was created with --nosync. Retry when "
	  "Cpy%Sync is 100." },
	{ DO_GROW_INACTIVE_PLAIN, { LV_LOG_TOO_LONG, NOT(LV_IN_USE) },
	  "Cannot extend {lv} while it is inactive and clvmd cannot activate it: the new space "
	  "would not be synchronized. Activate it first." },
	{ DO_EXTEND_SNAPSHOT_LIVE, { NOT(LV_SERVED) },
	  "Cannot extend snapshot {lv}: csnapd does not serve it on this node (systemctl status "
	  "csnapd)." },
	{ DO_EXTEND_SNAPSHOT_LIVE, { LV_INVALID },
	  "Cannot extend snapshot {lv}: it is invalid, and can only be removed." },
	{ DO_EXTEND_SNAPSHOT_LIVE, { LV_MERGE_SOURCE },
	  "Cannot extend snapshot {lv}: it is being merged, and fills no further." },
	{ DO_REDUCE_SNAPSHOT_LIVE, { NOT(LV_EXCLUSIVE_HERE) },
	  "Cannot reduce snapshot {lv} while it is active." },

	/* lvrename, lvremove. clvmd itself refuses to rename a live LV that is being moved. */
	{ DO_RENAME_PLAIN, { LV_MOVING }, MOVING },
	{ DO_REMOVE, { LV_MOVING }, MOVING },
	{ DO_REMOVE, { LV_TEMPLATE },
	  "{lv} is the template of thin clones: remove those first (lvs -o +origin {vg})." },
	{ DO_DROP_STORE, { LV_HALF_MERGED },
	  "The merge of {lv} may have begun, and {origin} would lose data without it. Activate "
	  "{origin} to finish the merge. If it has not begun: lvremove -ff {lv}" },
	/* Plain LVM removes, resizes and merges a snapshot without the lock of its origin. */
	{ DO_CHANGE_INACTIVE, { LV_IN_USE },
	  "{origin} is active on another node. Run the command there." },

	/* Commands on PVs and VGs, for each LV that they affect */
	{ DO_PVMOVE, { LV_MOVING },
	  "Cannot move {lv}: another pvmove is in progress; wait for it, or abort it." },
	{ DO_PVMOVE_OTHER_TYPE, { NOT(LV_EXCLUSIVE_HERE), LV_IN_USE },
	  "Cannot move {lv}: it is active in shared mode or on another node, and is not a linear, "
	  "striped or mirror LV." },
	{ DO_PVMOVE_OTHER_TYPE, { LV_MIRROR, NOT(LV_PLAIN_HERE), LV_DEGRADED },
	  DEGRADED("move it") },
	{ DO_PVMOVE_PLAIN, { NOT(LV_LIVE), NOT(LV_PLAIN_HERE), LV_DEGRADED }, DEGRADED("move it") },
	{ DO_PVMOVE_PLAIN, { LV_IN_USE }, IN_USE("move extents of", OR_REPLACE) },
	{ DO_PVCHANGE, { LV_IN_USE }, IN_USE("change the UUID of a PV of", "") },
	{ DO_PVCK, { NOT(LV_EXCLUSIVE_HERE), LV_IN_USE }, IN_USE("rewrite a PV of", OR_REPLACE) },
	{ DO_PVCREATE, { LV_IN_USE }, IN_USE("overwrite a PV of", OR_REPLACE) },
	{ DO_PVREMOVE, { LV_IN_USE }, IN_USE("remove a PV of", OR_REPLACE) },
	{ DO_REUSE_LUN, { LV_IN_USE },
	  "{lv} was on this LUN, and a node can still write to it. Deactivate that LV on all nodes "
	  "first." },
	{ DO_VGCFGRESTORE, { LV_LIVE, NOT(LV_EXCLUSIVE_HERE) },
	  "{lv} is active in shared mode, and would keep writing to its present extents: lvchange "
	  "-an {lv} first." },
	{ DO_VGCHANGE, { LV_IN_USE }, IN_USE("change the VG UUID or lock type of", "") },
	{ DO_VGIMPORTCLONE, { LV_IN_USE },
	  IN_USE("import a PV of", "; if the device is a clone, run lvm.plain vgimportclone") },
	/* vgreduce has clvmd repair a live mirror, and remove a live snapshot, first. */
	{ DO_VGREDUCE, { NOT(LV_LIVE), LV_IN_USE }, IN_USE("remove a PV of", OR_THERE) },
	{ DO_VGREDUCE, { NOT(LV_MIRROR), NOT(LV_SNAPSHOT), LV_IN_USE },
	  IN_USE("remove a PV of", OR_THERE) },
	{ DO_VGREMOVE, { NOT(LV_TEST_MODE), LV_ACTIVE_HERE, LV_SEVERAL_NODES },
	  IN_USE("remove", ", or use lvremove") },
	{ DO_VGREMOVE, { LV_ORIGIN, NOT(LV_ACTIVE_HERE), LV_IN_USE },
	  IN_USE("remove the snapshots of", ", or use lvremove") },
	{ DO_VGSPLIT, { LV_IN_USE }, IN_USE("split off a PV of", "") },
	/* The leg records and witnesses are valid only under the present VG UUID. */
	{ DO_CHANGE_VG_UUID, { LV_DEGRADED }, DEGRADED("give {lv} another VG UUID") },
	/* So is a scrub record, without which the alarm would end. */
	{ DO_CHANGE_VG_UUID, { LV_DIFFERS },
	  "Cannot give {lv} another VG UUID: its last scrub found differences. First run "
	  "cmirrorctl scrub start --repair --from GOOD_PV {lv}" },
};

const char *lv_rules_refusal(enum lv_action action, lv_probe_fn *probe, void *ctx)
{
	for (const struct lv_rule *rule = rules; rule < rules + CM_ARRAY_COUNT(rules); rule++) {
		bool applies = rule->action == action;

		for (size_t i = 0; applies && i < STATES_MAX && rule->states[i]; i++) {
			int holds = probe(ctx, (enum lv_state)abs(rule->states[i]));

			if (holds < 0)
				return "";
			applies = holds == (rule->states[i] > 0);
		}
		if (applies)
			return rule->message;
	}
	return NULL;
}
