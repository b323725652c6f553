/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/vg_commit.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/metadata/freed_stores.h"
#include "daemons/clvmd/metadata/held_pvs.h"
#include "daemons/clvmd/metadata/work_flush.h"
#include "daemons/clvmd/metadata/work_redundancy.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "lib/metadata/discards.h"
#include "lib/metadata/metadata_flush.h"
#include "lib/metadata/metadata_search.h"

struct commit {
	const char *vg;
	enum extent_use use;
	struct metadata_view *view;	/* NULL: no commit check */
	unsigned int flags;		/* of that check */
	const struct vgtext_pvs *pvs;	/* with @view */
	const char *lvm_text;		/* without @view */
};

/* The commit check can replace the newest copy. */
static const char *text_of(const struct commit *commit)
{
	if (!commit->view)
		return commit->lvm_text;
	return commit->view->newest ? commit->view->newest->text : NULL;
}

static int steps_begin(const struct commit *commit, struct cm_errmsg *err)
{
	int r = 0;

	if (commit->use && text_of(commit))
		r = freed_stores_check(text_of(commit), err) ?:
		    (commit->view ? held_pvs_check : held_pvs_check_scanned)
			(commit->vg, text_of(commit), commit->use, err);
	if (!r && commit->view)
		r = held_pvs_check_commit(commit->view, err) ?:
		    commit_check_begin(commit->view, commit->flags, err);
	if (r >= 0 && commit->use && text_of(commit))
		free(discards_issue(text_of(commit), commit->vg, commit->pvs));
	return r;
}

int vg_commit_begin(struct metadata_view *view, const struct vgtext_pvs *pvs, enum extent_use use,
		    unsigned int flags, struct cm_errmsg *err)
{
	return steps_begin(&(struct commit){ .vg = view->vg, .use = use, .view = view,
					     .flags = flags, .pvs = pvs }, err);
}

/* ---- for another process ---- */

static struct {
	struct commit_plan plan;
	const char *options;
	struct metadata_view view;
	char *before;	/* the text that a command finds, if it can remove legs */
} command;

static void before_keep(const char *text)
{
	if (command.plan.use == EXTENTS_REALLOCATE || command.plan.use == EXTENTS_REMOVE)
		command.before = strdup(text);
}

/* Each reader of the options cuts them into words. */
static struct work *with_options(struct work *w)
{
	static char *copy;

	free(copy);
	w->words = copy = strdup(command.options);
	CM_ASSERT(copy);
	return w;
}

static int checked_begin(struct work *w, struct cm_errmsg *err)
{
	int r = commit_check_scan(with_options(w), &command.view, err);

	if (r || !command.view.lvm_text)
		return r;
	before_keep(command.view.lvm_text);
	r = vgtext_pvs_from_text(command.view.lvm_text, w->vg, &w->pvs, err) ?:
	    vg_commit_begin(&command.view, w->pvs, command.plan.use, 0, err);
	return r < 0 ? r : 0;
}

/* The usual case needs neither a scan nor the copy on each PV. */
static int unchecked_begin(struct work *w, struct cm_errmsg *err)
{
	char *text = NULL;
	int r = work_vg_read_as_command(with_options(w), &text, err);

	if (!r) {
		before_keep(text);
		r = steps_begin(&(struct commit){ .vg = w->vg, .use = command.plan.use,
						  .lvm_text = text }, err);
	}
	free(text);
	return r == -ENOENT ? 0 : r;	/* the command will not find the VG either */
}

/* Returns whether that may have been another commit. */
static bool lost_legs_record(struct work *w, const char *text)
{
	return command.before && text && metadata_is_shared(text) &&
	       work_redundancy_follow(w, command.before, text);
}

/* Returns whether a PV is missing by now. */
static bool unchecked_flush(struct work *w)
{
	struct cm_errmsg err;
	char *text = NULL;
	int r = work_vg_read_as_command(with_options(w), &text, &err);
	bool lacks_pv = r || metadata_has_missing_pv(text);

	if (!r)
		(void)lost_legs_record(w, text);
	if (!r)
		r = metadata_flush_text(text, w->vg, &err);
	if (r && r != -ENOENT)
		(void)fprintf(stderr, "  WARNING: A power cut could undo this change of %s: %s.\n",
			      w->vg, err.text);
	free(text);
	return lacks_pv;
}

/* The nodes take that version for the latest, so all PVs must have agreed before the commit. */
static void loss_announce(struct work *w)
{
	struct cm_errmsg err;

	if (commit_check_scan(with_options(w), &command.view, &err))
		(void)fprintf(stderr, "  WARNING: %s.\n", err.text);
	if (!command.view.newest)
		return;
	work_flush_view(&command.view);
	metadata_peers_announce(&command.view, 0);
}

static int command_begin(struct work *w, struct cm_errmsg *err)
{
	const char *word = w->words ?: "";

	cm_err_set(err, "malformed worker request");
	if (strspn(word, "0123") != 2 || word[2] != '\f')
		return -EINVAL;
	command.plan = (struct commit_plan){ word[0] - '0', word[1] - '0' };
	command.options = word + 3;
	if (command.plan.proof == PROOF_BY_CHECK)
		return checked_begin(w, err);
	return command.plan.use ? unchecked_begin(w, err) : 0;
}

static int command_end(struct work *w)
{
	(void)work_order_read();
	if (command.plan.proof == PROOF_BY_CHECK) {
		commit_check_end(&command.view);
		if (command.view.newest && lost_legs_record(w, command.view.newest->text))
			commit_check_end(&command.view);
		work_flush_labels(&command.view);
	} else if (unchecked_flush(w) && command.plan.proof == PROOF_BY_AGREEMENT) {
		loss_announce(w);
	}
	metadata_view_close(&command.view);
	free(command.before);
	return 0;
}

const struct work_ops work_vg_commit_ops = {
	.verb = "vg-commit", .prepare = command_begin, .run = command_end,
};
