/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_create.c - the leader makes the LV of make= the store of a new snapshot. */
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/commit_log.h"
#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/metadata/suspect_snapshots.h"
#include "daemons/clvmd/transaction/work_limits.h"
#include "daemons/clvmd/worker/cmq.h"
#include "lib/activate/new_log.h"
#include "lib/device/pvdev.h"
#include "lib/edit/mir_add_snapshot.h"
#include "lib/edit/mir_store.h"
#include "lib/format/snap_store.h"
#include "lib/lvm/guarded_io.h"
#include "lib/metadata/pv_arrays.h"
#include "lib/metadata/snapshot_set.h"
#include "lib/mirror/offline_pvs.h"
#include "lib/mirror/vg_policy.h"
#include "lib/store/bdev.h"

/* The extents may hold an older store. The server initializes one whose header is zero. */
static int header_zero(const struct mir_sub *store, struct cm_errmsg *err)
{
	static const _Alignas(SNAP_BLOCK_BYTES) uint8_t zeroes[SNAP_BLOCK_BYTES];
	const struct mir_area *area = &store->seg[0].area[0];
	struct mir_dev dev;
	int fd, r = pvdev_find(area->pv_device, area->pv_uuid, &dev, err);

	if (!r)
		r = bdev_open(area->pv_device, O_WRONLY | O_DIRECT | O_DSYNC, &fd, err);
	if (r)
		return r;
	if (guarded_pwrite(fd, zeroes, sizeof(zeroes), (off_t)(area->off_sect * 512)) !=
	    sizeof(zeroes)) {
		cm_err_set(err, "cannot write to %s: %s", area->pv_device, cm_strerror(-errno));
		r = -EIO;
	}
	(void)close(fd);
	return r;
}

/* Nothing reads a part of a store before it was written, so the legs need no first copy. */
static int mirror_init(struct mir *mirror, const char *text, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t nr = 0; !r && nr < mirror->leg_count; nr++)
		if (mir_sub_is_complete(&mirror->leg[nr]))
			r = header_zero(&mirror->leg[nr], err);
	mirror->is_new = true;
	return r ? r : new_log_write(mirror, text, LOG_START_NOSYNC, err);
}

/* They start offline, as they would if their array were switched off already. */
static void offline_legs_hide(const struct mir *mirror, const char *offline)
{
	for (uint32_t nr = 1; nr < mirror->leg_count; nr++)
		if (offline_pvs_hold(offline, &mirror->leg[nr]))
			mirror->leg[nr].seg->area->is_missing = true;
}

static int store_prepare(const struct work *w, const char *name, const char *edited,
			 const char *offline, struct cm_errmsg *err)
{
	const struct mir_snapshot *snapshot;
	struct mir *next;
	int r = mir_any_from_text(edited, w->vg, w->lv, &next, err);

	if (r)
		return r;
	snapshot = mir_snapshot_find(next, name);
	if (snapshot->mirror)
		offline_legs_hide(snapshot->mirror, offline);
	r = work_limits_check(w, next, err);
	if (strlen(snapshot->store.dm_name) >= DMDEV_NAME_BYTES ||
	    strlen(next->dm_name) + strlen(DATA_LAYER_NAME) >= DMDEV_NAME_BYTES) {
		cm_err_set(err, "the name of the snapshot or its origin is too long");
		r = -ENAMETOOLONG;
	}
	if (!r && !w->is_test)
		r = snapshot->mirror ? mirror_init(snapshot->mirror, edited, err) :
				       header_zero(&snapshot->store, err);
	mir_free(next);
	return r;
}

/* Reported arrays are only a preference, but a snapshot must survive what its origin does. */
static int arrays_check(const struct work *w, const char *name, const char *text,
			const struct pv_arrays *arrays, struct cm_errmsg *err)
{
	struct mir *store = NULL;
	int r = mir_from_text(text, w->vg, name, &store, err);
	bool shares_array = !r && legs_common_array(arrays, store);

	mir_free(store);
	if (!shares_array)
		return r;
	if (!w->mir->is_plain && !legs_common_array(arrays, w->mir)) {
		cm_err_set(err, "only one array has room for its legs");
		return -ENOSPC;
	}
	work_say("line WARNING: Two legs of the snapshot share an array, and fail together; see "
		 "cmirrorctl domain %s.", w->vg);
	return 0;
}

static int mirror_place(const struct work *w, const char *name, const struct vg_model *model,
			const char *offline, char **mirrored, struct cm_errmsg *err)
{
	struct pv_arrays *arrays = pv_arrays_read(model->text, w->vg);
	struct spread_request request = { .offline = offline, .arrays = arrays };
	int r;

	request.is_contiguous = !strcmp(lv_alloc_policy(vg_model_lv(model, name)), "contiguous");
	commit_log_named_pvs(w->change.log_pvs, &request.named);
	r = mir_edit_store(model->text, w->vg, name, w->change.store_legs, request, mirrored, err);
	if (!r && arrays)
		r = arrays_check(w, name, *mirrored, arrays, err);
	free(arrays);
	if (r)
		cm_err_wrap(err, "cannot mirror %s/%s (" POLICY_SNAPSHOT_OPT_OUT ")", w->vg, name);
	return r;
}

static int mirrored_prepare(const struct work *w, const char *name, char **text,
			    struct cm_errmsg *err)
{
	struct vg_model *model = vg_model_parse(*text, w->vg, err);
	const char *offline = model ? offline_pvs_read(model, w->lv) : NULL;
	char *mirrored = NULL;
	int r = model ? mirror_place(w, name, model, offline, &mirrored, err) : -EBADMSG;

	if (!r)
		r = store_prepare(w, name, mirrored, offline, err);
	vg_model_free(model);
	free(r ? mirrored : *text);
	if (!r)
		*text = mirrored;
	return r;
}

/*
 * A store that cmirrord refuses after the commit is lost. All origins are active by now, so they
 * are counted already.
 */
int snapshot_mirrors_check(const struct work *w, struct cm_errmsg *err)
{
	uint32_t count = 0;
	int r;

	for (const struct work *each = w; each; each = each->next)
		count += each->change.store_legs != 0;
	r = count ? cmq_room(count, err) : 0;
	if (r)
		cm_err_wrap(err, "cannot add a mirrored store (" POLICY_SNAPSHOT_OPT_OUT ")");
	return r;
}

static const char *store_find(const struct work *w, struct cm_errmsg *err)
{
	for (uint32_t i = 0; i < w->mir->stray_count; i++)
		if (strstr(w->mir->stray[i], MIR_NEW_COW) &&
		    strstr(w->change.make, w->mir->stray[i]))
			return w->mir->stray[i];
	cm_err_set(err, "make= has not created %s" MIR_NEW_COW "N", w->lv);
	return NULL;
}

int snapshot_creation_edit(const struct work *w, const struct snapshot_action *action, char **text,
			   struct cm_errmsg *err)
{
	const char *cow = store_find(w, err);
	char *edited = NULL;
	int r = !cow ? -EINVAL : suspect_creation_edit(w, cow, text, err) ?:
		mir_edit_snapshot(*text, w->vg, w->lv, cow, action->name, action->chunk_sect,
				  &edited, err);

	if (r)
		return r;
	free(*text);
	*text = edited;
	return w->change.store_legs ? mirrored_prepare(w, action->name, text, err) :
				      store_prepare(w, action->name, *text, "", err);
}

/* Each node has checked its limits for one more store only. */
static int set_check(struct work *w, uint32_t count, uint32_t chunk_sect,
		     const struct vg_model *model, struct cm_errmsg *err)
{
	uint64_t total_sect = 0;
	int r = 0;

	if (snapshot_set_exists(model, w->change.set)) {
		cm_err_set(err, "snapshot set %s/%s exists already", w->vg, w->change.set);
		return -EEXIST;
	}
	for_each_work(each, w) {
		const char *cow = store_find(each, err);

		if (!cow)
			return -EINVAL;
		total_sect += vg_model_lv_bytes(model, vg_model_lv(model, cow)) / 512;
		r = r ?: work_limits_check_store(each, count, chunk_sect, total_sect, err);
	}
	return r ?: cluster_check_node(count, err) == -E2BIG ? -E2BIG : 0;
}

int snapshot_set_edit(struct work *w, const struct snapshot_action *action, char **text,
		      struct cm_errmsg *err)
{
	struct vg_model *model = vg_model_parse(*text, w->vg, err);
	struct snapshot_set_tags tags;
	uint32_t count = 0;
	int r;

	for_each_work(each, w)
		count++;
	r = model ? set_check(w, count, action->chunk_sect, model, err) : -EBADMSG;
	vg_model_free(model);
	tags = snapshot_set_tags(w->vg, w->change.set, count);
	for (const struct work *each = w; !r && each; each = each->next) {
		const struct lv_word words[] = {
			{ "tags", tags.name, true }, { "tags", tags.size, true }, { 0 },
		};
		char *tagged = NULL;

		r = mir_edit_lv_words(*text, w->vg, store_find(each, err), words, &tagged, err);
		if (!r) {
			free(*text);
			*text = tagged;
		}
	}
	return r;
}
