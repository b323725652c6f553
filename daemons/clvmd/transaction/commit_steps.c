/* SPDX-License-Identifier: GPL-2.0-only */
/* commit_steps.c - see commit_steps.h. */
#include "daemons/clvmd/transaction/commit_steps.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/transaction/work_limits.h"
#include "lib/lvm/archive.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/discards.h"
#include "lib/metadata/metadata_room.h"
#include "lib/metadata/transaction.h"

#define MAKE_NEXT	"\t;\t"	/* between two commands */

static struct {
	bool has_made;		/* temporary LVs */
	bool is_edit;
	struct lvm_size size;
} commit;

static void say_line(void *ctx, const char *text)
{
	(void)ctx;
	work_say("line %s", text);
}

static int words_run(const struct work *w, bool is_test, struct cm_errmsg *err)
{
	/* What vgcfgrestore says of active volumes is not for those who know what they do. */
	bool is_quiet = (is_test && !w->is_test) || commit.is_edit;
	struct work_command command = {
		.words = w->words, .config = w->change.config, .line = is_quiet ? NULL : say_line,
		.trial = is_test ? &commit.size : NULL,
	};

	return work_vg_run(&command, err);
}

static int words_try(const struct work *w, struct cm_errmsg *err)
{
	return words_run(w, true, err);
}

/*
 * New parts are ordinary LVs for a while, and only while the VG's lock is ours. So whoever else has
 * it, and sees one, knows that it is of no use any more (work_sweep.c).
 */
static int parts_make(struct work *w, struct cm_errmsg *err)
{
	struct work_command command = { .config = w->change.config };
	char *copy, *next;
	int r = 0;

	if (!w->change.make || !*w->change.make)
		return 0;
	/* t0: the change is taken back; t1: the sweep finds nothing; t2: we get the lock. */
	if (work_order_waits()) {
		cm_err_set(err, "the change was rolled back");
		return -ECANCELED;
	}
	copy = next = strdup(w->change.make);
	if (!copy)
		return -ENOMEM;
	commit.has_made = true;
	while (!r && next) {
		command.words = next;
		next = strstr(next, MAKE_NEXT);
		if (next) {
			*next = '\0';
			next += strlen(MAKE_NEXT);
		}
		r = work_vg_run(&command, err);
	}
	free(copy);
	return r ? r : work_read_any(w, true, err);
}

/* Their names and extents may be wanted. If they stay, the change may succeed all the same. */
static int strays_remove(struct work *w, struct cm_errmsg *err)
{
	if (!w->mir->stray_count || w->is_test)
		return 0;
	if (work_sweep(w, err))
		work_say("log %s", err->text);
	return work_read_any(w, true, err);
}

/*
 * The command was run: from here on there is no way back, for the metadata may be others. What has
 * to be known or written now is tried until it succeeds; all writers wait.
 */
void commit_retry_wait(const struct work *w, const struct cm_errmsg *err)
{
	static struct cm_errmsg last;

	if (strcmp(last.text, err->text))
		work_say("log %s/%s stays suspended everywhere, trying again: %s", w->vg, w->lv,
			 err->text);
	last = *err;
	(void)poll(NULL, 0, 1000);
}

void commit_reread(struct work *w, uint64_t seqno)
{
	struct cm_errmsg why;

	while (work_read_disks(w, seqno, &why) && work_read_any(w, true, &why))
		commit_retry_wait(w, &why);
}

/* The reserve is there for repairs, and a move gives back what it takes. */
static int reserve_check(const struct work *w, struct cm_errmsg *err)
{
	char *text = NULL;
	uint64_t seqno;
	int r;

	if (!lv_change_allocates(&w->change) || w->change.is_repair || !strcmp(w->kind, "move"))
		return 0;
	r = vgtext_read(w->pvs, w->vg, w->pvs->vg_uuid, &text, &seqno, err);
	if (!r)
		r = metadata_room_check(text, w->vg, vgtext_room(w->pvs), 0, err);
	free(text);
	return r;
}

/* First and under the same lock, so that no crash and no other allocation comes in between. */
static int discards_record(struct work *w, struct cm_errmsg *err)
{
	struct work_command command = { .config = "backup/archive=0" };
	struct dm_config_tree *config;
	char *words = NULL;
	int r;

	if (w->is_test || !lv_change_frees(&w->change))
		return 0;
	r = lvm_config_read(*w->change.config ? w->change.config : NULL, &config, err);
	if (r)
		return r;
	if (dm_config_tree_find_bool(config, "devices/issue_discards", 0))
		command.words = words = discards_command(w->mir, w->pvs, false);
	dm_config_destroy(config);
	if (!words)
		return 0;
	if (work_vg_run(&command, err))
		work_say("line WARNING: The freed extents will not be discarded: %s", err->text);
	free(words);
	return work_read_any(w, true, err);
}

int commit_allocate(struct work *w, struct cm_errmsg *err)
{
	int r = strays_remove(w, err);

	if (!r)
		r = reserve_check(w, err);
	if (!r)
		r = discards_record(w, err);
	return r ? r : parts_make(w, err);
}

void commit_deallocate(struct work *w)
{
	struct cm_errmsg ignored;

	if (commit.has_made && work_sweep(w, &ignored))
		work_say(WORK_LINE_STRAYS);
}

int commit_edit_set(struct work *w, const char *text, const char *edited, struct cm_errmsg *err)
{
	const char *words = transaction_stage(w->vg, edited, err);

	if (!words)
		return -ENOMEM;
	w->words = words;
	commit.is_edit = true;
	if (w->is_test || commit.has_made)	/* then lvcreate has archived */
		return 0;
	return archive_write(text, w->vg, w->lv, w->change.config, err);
}

int commit_test(struct work *w, struct lvm_size *size, struct cm_errmsg *err)
{
	int r = work_limits_try(w, words_try, &commit.size, err);

	*size = commit.size;
	return r;
}

int commit_run(const struct work *w, struct cm_errmsg *err)
{
	return words_run(w, false, err);
}
