/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/commit_check.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/args.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/metadata/checkpoint_peers.h"
#include "daemons/clvmd/metadata/metadata_fork.h"
#include "daemons/clvmd/metadata/work_flush.h"
#include "daemons/clvmd/worker/marks.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/pvlist.h"
#include "lib/metadata/shadow_text.h"
#include "lib/metadata/vg_model.h"
#include "lib/metadata/vgtext_write.h"
#include "lib/mirror/rollback.h"

/* Longer than the I/O deadline, because a command that is killed cannot give up its write. */
#define COMMIT_WAIT_S 300

/* Leaves *@highest_seqno alone if there is nothing to ask. */
static int verdict(const struct metadata_view *view, unsigned int flags, uint64_t *highest_seqno,
		   struct cm_errmsg *err)
{
	static struct metadata_peers peers;
	struct metadata_witness version;
	int r = metadata_fork_check(view, err);

	if (r || !view->lacks_pv)
		return r;
	if (!view->newest) {
		cm_err_set(err, "the metadata of %s cannot be read on this node", view->vg);
		return -ENODEV;
	}
	r = metadata_peers_ask(view, &peers, err);
	if (r) {
		cm_err_wrap(err, "a PV of %s is missing, so all nodes must be asked", view->vg);
		return r;
	}
	version = metadata_view_version(view);
	return commit_rules_apply(&(struct commit_request){
		.vg = view->vg, .pv = view->newest->path, .flags = flags, .seqno = version.seqno,
		.content = version.content, .lacks_written_pv = view->lacks_written_pv },
		peers.voter, peers.count, highest_seqno, err);
}

int commit_check_try(const char *vg, const struct vgtext_pvs *pvs, unsigned int flags,
		     struct cm_errmsg *err)
{
	uint64_t highest_seqno, judged_seqno = 0;
	bool is_newer;
	int r;

	if (!vg_lockspace_instance(vg))
		return 0;
	/* Without the VG lock, a commit after our read looks like one that we cannot see. */
	do {
		struct metadata_view view = { .pv_count = 0 };

		r = metadata_view_open(&view, vg, pvs, err);
		is_newer = !r && view.newest && view.newest->seqno > judged_seqno;
		if (is_newer)
			judged_seqno = view.newest->seqno;
		r = r ?: verdict(&view, flags, &highest_seqno, err);
		metadata_view_close(&view);
	} while (r == -ESTALE && is_newer);
	return r;
}

int commit_check_newest(const char *vg, const char *text, struct cm_errmsg *err)
{
	struct metadata_view view = { .pv_count = 0 };
	struct vgtext_pvs *pvs = NULL;
	uint64_t highest_seqno = 0;
	int r;

	if (!vg_lockspace_instance(vg))
		return 0;
	r = vgtext_pvs_from_text(text, vg, &pvs, err) ?: metadata_view_open(&view, vg, pvs, err) ?:
	    verdict(&view, COMMIT_ANY_NODE | COMMIT_HERE, &highest_seqno, err);
	if (!r && highest_seqno && highest_seqno > view.newest->seqno) {
		cm_err_set(err, "a missing PV of %s has newer metadata", vg);
		r = -ESTALE;
	}
	metadata_view_close(&view);
	vgtext_pvs_free(pvs);
	return r;
}

/* For --devices: the present PVs, except those with another text than @only, which may be NULL. */
static int devices_list(const struct metadata_view *view, const struct metadata_copy *only,
			char list[PVLIST_BYTES], struct cm_errmsg *err)
{
	size_t len = 0;

	list[0] = '\0';
	for (uint32_t i = 0; i < view->copies.count && len < PVLIST_BYTES; i++) {
		const struct metadata_copy *copy = &view->copies.copy[i];

		if (!copy->is_missing && (!only || !copy->text || copy->stamp == only->stamp))
			len += (size_t)snprintf(list + len, PVLIST_BYTES - len, "%s%s",
						len ? "," : "", copy->path);
	}
	if (len < PVLIST_BYTES)
		return 0;
	cm_err_set(err, "the device names of the PVs of %s exceed %zu bytes: set "
		   "devices/preferred_names to shorter ones", view->vg, (size_t)PVLIST_BYTES - 1);
	return -E2BIG;
}

/* One commit of @chosen: to the PVs that hold it, or with @is_final to all. */
static int copy_commit(struct metadata_view *view, const struct metadata_copy *chosen,
		       bool is_final, struct cm_errmsg *err)
{
	static char devices[PVLIST_BYTES];
	const char *const argv[] = { "lvm", "vgck", "--updatemetadata", "--nolocking", "--devices",
				     devices, view->vg, NULL };
	uint64_t seqno = chosen->seqno;
	int r = devices_list(view, is_final || !view->fork ? NULL : chosen, devices, err);

	if (r)
		return r;
	r = lvm_cmd_run((char *const *)argv, COMMIT_WAIT_S, NULL, err);
	(void)metadata_copies_read(&view->copies);
	if (r || chosen->seqno > seqno)
		return r;
	cm_err_set(err, "the metadata of %s cannot be written to %s", view->vg, chosen->path);
	return -EIO;
}

int commit_check_supersede(struct metadata_view *view, const struct metadata_copy *chosen,
			   uint64_t seqno, struct cm_errmsg *err)
{
	uint64_t base = metadata_content_hash(chosen->text, view->vg);
	int r = 0;

	/* With a PV missing, LVM offers no other way to set the sequence number. */
	while (!r && chosen->seqno <= seqno)
		r = copy_commit(view, chosen, false, err);
	if (!r && view->fork)
		r = copy_commit(view, chosen, true, err);
	work_flush_view(view);
	view->newest = NULL;
	(void)metadata_view_refresh(view);
	if (!r)
		metadata_peers_announce(view, base);
	return r;
}

static int copy_write(const struct metadata_copy *copy, const char *text, struct cm_errmsg *err)
{
	struct vgtext_pv pv = { .uuid = copy->uuid, .path = copy->path };

	return vgtext_write(&(struct vgtext_pvs){ .count = 1, .pv = &pv }, text, err);
}

/* LVM never commits to a PV that has a former name of the VG. The text stays as old as it was. */
static int former_names_replace(const struct metadata_view *view, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < view->copies.count; i++) {
		const struct metadata_copy *copy = &view->copies.copy[i];

		if (copy->has_other_name && copy->text)
			r = copy_write(copy, copy->text, err);
	}
	return r;
}

/* Nor does it commit to a damaged area. A PV that refuses the write does not bar the others. */
static void damaged_copies_replace(struct metadata_view *view)
{
	for (uint32_t i = 0; i < view->copies.count; i++) {
		const struct metadata_copy *copy = &view->copies.copy[i];
		struct cm_errmsg err;

		if (!copy->is_damaged || !metadata_has_id(view->newest->text, copy->uuid))
			continue;
		if (copy_write(copy, view->newest->text, &err))
			work_say("log %s: the metadata on %s stays damaged: %s", view->vg,
				 copy->path, err.text);
		else
			work_say("log %s: replaced the damaged metadata on %s", view->vg,
				 copy->path);
	}
	commit_check_end(view);
}

static bool is_exported(const struct metadata_view *view)
{
	struct cm_errmsg ignored;
	struct vg_model *vg = view->newest ? vg_model_parse(view->newest->text, view->vg, &ignored)
					   : NULL;
	bool has_status = vg && mir_src_has_word(vg->src.vg, "status", "EXPORTED");

	vg_model_free(vg);
	return has_status;
}

/* As in LVM, the commit counts if any PV has taken it. */
static int rollbacks_tag_directly(struct metadata_view *view, struct cm_errmsg *err)
{
	const struct metadata_copy *copy, *end = view->copies.copy + view->copies.count;
	char tag[sizeof(STALE_TAG_ROLLBACK) + MIR_UUID_BYTES];
	char *text = checkpoint_next_text(view->newest, false);
	int r = text ? 0 : -EBADMSG;
	bool is_written = false;

	cm_err_set(err, "cannot add a tag to the metadata of %s", view->vg);
	for (copy = view->copies.copy; !r && copy < end; copy++) {
		(void)snprintf(tag, sizeof(tag), STALE_TAG_ROLLBACK "%s", copy->uuid);
		if (metadata_view_is_rolled_back(view, copy) &&
		    !metadata_has_value(text, "tags", tag))
			r = shadow_text_add_vg_tag(&text, tag);
	}
	for (copy = view->copies.copy; !r && copy < end; copy++)
		if (copy->text && metadata_has_id(text, copy->uuid))
			is_written |= !copy_write(copy, text, err);
	free(text);
	commit_check_end(view);
	return r || is_written ? r : -EIO;
}

static int rollbacks_tag_by_lvm(struct metadata_view *view, struct cm_errmsg *err)
{
	static char devices[PVLIST_BYTES];
	ARGS_AUTO command = args_of("lvm", "vgchange", "--nolocking", "--devices");
	int r = devices_list(view, NULL, devices, err);

	if (r)
		return r;
	args_add_all(&command, devices, view->vg);
	for (uint32_t i = 0; i < view->copies.count; i++)
		if (metadata_view_is_rolled_back(view, &view->copies.copy[i]))
			args_addf(&command, "--addtag=" STALE_TAG_ROLLBACK "%s",
				  view->copies.copy[i].uuid);
	r = lvm_cmd_run(command.word, COMMIT_WAIT_S, NULL, err);
	commit_check_end(view);
	return r;
}

/*
 * Any commit overwrites the old text on a restored PV, so the first one names all such PVs.
 * vgchange refuses an exported VG.
 */
static int rollbacks_record(struct metadata_view *view, struct cm_errmsg *err)
{
	return is_exported(view) ? rollbacks_tag_directly(view, err) :
				   rollbacks_tag_by_lvm(view, err);
}

int commit_check_begin(struct metadata_view *view, unsigned int flags, struct cm_errmsg *err)
{
	uint64_t highest_seqno = 0;
	int r = verdict(view, flags, &highest_seqno, err);
	bool has_rollback, is_behind = !r && highest_seqno > view->newest->seqno;

	checkpoint_peers_ask(view);
	has_rollback = metadata_view_rolled_back(view, true);
	/* A PV that refuses this write must not bar the commits to the others. */
	if (!r && view->has_former_name && !former_names_replace(view, err) && !is_behind) {
		highest_seqno = view->newest->seqno;
		is_behind = true;
	}
	if (!r && has_rollback)
		r = rollbacks_record(view, err);
	if (!r && is_behind && view->newest)
		r = commit_check_supersede(view, view->newest, highest_seqno, err);
	if (!r && view->has_damaged && view->newest)
		damaged_copies_replace(view);
	return r ? r : has_rollback || is_behind;
}

/*
 * A commit can reach a PV that has just returned, and miss the @source of its text. The two PVs
 * then share no commit, which looks like a fork. If the content is still that of @before, nothing
 * is lost, so that content is returned as the base. Otherwise the result is 0.
 */
static uint64_t base_left_behind(const struct metadata_view *view,
				 const struct metadata_copy *source, struct metadata_witness before)
{
	struct metadata_witness after = metadata_view_version(view);

	if (!source || view->fork || (source->text && source->stamp == view->newest->stamp))
		return 0;
	return after.seqno > before.seqno && after.content == before.content ? before.content : 0;
}

void commit_check_end(struct metadata_view *view)
{
	bool lacked_pv = view->lacks_pv;
	const struct metadata_copy *source = !lacked_pv && view->has_older ? view->newest : NULL;
	struct metadata_witness before = { .seqno = 0 };

	if (source)
		before = metadata_view_version(view);
	if (!metadata_view_refresh(view))
		return;
	work_flush_view(view);
	if (view->newest && (lacked_pv || view->lacks_pv || view->has_older))
		metadata_peers_announce(view, base_left_behind(view, source, before));
}

/* ---- for a command of cmlvm ---- */

static struct metadata_view command_view;

/* @words: the command's options that select devices, each followed by a form feed. */
static int view_scan(struct metadata_view *view, const char *vg, char *words,
		     struct vg_devices *devices, struct cm_errmsg *err)
{
	static char *option[LVM_CMD_OPTIONS_MAX + 1];

	for (size_t i = 0; words && *words && i < LVM_CMD_OPTIONS_MAX; i++)
		option[i] = strsep(&words, "\f");
	*devices = (struct vg_devices){ .options = option, .is_command = true };
	return metadata_view_scan_with(view, vg, devices, err);
}

int commit_check_scan(const struct work *w, struct metadata_view *view, struct cm_errmsg *err)
{
	struct vg_devices devices;
	int r = view_scan(view, w->vg, (char *)w->words, &devices, err);

	if (!vg_lockspace_instance(w->vg) &&
	    (!view->newest || !metadata_is_shared(view->newest->text))) {
		metadata_view_close(view);
		return 0;
	}
	if (r || !devices.is_corrected)
		return r;
	/* The command would commit to that device. */
	cm_err_set(err, "%s: hide it from LVM, or use another node. If the PV has moved there, "
		   "run cmirrorctl accept-pv", devices.refused);
	return -ENOTUNIQ;
}

static int try_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = commit_check_scan(w, &command_view, err);

	return r || !command_view.lvm_text ? r : verdict(&command_view, 0, &(uint64_t){ 0 }, err);
}

const struct work_ops work_commit_check_ops = {
	.verb = "commit-verdict", .prepare = try_prepare, .is_recovery = true,
};

/* The cache reads every PV, even one that the command's options hide because it hangs. */
static int rollback_prepare(struct work *w, struct cm_errmsg *err)
{
	char *uniform = w->words && *w->words ? NULL : metadata_cache_get(w->vg, NULL);
	bool is_settled = uniform && !rollback_text_is_tagged(uniform);
	struct vg_devices devices;
	int r;

	free(uniform);
	if (is_settled || !vg_lockspace_instance(w->vg) ||
	    view_scan(&command_view, w->vg, (char *)w->words, &devices, err))
		return 0;
	checkpoint_peers_ask(&command_view);
	if (!metadata_view_rolled_back(&command_view, true) &&
	    !rollback_text_is_tagged(command_view.lvm_text))
		return 0;
	if (is_exported(&command_view))	/* vgimport adds the tag, and the marks follow */
		return 0;
	r = marks_update(w->vg, WORK_TEXT_WAIT_S, err);
	if (r)
		cm_err_wrap(err, "A PV was restored to an earlier state");
	return r;
}

const struct work_ops work_rollback_ops = { .verb = "rollback", .prepare = rollback_prepare };

/*
 * For a command that overrides the VG lock. The marks need the lockspace, but the tag keeps the
 * evidence until then. LVM refuses such a command while a PV is missing.
 */
static int unlocked_rollback_prepare(struct work *w, struct cm_errmsg *err)
{
	struct vg_devices devices;
	int r;

	if (vg_lockspace_instance(w->vg))
		return rollback_prepare(w, err);
	if (view_scan(&command_view, w->vg, (char *)w->words, &devices, err) ||
	    command_view.lacks_pv)
		return 0;
	checkpoint_peers_ask(&command_view);
	if (!metadata_view_rolled_back(&command_view, true))
		return 0;
	r = rollbacks_record(&command_view, err);
	if (r) {
		cm_err_wrap(err, "A PV was restored to an earlier state");
		return r;
	}
	cm_err_set(err, "A PV of %s was restored to an earlier state. Its mirrors can return old "
		   "data until the VG is shared and started again", w->vg);
	return -ESTALE;
}

const struct work_ops work_unlocked_rollback_ops = {
	.verb = "unlocked-rollback", .prepare = unlocked_rollback_prepare,
};

/* Would plain LVM map an LV onto a refused device? Its name is the first of w->words. */
static int lv_devices_prepare(struct work *w, struct cm_errmsg *err)
{
	char *words = (char *)w->words, *lv = strsep(&words, "\f");
	struct vg_devices devices;
	struct mir *mir = NULL;
	int r = view_scan(&command_view, w->vg, words, &devices, err);

	if (r || !devices.is_corrected)
		return r == -ENOTUNIQ ? r : 0;
	if (!lv || mir_any_from_text(command_view.lvm_text, w->vg, lv, &mir, err) ||
	    !mir->is_plain || mir->snapshot_count)
		r = -ENOTUNIQ;
	/* Beside a visible original, LVM itself refuses to activate an LV on that PV. */
	if (r || !mir_sub_is_complete(&mir->self)) {
		cm_err_set(err, "%s: hide it from LVM, or use another node", devices.refused);
		r = -ENOTUNIQ;
	}
	mir_free(mir);
	return r;
}

const struct work_ops work_lv_devices_ops = { .verb = "lv-devices", .prepare = lv_devices_prepare };
