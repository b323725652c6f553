/* SPDX-License-Identifier: GPL-2.0-only */
/* test_lv_rules.c - which states refuse each action, which refusal wins, and how it is printed. */
#include <stdio.h>
#include <string.h>

#include "test/lib/tap.h"

#define origin_describe fake_describe
/* NOLINTNEXTLINE(bugprone-suspicious-include): its probe gets the origin from here */
#include "tools/cmlvm/types/snapshot/cmlvm_origin_ops.c"

#define S(state) (1ULL << LV_##state)

struct fake {
	uint64_t states, failing, probed;
};

/* Every state of @refused is needed for the refusal, and any one of @unless lifts it. */
static const struct refusal {
	enum lv_action action;
	uint64_t refused, unless;
	const char *words;
} refusals[] = {
	{ DO_ACTIVATE, S(HALF_MADE), 0, "left over" },
	{ DO_ACTIVATE_SHARED, S(MIRROR) | S(VG_LOCAL), 0, "not shared" },
	{ DO_ACTIVATE_SHARED, S(MIRROR) | S(VG_OTHER_LOCKS), 0, "use -aey" },
	{ DO_ACTIVATE_READ_ONLY, 0, S(READ_ONLY_HERE), "writable" },
	{ DO_ACTIVATE_PLAIN, S(TAGGED_STALE), 0, "stale leg" },
	{ DO_ACTIVATE_PLAIN, S(DEGRADED), S(PLAIN_HERE), "Legs are rebuilt" },
	{ DO_ACTIVATE_PLAIN, S(HAS_INVALID_SNAPSHOT), 0, "is invalid" },
	{ DO_ACTIVATE_ORIGIN_LIVE, S(PLAIN_HERE), S(MERGING) | S(MODULE_HERE), "kernel module" },
	{ DO_ACTIVATE_ORIGIN_LIVE, S(EXCLUSIVE_HERE), S(MERGING) | S(MODULE_HERE), "module" },
	{ DO_MIRROR_OPTION, 0, S(MIRROR), "not a mirror" },
	{ DO_RAID_OPTION, S(MIRROR), 0, "for raid LVs" },
	{ DO_SET_NUMBER, S(LIVE), S(EXCLUSIVE_HERE), "device number" },
	{ DO_SET_PERMISSION, S(IN_USE), S(LIVE), "permission there" },
	{ DO_SET_PERMISSION, S(POOL_MIRROR), 0, "writes to it" },
	{ DO_RESYNC, S(VG_DLM) | S(MIRRORED_LOG), 0, "by itself" },
	{ DO_RESET_LOG, S(DEGRADED), 0, "Cannot resync" },
	{ DO_RESET_LOG, S(NODE_LOCAL) | S(LIVE), S(ACTIVE_HERE), "command there" },
	{ DO_CREATE_MIRROR, S(VG_OTHER_LOCKS), 0, "raid1" },
	{ DO_SNAPSHOT_LIVE, S(HAS_MAX_SNAPSHOTS) | S(NODE_LOCAL), 0, "maximum" },
	{ DO_SNAPSHOT_LIVE, S(HAS_MAX_SNAPSHOTS) | S(LIVE), S(EXCLUSIVE_HERE), "maximum" },
	{ DO_SNAPSHOT_LIVE, S(HAS_MAX_SNAPSHOTS), S(MAY_STAY_EXCLUSIVE), "exclusive-only" },
	{ DO_SNAPSHOT_PLAIN, S(HAS_MAX_SNAPSHOTS) | S(NODE_LOCAL), 0, "maximum" },
	{ DO_SNAPSHOT_PLAIN, S(HAS_MAX_SNAPSHOTS), S(MAY_STAY_EXCLUSIVE), "exclusive-only" },
	{ DO_STACK_PLAIN, S(HAS_INVALID_SNAPSHOT), 0, "is invalid" },
	{ DO_STACK_PLAIN, S(DEGRADED), S(PLAIN_HERE), "Legs are rebuilt" },
	{ DO_CONVERT, S(VG_DLM) | S(MIRRORED_LOG), 0, "by itself" },
	{ DO_CONVERT_BY_LVM, S(POOL_MIRROR), 0, "two legs" },
	{ DO_CONVERT_BY_LVM, S(TEMPLATE), 0, "two legs" },
	{ DO_DROP_LOG_COPY, S(POOL_MIRROR), 0, "mirrored log" },
	{ DO_SPLIT, S(POOL_MIRROR), 0, "no use alone" },
	{ DO_CONVERT_SNAPSHOT, S(LIVE), 0, "convert snapshot" },
	{ DO_CONVERT_PLAIN, S(OURS) | S(DEGRADED), 0, "Cannot convert it" },
	{ DO_CHANGE_TYPE_PLAIN, S(DEGRADED), 0, "{detail}" },
	{ DO_MIRROR_LOG, S(ACTIVE_HERE), 0, "active exclusively" },
	{ DO_REPAIR_UNDAMAGED, S(OFFLINE_LEG), 0, "offline leg" },
	{ DO_UNMIRROR_PLAIN, S(MIRROR) | S(MERGING), 0, "merge has ended" },
	{ DO_MERGE_LIVE, S(SERVED) | S(INVALID), 0, "is invalid" },
	{ DO_MERGE_PLAIN, S(HAS_INVALID_SNAPSHOT), 0, "is invalid" },
	{ DO_RESIZE_PLAIN, S(OURS) | S(DEGRADED), S(ACTIVE_HERE), "Cannot resize" },
	{ DO_EXTEND_PLAIN, S(PLAIN_HERE) | S(SYNCING) | S(CREATED_NOSYNC), 0, "--nosync" },
	{ DO_GROW_INACTIVE_PLAIN, S(LOG_TOO_LONG), S(IN_USE), "not be synchronized" },
	{ DO_EXTEND_SNAPSHOT_LIVE, 0, S(SERVED), "does not serve" },
	{ DO_EXTEND_SNAPSHOT_LIVE, S(SERVED) | S(INVALID), 0, "is invalid" },
	{ DO_EXTEND_SNAPSHOT_LIVE, S(SERVED) | S(MERGE_SOURCE), S(INVALID), "is being merged" },
	{ DO_REDUCE_SNAPSHOT_LIVE, 0, S(EXCLUSIVE_HERE), "reduce snapshot" },
	{ DO_DROP_STORE, S(HALF_MERGED), 0, "may have begun" },
	{ DO_RENAME_PLAIN, S(MOVING), 0, "being moved" },
	{ DO_REMOVE, S(MOVING), 0, "being moved" },
	{ DO_REMOVE, S(TEMPLATE), 0, "template of thin clones" },
	{ DO_CHANGE_INACTIVE, S(IN_USE), 0, "command there" },
	{ DO_PVMOVE, S(MOVING), 0, "another pvmove" },
	{ DO_PVMOVE_OTHER_TYPE, S(IN_USE), S(EXCLUSIVE_HERE), "not a linear" },
	{ DO_PVMOVE_OTHER_TYPE, S(MIRROR) | S(DEGRADED), S(PLAIN_HERE), "Cannot move it" },
	{ DO_PVMOVE_PLAIN, S(DEGRADED), S(LIVE) | S(PLAIN_HERE), "Cannot move it" },
	{ DO_PVMOVE_PLAIN, S(IN_USE), 0, "move extents" },
	{ DO_PVCHANGE, S(IN_USE), 0, "UUID of a PV" },
	{ DO_PVCK, S(IN_USE), S(EXCLUSIVE_HERE), "rewrite" },
	{ DO_PVCREATE, S(IN_USE), 0, "overwrite" },
	{ DO_PVREMOVE, S(IN_USE), 0, "remove a PV" },
	{ DO_REUSE_LUN, S(IN_USE), 0, "was on this LUN" },
	{ DO_VGCFGRESTORE, S(LIVE), S(EXCLUSIVE_HERE), "keep writing" },
	{ DO_VGCHANGE, S(IN_USE), 0, "lock type" },
	{ DO_VGIMPORTCLONE, S(IN_USE), 0, "import a PV" },
	{ DO_VGREDUCE, S(IN_USE), S(LIVE), "remove a PV" },
	{ DO_VGREDUCE, S(IN_USE), S(MIRROR) | S(SNAPSHOT), "remove a PV" },
	{ DO_VGREMOVE, S(ACTIVE_HERE) | S(SEVERAL_NODES), S(TEST_MODE), "use lvremove" },
	{ DO_VGREMOVE, S(ORIGIN) | S(IN_USE), S(ACTIVE_HERE), "remove the snapshots" },
	{ DO_VGSPLIT, S(IN_USE), 0, "split off" },
	{ DO_CHANGE_VG_UUID, S(DEGRADED), 0, "another VG UUID" },
	{ DO_CHANGE_VG_UUID, S(DIFFERS), 0, "scrub found differences" },
	{ DO_REORDER, S(MOVING), 0, "being moved" },
	{ DO_REORDER, S(PLAIN_HERE), 0, "reorder" },
};

static int probe(void *ctx, enum lv_state state)
{
	struct fake *fake = ctx;

	fake->probed |= 1ULL << state;
	return fake->failing >> state & 1 ? -1 : (int)(fake->states >> state & 1);
}

static bool is_as_expected(enum lv_action action, struct fake *fake)
{
	const char *message = lv_rules_refusal(action, probe, fake);

	for (const struct refusal *r = refusals; r < refusals + CM_ARRAY_COUNT(refusals); r++)
		if (r->action == action && (fake->states & (r->refused | r->unless)) == r->refused)
			return message && strstr(message, r->words);
	return !message;
}

static void test_all_combinations(enum lv_action action)
{
	struct fake fake = { 0 };
	uint64_t relevant = 0;
	bool is_right = true;

	for (size_t i = 0; i < CM_ARRAY_COUNT(refusals); i++)
		if (refusals[i].action == action)
			relevant |= refusals[i].refused | refusals[i].unless;
	do {
		is_right &= is_as_expected(action, &fake);
		fake.states = (fake.states - relevant) & relevant;	/* the next subset */
	} while (fake.states);
	OK(relevant && is_right, "action %d: every combination of its states", action);
	IS_U64(fake.probed, relevant, "and no other state is probed");
}

static void test_probes(void)
{
	struct fake fake = { .failing = S(DEGRADED) };

	IS_STR(lv_rules_refusal(DO_STACK_PLAIN, probe, &fake), "", "an unknown state refuses");
	fake.failing = S(PLAIN_HERE);
	IS_STR(lv_rules_refusal(DO_STACK_PLAIN, probe, &fake), "", "also a negated one");
	fake = (struct fake){ .states = S(MIRROR) | S(LIVE), .failing = S(IN_USE) };
	OK(!lv_rules_refusal(DO_VGREDUCE, probe, &fake), "vgreduce tries no lock of a live mirror");
	OK(!lv_rules_refusal(DO_VGREMOVE, probe, &fake), "nor does vgremove");
}

static const struct origin *described;

int fake_describe(const struct vg_lv *, const struct opts *, struct origin *origin)
{
	*origin = *described;
	return STOCK_OK;
}

static void prints(const struct origin *origin, enum lv_action action, const char *expected)
{
	char text[512] = "";
	FILE *saved = stderr;
	bool is_refused;

	stderr = fmemopen(text, sizeof(text), "w");
	CM_ASSERT(stderr);
	described = origin;
	is_refused = lv_refuses(&origin->lv, NULL, action);
	(void)fclose(stderr);
	stderr = saved;
	IS_STR(text, expected, "action %d: the message", action);
	IS_INT(is_refused, *expected != '\0', "and the result");
}

static void test_messages(void)
{
	struct origin origin = {
		.lv = { .vg = "vg", .lv = "data", .lock = VG_LOCK_DLM, .is_cow_origin = true },
		.invalid = "snap", .snapshot_count = 15,
	};

	prints(&origin, DO_SNAPSHOT_LIVE, "");
	origin.snapshot_count++;
	origin.lv.policy.is_local = true;
	prints(&origin, DO_SNAPSHOT_LIVE,
	       "  vg/data has 16 snapshots, which is the maximum in shared mode.\n");
	prints(&origin, DO_MERGE_PLAIN,
	       "  Cannot merge: snapshot snap of vg/data is invalid. Remove it "
	       "first: lvremove vg/snap\n");
	origin.lv.is_mirrored_log = true;
	(void)snprintf(origin.lv.lv, sizeof(origin.lv.lv), "data_mlog");
	prints(&origin, DO_CONVERT, "  The log of vg/data cannot be changed by itself: name the "
	       "mirror, for example in lvconvert --mirrorlog.\n");
}

int main(void)
{
	for (enum lv_action action = 0; action < LV_ACTION_COUNT; action++)
		test_all_combinations(action);
	test_probes();
	test_messages();
	return tap_done();
}
