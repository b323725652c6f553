/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_snapshot_set.c - lvcreate -s with several origins. */
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_set.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_create.h"

struct set_creation {
	struct opts *opts;
	struct args others;	/* the first origin, and the PVs */
	struct args names;	/* the further origins */
	size_t count;
	struct vg_lv origin[LV_SET_MAX];
	struct creation member[LV_SET_MAX];
	char name[VG_NAME_MAX];
};

/* An LV of another VG can be a PV of this one, and a PV's name can look like an LV's. */
static bool names_lv(const char *word, const char *vg, const struct opts *opts)
{
	const struct vg_model *model;
	struct lv_path path;
	struct vg_lv lv;

	if (!strchr(word, '/') || !resolve_lv(word, NULL, &path))
		return false;
	model = metadata_model_quietly(vg, opts);
	if (!model)
		return false;
	for_each_pv(pv, model)
		if (resolve_pv_matches(word, pv->path, ""))
			return false;
	return !strcmp(path.vg, vg) || change_find_name(opts, word, &lv);
}

static const char *obstacle(const struct set_creation *set, const struct vg_lv *lv)
{
	if (strcmp(lv->vg, set->origin->vg) != 0)
		return "all LVs must be in one VG";
	if (lv->lock != VG_LOCK_DLM)
		return "its VG is not shared with dlm locks";
	if (lv->is_snapshot || !(lv->is_mirror || lv->is_linear || lv->is_cow_origin))
		return "it is not a linear, striped or mirror LV";
	for (const struct vg_lv *other = set->origin; other < lv; other++)
		if (!strcmp(other->lv, lv->lv))
			return "it is named twice";
	return NULL;
}

static int origins_find(struct set_creation *set)
{
	set->count = set->names.count + 1;
	if (set->count > LV_SET_MAX) {
		(void)fprintf(stderr, "  A snapshot set has at most %u LVs.\n", LV_SET_MAX);
		return STOCK_INVALID;
	}
	for (size_t i = 0; i < set->count; i++) {
		const char *word = i ? set->names.word[i - 1] : set->others.word[0];

		if (!change_find_name(set->opts, word, &set->origin[i])) {
			(void)fprintf(stderr, "  Failed to find logical volume \"%s\"\n", word);
			return STOCK_FAILED;
		}
		if (obstacle(set, &set->origin[i])) {
			(void)fprintf(stderr, "  %s cannot be in a snapshot set: %s.\n", word,
				      obstacle(set, &set->origin[i]));
			return STOCK_FAILED;
		}
	}
	return STOCK_OK;
}

static int options_check(struct set_creation *set)
{
	struct opts *opts = set->opts;

	if (opts_has_any(opts, "major minor nolocking lockopt") ||
	    opts_is(opts, "persistent", "y")) {
		(void)fputs("  --major, --minor, --persistent, --nolocking and --lockopt are "
			    "unsupported with snapshot sets.\n", stderr);
		return STOCK_INVALID;
	}
	if (creation_read_legs(set->member, set->origin, opts))
		return STOCK_INVALID;
	for (size_t i = 0; i < set->count; i++)
		if (creation_refuses_options(&set->origin[i], opts))
			return STOCK_INVALID;
	return precheck_command("lvcreate", opts);
}

bool set_name_choose(const struct vg_model *model, char name[VG_NAME_MAX])
{
	const char *vg = model->src.vg_name;
	bool is_given = *name;

	for (unsigned int nr = 0; !is_given && (!nr || snapshot_set_exists(model, name)); nr++)
		(void)snprintf(name, VG_NAME_MAX, "set%u", nr);
	if (!snapshot_set_exists(model, name))
		return true;
	(void)fprintf(stderr, "  Snapshot set %s/%s already exists. To remove it: lvremove @%s\n",
		      vg, name, snapshot_set_tags(vg, name, 0).name);
	return false;
}

static int name_choose(struct set_creation *set)
{
	const char *vg = set->origin->vg, *given = opts_value(set->opts, "name");
	const struct vg_model *model = metadata_model(vg, set->opts);
	struct lv_path path = {};

	if (!model)
		return STOCK_FAILED;
	if (given && !resolve_lv(given, vg, &path)) {
		(void)fprintf(stderr, "  The snapshot set needs a valid name in VG %s.\n", vg);
		return STOCK_INVALID;
	}
	memcpy(set->name, path.lv, sizeof(set->name));
	return set_name_choose(model, set->name) ? STOCK_OK : STOCK_FAILED;
}

static int member_check(struct set_creation *set, size_t nr)
{
	const struct vg_lv *lv = &set->origin[nr];
	struct creation *c = &set->member[nr];

	(void)snprintf(c->name, sizeof(c->name), "%s_%s", lv->lv, set->name);
	if (change_is_refused(lv, set->opts) || origin_read(lv, set->opts, &c->origin))
		return STOCK_FAILED;
	creation_choose_legs(c, lv);
	if (!c->origin.is_merging)	/* an activation would start that */
		return creation_check(c);
	(void)fprintf(stderr, "  Snapshot %s is being merged into %s: wait until that has "
		      "finished.\n", c->origin.merging, c->origin.name);
	return STOCK_FAILED;
}

/* LVM's test runs have each had all the free space. clvmd places the further legs, or refuses. */
static int room_check(const struct set_creation *set)
{
	const struct vg_model *model = metadata_model(set->origin->vg, set->opts);
	uint64_t needed = 0, available = 0;

	if (!model)
		return STOCK_FAILED;
	for (const struct creation *c = set->member; c < set->member + set->count; c++)
		needed += c->extent_count;
	for_each_pv(pv, model)
		available += vg_model_pv_free(model, pv);
	if (needed <= available)
		return STOCK_OK;
	(void)fprintf(stderr, "  Volume group \"%s\" has insufficient free space (%" PRIu64
		      " extents): %" PRIu64 " required.\n", set->origin->vg, available, needed);
	return STOCK_FAILED;
}

static int origins_join(const struct set_creation *set)
{
	for (const struct vg_lv *lv = set->origin; lv < set->origin + set->count; lv++) {
		bool can_be_shared = creation_can_be_shared(&set->member[lv - set->origin]);

		if (can_be_shared || change_is_live(lv) ? !join_also(lv, set->opts) :
							  !join_exclusively(lv))
			continue;
		(void)fprintf(stderr, "  Cannot activate %s/%s for the snapshot set. Its exclusive "
			      "LVs must all be on one node.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	for (const struct vg_lv *lv = set->origin; lv < set->origin + set->count; lv++)
		if (snapshot_take_over(lv, set->opts))
			return STOCK_FAILED;
	return STOCK_OK;
}

static int commit(struct set_creation *set)
{
	struct lv_change changes[LV_SET_MAX];

	for (size_t i = 0; i < set->count; i++) {
		if (creation_change(&set->member[i], &changes[i]))
			return STOCK_FAILED;
		changes[i].set = set->name;
	}
	if (origins_join(set))
		return STOCK_FAILED;
	if (!interrupts_seen())
		return change_send_set(changes, set->count, set->opts) ? STOCK_FAILED : STOCK_OK;
	(void)fputs("  Interrupted: no snapshot was created.\n", stderr);
	return STOCK_FAILED;
}

static int create(struct set_creation *set)
{
	int code = origins_find(set);

	if (code != STOCK_OK)
		return code;
	code = forward_run_set("lvcreate", set->origin, set->count, set->opts);
	if (code != NOT_FORWARDED)
		return code;
	code = creation_await_turn(set->origin->vg) ? origins_find(set) : STOCK_OK;
	code = code ?: options_check(set);
	if (code != STOCK_OK)
		return code;
	set->member->opts = set->opts;
	for (size_t i = 1; i < set->count; i++)
		set->member[i] = set->member[0];
	code = clvmd_ping() ? STOCK_FAILED : name_choose(set);
	for (size_t i = 0; code == STOCK_OK && i < set->count; i++)
		code = member_check(set, i);
	code = code ?: room_check(set) ?: creations_check_mirrors(set->member, set->count);
	if (code == STOCK_OK && !opts_has(set->opts, "test"))
		code = commit(set);
	if (code != STOCK_OK)
		return code;
	for (size_t i = 0; i < set->count; i++)
		(void)printf("  Logical volume \"%s\" created.\n", set->member[i].lv.lv);
	(void)printf("  Snapshot set \"%s\" created, with the tag %s.\n", set->name,
		     snapshot_set_tags(set->origin->vg, set->name, 0).name);
	return STOCK_OK;
}

int snapshot_set_create(const struct vg_lv *first, struct opts *opts)
{
	struct set_creation *set = cmlvm_alloc(1, sizeof(*set));
	const char **given = opts->positional;
	size_t given_count = opts->positional_count;
	int code = SNAPSHOT_PASS;

	set->opts = opts;
	for (size_t i = 0; i < given_count; i++)
		args_add(i && names_lv(given[i], first->vg, opts) ? &set->names : &set->others,
			 given[i]);
	opts->positional = (const char **)set->others.word;
	opts->positional_count = set->others.count;
	if (set->names.count)
		code = create(set);
	opts->positional = given;
	opts->positional_count = given_count;
	for (size_t i = 0; i < LV_SET_MAX; i++)
		args_free(&set->member[i].pvs);
	args_free(&set->names);
	args_free(&set->others);
	free(set);
	return code;
}
