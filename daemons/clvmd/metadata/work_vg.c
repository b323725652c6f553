/* SPDX-License-Identifier: GPL-2.0-only */
/* work_vg.c - the VG's lock in a worker's hands, and stock commands that change metadata only. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/metadata/freed_stores.h"
#include "daemons/clvmd/metadata/vg_commit.h"
#include "daemons/clvmd/metadata/work_flush.h"
#include "daemons/clvmd/metadata/work_lvm_checks.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/lvm/hung_devices.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_here.h"
#include "lib/lvm/lvm_settings.h"
#include "lib/lvm/lvm_version.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/transaction.h"

#define VG_WAIT_S	30u	/* for another command that has the VG */
#define CHANGE_WAIT_S	80u	/* for the changes of all nodes; less than HOST_TIMEOUT_S */
#define WORDS_MAX	64

static struct {
	const struct work *work;
	unsigned int commit_flags;
	bool is_checked;
	struct metadata_view view;	/* that has passed the check */
} held;

int work_vg_hold(const struct work *w, const char *lock_args, unsigned int commit_flags,
		 struct cm_errmsg *err)
{
	held.work = w;
	held.commit_flags = commit_flags;
	return transaction_begin(w->vg, lock_args, VG_WAIT_S, err);
}

int work_vg_lock(struct work *w, struct cm_errmsg *err)
{
	int r;

	held.work = w;
	if (!strcmp(w->mir->lock_type, "none"))
		return 0;
	held.commit_flags = 0;
	r = transaction_begin(w->vg, w->mir->vg_lock_args, CHANGE_WAIT_S, err);
	/* What was read without the lock may be old. */
	if (!r)
		r = work_read_any(w, true, err);
	if (r)
		return r;
	work_disks_only(w, false);
	return work_check_reservation(w, err);
}

static enum extent_use extent_use_of(const struct lv_change *change)
{
	if (!lv_change_allocates(change))
		return EXTENTS_UNUSED;
	return change->op != CHANGE_RESIZE && lv_change_frees(change) ? EXTENTS_REALLOCATE :
									EXTENTS_ALLOCATE;
}

/* Before the first command that could write, which in an online change precedes the suspend. */
static int commit_permit(const char *words, struct cm_errmsg *err)
{
	const struct work *w = held.work;
	bool only_reads = !strncmp(words, "vgck\t", 5) && words[5] != '-';
	enum extent_use use;
	int r;

	if (!transaction_is_open() || held.is_checked || only_reads)
		return 0;
	if (w->is_test)
		return commit_check_try(w->vg, w->pvs, held.commit_flags, err);
	use = extent_use_of(&w->change);
	if (use)
		hung_devices_pin(getpid());
	r = metadata_view_open(&held.view, w->vg, w->pvs, err);
	/* LVM may place a log unasked. Marks use no extents, and writes may be waiting for them. */
	if (!r && !use && held.view.newest && !(held.commit_flags & COMMIT_ANY_NODE))
		r = freed_stores_check(held.view.newest->text, err);
	if (!r)
		r = vg_commit_begin(&held.view, w->pvs, use, held.commit_flags, err);
	/* An online change tells by the sequence number whether it has committed. */
	if (r > 0 && !(held.commit_flags & COMMIT_ANY_NODE)) {
		cm_err_set(err, "the metadata of %s had to be renumbered: try again", w->vg);
		return -EAGAIN;
	}
	held.is_checked = r >= 0;
	return r < 0 ? r : 0;
}

int work_vg_check(struct cm_errmsg *err)
{
	return commit_permit("", err);
}

void work_vg_recheck(void)
{
	if (held.is_checked)
		commit_check_end(&held.view);
	held.is_checked = false;
	metadata_view_close(&held.view);
}

void work_vg_unlock(void)
{
	work_vg_recheck();
	transaction_end();
}

bool work_vg_may_reduce(const char *words)
{
	return !strncmp(words, "lvreduce\t", 9) || !strncmp(words, "lvresize\t", 9);
}

/* These options are handled by work_disks_only() and work_check_file_system(). */
static bool is_handled(const struct work_command *command, const char *word)
{
	return !strncmp(word, "--devices", 9) || !strcmp(word, "--fs=ignore") ||
	       (!command->checks_fs && !strcmp(word, "--fs=checksize"));
}

/* @copy is cut into its words. */
static int words_run(const struct work_command *command, char *copy, struct cm_errmsg *err)
{
	const char *word[WORDS_MAX + 5];
	char config[2048], *merged;
	size_t n = 0;
	int len;

	/* Writers may wait for this command, and a discard can take minutes: see discards.h. */
	(void)snprintf(config, sizeof(config), "devices/issue_discards=0 global/activation=%d",
		       command->trial && command->checks_fs);
	merged = lvm_settings_merge(command->config, config);
	len = snprintf(config, sizeof(config), "--config=%s", merged);
	free(merged);
	if (len >= (int)sizeof(config)) {
		cm_err_set(err, "--config is too long");
		return -E2BIG;
	}
	while (copy && n < WORDS_MAX) {	/* an empty word is for lvm to refuse */
		word[n] = strsep(&copy, "\t");
		n += !is_handled(command, word[n]);
	}
	if (copy) {
		cm_err_set(err, "more than %d words", WORDS_MAX);
		return -E2BIG;
	}
	/* Without device-mapper, lvm takes the LV for inactive and would refuse to reduce it. */
	if (work_vg_may_reduce(command->words) && !command->checks_fs && lvm_has(LVM_FS_CHECK))
		word[n++] = "--fs=ignore";
	word[n++] = "--yes";
	word[n++] = config;
	if (command->trial)
		word[n++] = "--test";
	/* LVM can check the file system only on the real LV. */
	if (held.work)
		transaction_select(held.work->vg, command->checks_fs ? NULL : held.work->pvs);
	return lvm_here_run(transaction_exec, word, n, command->line, NULL, command->trial, err);
}

/*
 * At once, because the caller may write to the new layout before it unlocks. Marks change no layout
 * and can hide a PV that hangs, so they are left to work_vg_recheck().
 */
static void commit_flush(void)
{
	if (!transaction_is_open() && held.work)
		work_flush_pvs(held.work);
	else if (held.is_checked && !(held.commit_flags & COMMIT_ANY_NODE))
		commit_check_end(&held.view);
}

int work_vg_run(const struct work_command *command, struct cm_errmsg *err)
{
	char *copy = strdup(command->words);
	int r = copy ? commit_permit(command->words, err) : -ENOMEM;

	if (!r) {
		r = words_run(command, copy, err);
		if (!command->trial)	/* one that fails may have committed */
			commit_flush();
	}
	free(copy);
	return r;
}

int work_vg_read_as_command(const struct work *w, char **text, struct cm_errmsg *err)
{
	char *option[LVM_CMD_OPTIONS_MAX + 1] = { NULL }, *rest = (char *)w->words;
	/* The command may have left out a device because it hangs. */
	bool selects = rest && (strstr(rest, "--devices") || strstr(rest, "filter"));

	*text = selects ? NULL : metadata_cache_get(w->vg, NULL);
	if (*text)
		return 0;
	for (size_t i = 0; i < LVM_CMD_OPTIONS_MAX && rest && *rest; i++)
		option[i] = strsep(&rest, "\f");
	return record_dir_create(err) ?:
	       lvm_cmd_vg_scan(RECORD_DIR, w->vg, option, WORK_TEXT_WAIT_S, text, NULL, err);
}
