/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/metadata_view.h"

#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/number_file.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/device/pvdev.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/metadata_search.h"

#define OUTDATED_WARNING	"WARNING: outdated PV "
#define CONFIRM_MS		1000

struct metadata_witness metadata_view_version(const struct metadata_view *view)
{
	if (!view->newest)
		return (struct metadata_witness){ 0, 0, 0 };
	return (struct metadata_witness){
		view->newest->seqno, metadata_content_hash(view->newest->text, view->vg), 0 };
}

static void view_evaluate(struct metadata_view *view)
{
	struct cm_errmsg ignored;
	struct vgtext_pvs *listed;

	view->newest = metadata_copies_newest(&view->copies);
	view->fork = metadata_copies_fork(&view->copies, metadata_witness_read(view->vg_uuid).base);
	view->has_older = view->has_damaged = view->has_former_name = view->has_other_pvs = false;
	view->lacks_pv = view->lacks_written_pv = true;
	if (!view->newest || vgtext_pvs_from_text(view->newest->text, view->vg, &listed, &ignored))
		return;
	view->lacks_pv = view->lacks_written_pv = false;
	view->has_other_pvs = vgtext_pvs_hash(listed) != view->pvs_hash;
	for (const struct vgtext_pv *pv = listed->pv; pv < listed->pv + listed->count; pv++) {
		const struct metadata_copy *copy = metadata_copies_find(&view->copies, pv->uuid);

		if (copy && !copy->is_missing) {
			view->has_older |= copy->text && copy->stamp != view->newest->stamp;
			view->has_former_name |= copy->has_other_name;
		} else {
			view->has_damaged |= copy && copy->is_damaged;
			view->lacks_pv = true;
			view->lacks_written_pv |= *pv->path == '/';
		}
	}
	vgtext_pvs_free(listed);
}

bool metadata_view_has_torn_commit(const struct metadata_view *view)
{
	if (!view->has_older || view->lacks_pv || view->has_other_pvs || view->fork ||
	    metadata_has_missing_pv(view->newest->text))
		return false;
	if (view->checkpoint.seqno > view->newest->seqno)	/* all PVs were restored */
		return false;
	/* A still older copy may be the only sign of a restore, which an absent node can judge. */
	for (uint32_t i = 0; i < view->copies.count; i++)
		if (view->copies.copy[i].text &&
		    view->copies.copy[i].seqno + 1 < view->newest->seqno)
			return false;
	return !metadata_view_rolled_back(view, false);
}

bool metadata_view_is_rolled_back(const struct metadata_view *view,
				  const struct metadata_copy *copy)
{
	return view->has_older && !view->fork && metadata_has_id(view->newest->text, copy->uuid) &&
	       checkpoint_shows_rollback(view->checkpoint, view->newest, copy);
}

const struct metadata_copy *metadata_view_rolled_back(const struct metadata_view *view,
						      bool is_new)
{
	char tag[sizeof(STALE_TAG_ROLLBACK) + MIR_UUID_BYTES];

	for (uint32_t i = 0; i < view->copies.count; i++) {
		const struct metadata_copy *copy = &view->copies.copy[i];

		(void)snprintf(tag, sizeof(tag), STALE_TAG_ROLLBACK "%s", copy->uuid);
		if (metadata_view_is_rolled_back(view, copy) &&
		    !(is_new && metadata_has_value(view->newest->text, "tags", tag)))
			return copy;
	}
	return NULL;
}

uint64_t metadata_view_undone(const struct metadata_view *view, uint64_t seqno)
{
	uint64_t highest = 0;
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), UNDONE_FILE_PREFIX "%s", view->vg_uuid);
	(void)number_file_load(path, &highest, sizeof(highest));
	if (seqno <= highest)
		return highest;
	(void)number_file_save(path, &seqno, sizeof(seqno));
	return seqno;
}

bool metadata_view_refresh(struct metadata_view *view)
{
	/* Before the PVs, so that a slow read cannot undo a later announcement. */
	uint64_t recorded = metadata_witness_read(view->vg_uuid).seqno;
	struct checkpoint known = { 0, 0 };
	char path[PATH_MAX];
	bool is_uniform;

	(void)snprintf(path, sizeof(path), CHECKPOINT_FILE_PREFIX "%s", view->vg_uuid);
	(void)number_file_load(path, &known, sizeof(known));
	if (!metadata_copies_read(&view->copies) && view->newest)
		return false;
	view_evaluate(view);
	/* A vgcfgrestore that is half way through its PVs can look like a fork. */
	if (view->fork && !poll(NULL, 0, CONFIRM_MS) && metadata_copies_read(&view->copies))
		view_evaluate(view);
	is_uniform = !view->lacks_pv && !view->has_older && !view->fork;
	if (is_uniform)
		metadata_witness_set_informed(view->vg);
	/* vgcfgrestore can lower the sequence number: what all PVs hold replaces the record. */
	if (view->newest && (recorded || !is_uniform))
		(void)metadata_witness_update(view->vg_uuid, metadata_view_version(view),
					      is_uniform ? recorded : 0,
					      is_uniform ? NULL : view->newest->text);
	view->checkpoint = view->newest ? checkpoint_learn(known, view->newest, is_uniform) : known;
	if (view->checkpoint.seqno < known.seqno)
		(void)metadata_view_undone(view, known.seqno);
	if (view->checkpoint.seqno != known.seqno)
		(void)number_file_save(path, &view->checkpoint, sizeof(known));
	return true;
}

void metadata_view_close(struct metadata_view *view)
{
	metadata_copies_free(&view->copies);
	free(view->lvm_text);
	memset(view, 0, sizeof(*view));
}

/* After vgreduce --removemissing, only LVM's @warnings lead to the other side of a fork. */
static int removed_pvs_add(struct metadata_view *view, const char *warnings)
{
	char path[PATH_MAX], uuid[MIR_UUID_BYTES];
	int r = 0;

	for (const char *at = warnings; !r && (at = strcasestr(at, OUTDATED_WARNING));) {
		at += strlen(OUTDATED_WARNING);
		(void)snprintf(path, sizeof(path), "%.*s", (int)strcspn(at, " "), at);
		if (!pvdev_uuid(path, uuid) && !metadata_copies_find(&view->copies, uuid))
			r = metadata_copies_add(&view->copies, uuid, path);
	}
	return r;
}

void metadata_view_init(struct metadata_view *view, const char *vg, const char *vg_uuid,
			uint64_t pvs_hash)
{
	metadata_view_close(view);
	(void)snprintf(view->vg, sizeof(view->vg), "%s", vg);
	(void)snprintf(view->vg_uuid, sizeof(view->vg_uuid), "%s", vg_uuid);
	view->copies.vg_name = view->vg;
	view->copies.vg_uuid = view->vg_uuid;
	view->pvs_hash = pvs_hash;
}

static int view_fill(struct metadata_view *view, const char *vg, const struct vgtext_pvs *pvs,
		     const char *warnings, struct cm_errmsg *err)
{
	int r = 0;

	metadata_view_init(view, vg, pvs->vg_uuid, vgtext_pvs_hash(pvs));
	view->pv_count = pvs->count;
	for (uint32_t i = 0; !r && i < pvs->count; i++)
		r = metadata_copies_add(&view->copies, pvs->pv[i].uuid, pvs->pv[i].path);
	if (!r)
		r = removed_pvs_add(view, warnings);
	if (r) {
		metadata_view_close(view);
		cm_err_set(err, "out of memory");
		return r;
	}
	(void)metadata_view_refresh(view);
	return 0;
}

int metadata_view_open(struct metadata_view *view, const char *vg, const struct vgtext_pvs *pvs,
		       struct cm_errmsg *err)
{
	return view_fill(view, vg, pvs, "", err);
}

int metadata_view_open_known(struct metadata_view *view, const char *vg,
			     const struct vgtext_pvs *pvs, uint64_t seqno, struct cm_errmsg *err)
{
	uint64_t recorded = metadata_witness_read(pvs->vg_uuid).seqno;

	if ((recorded && recorded != seqno) || !metadata_cache_is_current(vg, seqno))
		return metadata_view_open(view, vg, pvs, err);
	metadata_view_init(view, vg, pvs->vg_uuid, vgtext_pvs_hash(pvs));
	metadata_witness_set_informed(vg);
	return 0;
}

int metadata_view_scan(struct metadata_view *view, const char *vg, char *const *options,
		       struct cm_errmsg *err)
{
	return metadata_view_scan_with(view, vg, &(struct vg_devices){ .options = options }, err);
}

int metadata_view_scan_with(struct metadata_view *view, const char *vg, struct vg_devices *devices,
			    struct cm_errmsg *err)
{
	char *text = NULL, *warnings = NULL;
	struct vgtext_pvs *pvs = NULL;
	int r = vg_devices_scan(vg, devices, &text, &warnings, err);

	if (!r)
		r = vgtext_pvs_from_text(text, vg, &pvs, err);
	if (!r)
		r = view_fill(view, vg, pvs, warnings, err);
	vgtext_pvs_free(pvs);
	free(warnings);
	if (r)
		free(text);
	else
		view->lvm_text = text;
	return r;
}
