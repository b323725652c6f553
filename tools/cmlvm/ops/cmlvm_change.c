/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_change.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "lib/lvm/lvm_settings.h"
#include "lib/metadata/discards.h"
#include "lib/mirror/leg_view.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/lv_ops.h"
#include "tools/common/cmlvm_worker.h"

/* clvmd says these itself, or runs the command where nobody looks. */
#define DECIDED_THERE "config yes test verbose debug quiet background interval reportformat " \
		      "nolocking lockopt "
#define NOTICE_STEP_MS 250

bool change_find_name(const struct opts *opts, const char *name, struct vg_lv *lv)
{
	struct lv_path path;
	ARGS_AUTO word = {};
	VG_LVS_AUTO lvs = {};

	/* "lv" alone is one of the default VG; lvs would take it for a VG. */
	if (resolve_lv(name, NULL, &path))
		args_addf(&word, "%s/%s", path.vg, path.lv);
	else
		args_add(&word, name);
	if (!strchr(word.word[0], '/') || resolve_vg(word.word[0], path.vg) ||
	    vg_lvs_find_named(opts, (const char *const *)word.word, 1, &lvs) || lvs.count != 1)
		return false;
	*lv = lvs.lv[0];
	return true;
}

bool change_find_in(const struct opts *opts, const char *vg, const char *name, struct vg_lv *lv)
{
	char path[2 * VG_NAME_MAX];

	(void)snprintf(path, sizeof(path), "%s/%s", vg, name);
	return change_find_name(opts, path, lv);
}

int change_find_top(const struct vg_lv *lv, const struct opts *opts, struct vg_lv *top)
{
	*top = *lv;
	if (!vg_lv_has_parent(lv) || change_find_in(opts, lv->vg, vg_lv_top(lv), top))
		return STOCK_OK;
	stock_messages_print(STOCK_SHOW_ERRORS);
	return STOCK_FAILED;
}

bool change_is_live(const struct vg_lv *lv)
{
	return vg_lv_is_ours(lv) &&
	       (vg_lv_mode_here(lv) == VG_LV_CLUSTERED || clvmd_is_active(lv->vg, vg_lv_top(lv)));
}

static void words_build(const char *command, const struct opts *opts,
			const struct change_edit *edit, struct args *words)
{
	ARGS_AUTO without = {};

	args_addf(&without, DECIDED_THERE "%s", edit->without ? edit->without : "");
	args_add(words, command);
	opts_emit_without(opts, without.word[0], words);
	if (edit->word)
		args_add(words, edit->word);
}

void change_finish(const char *vg)
{
	struct cm_errmsg err;

	if (worker_client_run("finish", vg, NULL, &err))
		fprintf(stderr, "  WARNING: Freed extents are not released or discarded yet: %s.\n",
			err.text);
}

static void discards_finish(const char *vg, const struct opts *opts)
{
	const struct vg_model *model = settings_bool("devices/issue_discards", false) ?
				       metadata_model(vg, opts) : NULL;

	if (model && discards_are_due(model))
		change_finish(vg);
}

/* Does the mirror still count on a leg that this node cannot reach? */
static bool has_unnoticed_failure(const struct mir *mir)
{
	struct leg_view view;

	leg_view_read(mir, &view);
	if (!view.states.gen)
		return false;
	return view.unconfirmed ||
	       (leg_subs(mir, legs_written(&view.states)) & leg_subs_unusable(mir, &view));
}

/*
 * clvmd refuses most changes until such a leg is recorded as failed, which takes some seconds on an
 * idle mirror. It cannot wait itself: the locks of the change would hold up that record.
 */
static void failures_await(const struct lv_change *change, size_t count, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(change->vg, opts);
	uint64_t end_ms = cm_clock_ms() + LEG_NOTICE_MS;

	for (size_t i = 0; model && model->is_partial && i < count; i++) {
		MIR_AUTO *mir = vg_model_mir(model, change[i].lv);

		while (mir && has_unnoticed_failure(mir) && cm_clock_ms() < end_ms)
			(void)poll(NULL, 0, NOTICE_STEP_MS);
	}
}

static int changes_send(struct lv_change *change, size_t count, const struct opts *opts,
			const struct change_listener *listener)
{
	bool is_edit = !change->words && !change->is_empty;
	bool is_test = change->is_test || opts_has(opts, "test");
	const char *settings = change->config ?: opts_value(opts, "config");
	char *merged = NULL;
	int r;

	if (is_edit && opts_has(opts, "autobackup")) /* clvmd archives, under the VG lock */
		settings = merged = lvm_settings_merge(settings, opts_is(opts, "autobackup", "y") ?
						       "backup/archive=1" : "backup/archive=0");
	for (size_t i = 0; i < count; i++) {
		change[i].is_test = is_test;
		change[i].config = settings;
	}
	failures_await(change, count, opts);
	r = clvmd_change(change, count, listener);
	if (!is_test)
		discards_finish(change->vg, opts);
	if (!r && !is_test && is_edit)
		metadata_back_up(change->vg, opts);
	free(merged);
	return r;
}

int change_send(const struct vg_lv *lv, const struct opts *opts, struct lv_change change,
		const struct change_listener *listener)
{
	if (join_begin(lv, opts) != STOCK_OK)
		return -ENODEV;
	change.vg = lv->vg;
	change.lv = lv->lv;
	if (lv_ops_of(lv)->address)
		lv_ops_of(lv)->address(lv, &change);
	return changes_send(&change, 1, opts, listener);
}

int change_send_set(struct lv_change *changes, size_t count, const struct opts *opts)
{
	return changes_send(changes, count, opts, NULL);
}

int change_run(const char *command, const struct opts *opts, const struct change_edit *edit,
	       const struct vg_lv *lv, struct lv_change how)
{
	static const struct change_edit as_typed;
	ARGS_AUTO words = {};
	char *merged = NULL;
	int rc;

	words_build(command, opts, edit ? edit : &as_typed, &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	for (size_t i = 1; i < opts->positional_count; i++) {
		if (!strcmp(command, "lvrename"))
			args_add(&words, opts->positional[i]);
		else
			resolve_pv_forward(opts->positional[i], &words);
	}
	how.words = args_tabbed(&words);
	if (edit && edit->config)
		how.config = merged = lvm_settings_merge(opts_value(opts, "config"), edit->config);
	rc = change_send(lv, opts, how, edit ? &edit->listener : NULL);
	free(merged);
	return !rc ? STOCK_OK : rc == -EINVAL ? STOCK_INVALID : STOCK_FAILED;
}

bool change_is_refused(const struct vg_lv *lv, const struct opts *opts)
{
	/* These locks are this node's anyway. */
	if (!opts_has_any(opts, "nolocking lockopt") || clvmd_is_exclusive(lv->vg, vg_lv_top(lv)))
		return precheck_dm_is_refused(lv, opts) ||
		       precheck_devices_are_refused(lv, opts, DEVICES_OF_VG);
	fprintf(stderr,
		"  --nolocking, --lockopt: %s/%s is active on several nodes and is changed under "
		"the locks of lvmlockd only; leave the option out.\n",
		lv->vg, lv->lv);
	return true;
}

bool change_runs(const struct lv_change *change, const char *commands)
{
	return change->words &&
	       words_hold(commands, strndupa(change->words, strcspn(change->words, "\t")));
}
