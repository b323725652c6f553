/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_snapshot_mark.c - the tag MIR_TAG_INVALID, which csnapd needs when it cannot write a store's
 * header. Origin writes wait for it, so it takes neither the operation lock nor a lock file. LVM
 * changes tags even while PVs are missing.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "lib/daemon/cluster_request.h"
#include "lib/metadata/metadata_search.h"

#define REQUEST_TIMEOUT_S 60

static bool is_merging;	/* in the metadata that was read last */

static int snapshot_take(struct work *w, struct cm_errmsg *err)
{
	if (!w->words || sscanf(w->words, "%127[^/]/%68s", w->vg, w->dm_uuid) != 2 ||
	    !cvw_dm_uuid_is_valid(w->dm_uuid)) {
		cm_err_set(err, "expected the VG's name and the snapshot's device-mapper UUID");
		return -EINVAL;
	}
	return 0;
}

/* Without a lock. A snapshot that is no longer in the metadata counts as marked. */
static int mark_read(struct work *w, bool *is_marked, struct cm_errmsg *err)
{
	char lv_uuid[MIR_UUID_BYTES], *text;
	int r;

	if (!w->pvs)
		work_disks_only(w, true);	/* reads of a device on the snapshot wait for us */
	r = metadata_read(w->vg, METADATA_NO_LOCK, &text, err);
	if (r)
		return r;
	mir_free(w->mir);
	vgtext_pvs_free(w->pvs);
	w->mir = NULL;
	w->pvs = NULL;
	record_lv_uuid(w->dm_uuid, lv_uuid);
	r = vgtext_pvs_from_text(text, w->vg, &w->pvs, err);
	*is_marked = mir_name_from_text(text, w->vg, lv_uuid, w->lv, sizeof(w->lv)) == -ENOENT;
	if (!r && !*is_marked)
		r = mir_any_from_text(text, w->vg, w->lv, &w->mir, err);
	for (uint32_t i = 0; w->mir && i < w->mir->tag_count; i++)
		*is_marked |= !strcmp(w->mir->tag[i], MIR_TAG_INVALID);
	is_merging = metadata_has_value(text, "merging_store", w->lv);
	free(text);
	return r;
}

/* Each store that starts asks this, and first writes wait. The usual answer needs no LVM. */
static int mark_query(struct work *w, bool *is_marked, struct cm_errmsg *err)
{
	char lv_uuid[MIR_UUID_BYTES], *text;
	int r = metadata_read(w->vg, METADATA_CACHE, &text, err);

	if (r)
		return mark_read(w, is_marked, err);
	record_lv_uuid(w->dm_uuid, lv_uuid);
	*is_marked = metadata_has_value(text, "tags", MIR_TAG_INVALID) ||
		     !metadata_has_id(text, lv_uuid);
	free(text);
	return *is_marked ? mark_read(w, is_marked, err) : 0;
}

/* Under the VG lock. */
static int tag_add(struct work *w, struct cm_errmsg *err)
{
	char words[2 * CVW_NAME_BYTES + 64];
	struct dmdev_info info;
	bool is_marked;
	int r = mark_read(w, &is_marked, err);

	if (r || is_marked)
		return r;
	/* A late request. Only while its merge is delayed does a snapshot keep its device. */
	if (is_merging && (dmdev_info(w->dm_uuid, &info, err) || !info.has_live_table)) {
		cm_err_set(err, "%s/%s is being merged, so it holds data of its origin", w->vg,
			   w->lv);
		return -EBUSY;
	}
	(void)snprintf(words, sizeof(words), "lvchange\t--addtag\t" MIR_TAG_INVALID "\t%s/%s",
		       w->vg, w->lv);
	work_disks_only(w, false);
	r = work_vg_run(&(struct work_command){ .words = words }, err);
	if (!r)
		work_say("log snapshot %s/%s is marked invalid in the metadata", w->vg, w->lv);
	return r;
}

/* The lock is taken even if the mark is there: getting it shows that departed nodes are fenced. */
static int mark_write(struct work *w, struct cm_errmsg *err)
{
	struct dmdev_info info;
	bool is_marked;
	int r;

	/* Other LVM commands may be reading a device on the snapshot, and we may need them. */
	if (!dmdev_info(w->dm_uuid, &info, err) && info.has_live_table)
		(void)!dmdev_message(w->dm_uuid, "abort", err);
	r = mark_read(w, &is_marked, err);
	if (r || !w->mir)
		return r;
	if (!is_marked)
		r = commit_check_try(w->vg, w->pvs, COMMIT_ANY_NODE, err);
	if (!r && strcmp(w->mir->lock_type, "none"))
		r = work_vg_hold(w, w->mir->vg_lock_args, COMMIT_ANY_NODE, err);
	if (!r)
		r = tag_add(w, err);
	work_vg_unlock();
	return r;
}

static int mark_prepare(struct work *w, struct cm_errmsg *err)
{
	bool is_marked = true;
	int r = snapshot_take(w, err);

	if (!r)
		r = w->is_sync ? mark_write(w, err) : mark_query(w, &is_marked, err);
	if (r == -EXDEV) {	/* another node sees more PVs, so that one has to commit */
		(void)cluster_request(REQUEST_TIMEOUT_S, NULL, NULL, err, "%s %s/%s",
				      work_snapshot_invalidate_ops.verb, w->vg, w->dm_uuid);
		r = mark_write(w, err);
	}
	(void)snprintf(w->note, sizeof(w->note), "%d", is_marked);
	return r;
}

static int invalidate_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = snapshot_take(w, err);

	return r ? r : mark_write(w, err);
}

const struct work_ops work_snapshot_mark_ops = { .verb = "snapshot-mark", .prepare = mark_prepare };
const struct work_ops work_snapshot_invalidate_ops = {
	.verb = "snapshot-invalidate", .prepare = invalidate_prepare,
};
