/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_healing.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/scrub_store.h"
#include "lib/daemon/temporary.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"

#define TIMEOUT_S 60

#define TAKES_ONE "lvconvert lvcreate lvextend lvreduce lvresize"
/* By a VG, by a tag or without an argument. */
#define TAKES_MANY "lvchange lvremove lvrename vgcfgrestore vgchange vgexport vgmerge vgreduce " \
		   "vgremove vgrename vgsplit"
#define TAKES_PVS "pvchange pvck pvcreate pvmove pvremove vgimportclone"

struct yield {
	const struct opts *opts;
	const struct vg_model *model;
	struct args done;	/* VGs */
};

static const struct lv_node *lv_find(struct yield *yield, const char *vg, const char *name)
{
	if (!yield->model || strcmp(yield->model->src.vg_name, vg) != 0)
		yield->model = metadata_model_quietly(vg, yield->opts);
	return vg_model_lv(yield->model, name);
}

static const char *origin_of(struct yield *yield, const char *vg, const char *name)
{
	const struct lv_node *origin = lv_origin(lv_find(yield, vg, name));

	return origin ? origin->name : NULL;
}

/* Tells whether @mirror is the origin of the LV @name, or is a part of it as a thin pool. */
static bool lies_below(struct yield *yield, const struct lv_path *mirror, const char *name)
{
	const struct lv_node *pool = lv_pool_above(lv_find(yield, mirror->vg, mirror->lv));

	return (pool && !strcmp(pool->name, name)) ||
	       !strcmp(origin_of(yield, mirror->vg, name) ?: "", mirror->lv);
}

static bool may_concern(struct yield *yield, const struct lv_path *lv)
{
	bool takes_many = words_hold(TAKES_MANY, yield->opts->argv[0]) ||
			  opts_has(yield->opts, "merge");

	if (words_hold(TAKES_PVS, yield->opts->argv[0]))
		return yield->opts->positional_count;
	for (size_t i = 0; i < yield->opts->positional_count; i++) {
		const char *word = yield->opts->positional[i];
		struct lv_path named;

		if (resolve_lv(word, lv->vg, &named) &&
		    (!strcmp(named.lv, lv->lv) ||
		     (strchr(word, '/') && lies_below(yield, lv, named.lv))))
			return true;
		if (takes_many &&
		    (*word == '@' || (resolve_vg(word, named.vg) && !strcmp(named.vg, lv->vg))))
			return true;
	}
	return takes_many && !yield->opts->positional_count;
}

void healing_yield_vg(const char *vg)
{
	struct cm_errmsg ignored;

	(void)cluster_request(TIMEOUT_S, NULL, NULL, &ignored, "heal-yield %s", vg);
}

static void mirror_yield(struct yield *yield, const char *name)
{
	struct lv_path lv;

	if (!resolve_lv(name, NULL, &lv) || args_hold(&yield->done, lv.vg) ||
	    !may_concern(yield, &lv))
		return;
	args_add(&yield->done, lv.vg);
	healing_yield_vg(lv.vg);
}

static void scrubbed_yield(void *yield, const struct scrub_mirror *mirror)
{
	char top[sizeof(struct lv_path)];
	struct lv_path lv;

	if (!resolve_lv(mirror->name, NULL, &lv) ||
	    !scrub_store_read(mirror->dm_uuid).state.has_activated)
		return;
	(void)snprintf(top, sizeof(top), "%s/%s", lv.vg, origin_of(yield, lv.vg, lv.lv) ?: lv.lv);
	mirror_yield(yield, top);
}

void healing_yield(const struct opts *opts)
{
	struct yield yield = { .opts = opts };
	char *names;

	if (!words_hold(TAKES_ONE " " TAKES_MANY " " TAKES_PVS, opts->argv[0]) ||
	    opts_has(opts, "test"))
		return;
	names = file_text(CM_RUN_DIR "/" HEALING_LIST);
	for (char *rest = names; rest && *rest;)
		mirror_yield(&yield, strsep(&rest, "\n"));
	if (scrub_stamp(SCRUB_STAMP_ACTIVATIONS))
		scrub_mirror_each(scrubbed_yield, &yield);
	args_free(&yield.done);
	free(names);
}
