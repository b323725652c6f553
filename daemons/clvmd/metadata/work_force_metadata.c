/* SPDX-License-Identifier: GPL-2.0-only */
/* work_force_metadata.c - declares the metadata on one PV current, over a newer or forked copy. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"

static bool copy_has_tag(const struct metadata_copy *copy, const char *vg_name, const char *tag)
{
	CONFIG_AUTO *tree = copy->text ? metadata_parse_head(copy->text) : NULL;
	struct mir_src src = { .vg_name = vg_name };
	const struct dm_config_node *pv =
		mir_src_find(&src, tree) ? NULL : mir_src_pv(&src, copy->uuid);

	return pv && mir_src_has_word(pv, "tags", tag);
}

static const struct metadata_copy *newest_tagged(const struct metadata_view *view, const char *tag)
{
	const struct metadata_copy *newest = NULL, *copy = view->copies.copy;

	for (; copy < view->copies.copy + view->copies.count; copy++)
		if (copy_has_tag(copy, view->vg, tag) && (!newest || copy->seqno > newest->seqno))
			newest = copy;
	return newest;
}

/* @pv: a path, UUID or tag; NULL for the newest visible copy. */
static const struct metadata_copy *copy_find(const struct metadata_view *view, const char *pv)
{
	struct stat wanted, st;

	if (pv && *pv == '@')
		return newest_tagged(view, pv + 1);
	for (uint32_t i = 0; pv && i < view->copies.count; i++) {
		const struct metadata_copy *copy = &view->copies.copy[i];

		if (copy->text && (!strcmp(copy->uuid, pv) ||
				   (!stat(pv, &wanted) && S_ISBLK(wanted.st_mode) &&
				    !stat(copy->path, &st) && st.st_rdev == wanted.st_rdev)))
			return copy;
	}
	return pv ? NULL : view->newest;
}

static int vg_hold(struct work *w, const struct metadata_view *view, struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = view->newest ? metadata_parse_head(view->newest->text) : NULL;
	const struct dm_config_node *vg = tree ? mir_src_vg(tree, w->vg) : NULL;
	const char *lock_args = vg ? dm_config_find_str(vg->child, "lock_args", NULL) : NULL;

	if (lock_args)
		return work_vg_hold(w, lock_args, COMMIT_FORCED, err);
	cm_err_set(err, "%s is not a shared volume group", w->vg);
	return -EINVAL;
}

/* An active LV may have its table from the copy that is discarded. */
static int fork_resolve(struct metadata_view *view, const struct metadata_copy *chosen,
			struct cm_errmsg *err)
{
	static struct metadata_peers peers;
	uint64_t seqno = view->newest->seqno;
	int r = metadata_peers_ask(view, &peers, err);

	for (uint32_t i = 0; !r && i < peers.count; i++) {
		const struct commit_voter *voter = &peers.voter[i];

		if (voter->seqno > seqno)
			seqno = voter->seqno;
		if (voter->is_member && *voter->error)
			cm_err_set(err, "%s: %s", voter->name, voter->error);
		else if (voter->has_active_lv)
			cm_err_set(err, "%s has active LVs on %s: run vgchange -an %s there first",
				   view->vg, voter->name, view->vg);
		else
			continue;
		r = -EBUSY;
	}
	return r ? r : commit_check_supersede(view, chosen, seqno, err);
}

static int copy_force(struct work *w, struct metadata_view *view, struct cm_errmsg *err)
{
	const struct metadata_copy *chosen = copy_find(view, w->force);
	int r;

	if (!chosen) {
		cm_err_set(err, "%s holds no readable metadata of %s",
			   w->force ? w->force : "this node", w->vg);
		return -ENODEV;
	}
	if (view->fork && w->force) {
		(void)snprintf(w->note, sizeof(w->note), "forked");
		return fork_resolve(view, chosen, err);
	}
	if (chosen->seqno < view->newest->seqno) {
		cm_err_set(err, "the metadata of %s has not forked, and %s has a newer copy: use "
			   "vgcfgrestore to go back", w->vg, view->newest->path);
		return -EINVAL;
	}
	r = commit_check_begin(view, COMMIT_FORCED, err);
	if (!r && view->lacks_pv)	/* absent nodes no longer stand in the way */
		metadata_peers_announce(view, metadata_view_version(view).content);
	return r < 0 ? r : 0;
}

static int force_prepare(struct work *w, struct cm_errmsg *err)
{
	struct metadata_view view = { .pv_count = 0 };
	int r;

	if (!w->force && !vg_lockspace_instance(w->vg))
		return 0;
	r = metadata_view_scan(&view, w->vg, NULL, err);
	if (!r)
		r = vg_hold(w, &view, err);
	if (!r)
		r = metadata_view_scan(&view, w->vg, NULL, err);
	if (!r)
		r = copy_force(w, &view, err);
	work_vg_unlock();
	metadata_view_close(&view);
	return r;
}

const struct work_ops work_force_metadata_ops = {
	.verb = "force-metadata", .prepare = force_prepare,
};
