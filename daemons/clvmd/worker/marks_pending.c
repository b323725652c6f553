/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * marks_pending.c - each pending VG has a file, which survives a restart of clvmd and holds
 * the leg states at its last update. An update runs in a process of its own, because liblvm2cmd
 * leaks and can hang.
 */
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "daemons/clvmd/worker/marks.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/metadata_search.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/vg_policy.h"

#define PENDING_DIR		CM_RUN_DIR "/marks"
#define COMMAND_S		600	/* from its check to its commit */
#define DEACTIVATION_TIMEOUT_S	(20 + CHECKPOINT_ASK_S)

struct running_search {
	const char *vg;
	struct running_mirrors *running;
};

static bool states_take(const struct record *record, const struct cml_legs_status *status,
			struct stale_mirror *mirror)
{
	memset(mirror, 0, sizeof(*mirror));	/* the padding is compared too */
	record_lv_uuid(record->dm_uuid, mirror->lv_uuid);
	stale_mirror_fill(mirror, status);
	return status->states.gen && (status->is_committed || status->marks_ask);
}

static void running_add(void *ctx, const struct record *record)
{
	const struct running_search *search = ctx;
	struct running_mirrors *running = search->running;
	struct legs_report report;
	struct cm_errmsg ignored;

	/* A core log also asks while it starts, and then has the UUID of its LV. */
	if (record->phase != RECORD_DOWN && !strcmp(record->vg, search->vg) &&
	    running->count < CMQ_LOGS_MAX &&
	    !legs_ctl_status(CMIRRORD_SOCKET, record->phase == RECORD_ACTIVE ? record->log_uuid :
			     record->dm_uuid, &report, &ignored) &&
	    states_take(record, &report.status, &running->mirror[running->count]))
		running->count++;
}

void marks_running_read(const char *vg, struct running_mirrors *running)
{
	running->count = 0;
	record_each(running_add, &(struct running_search){ vg, running });
}

static const char *pending_path(const char *vg)
{
	static char path[sizeof(PENDING_DIR) + NAME_MAX + 1];

	(void)snprintf(path, sizeof(path), PENDING_DIR "/%s", vg);
	return path;
}

static void pending_add(const char *vg)
{
	(void)mkdir(PENDING_DIR, 0700);
	(void)mknod(pending_path(vg), S_IFREG | 0600, 0);
}

void marks_notice(const char *vg, const char *text)
{
	if (stale_text_has_marks(text))
		pending_add(vg);
}

void marks_notice_inactive(const struct mir *mir)
{
	if (leg_view_unvouched(mir))
		pending_add(mir->vg_name);
}

void marks_notice_bad_copy(const char *vg)
{
	pending_add(vg);
}

static const char *rollback_note_path(const char *vg)
{
	static char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), RECORD_DIR "/%s.rollback", vg);
	return path;
}

void marks_notice_rollback(const char *vg)
{
	(void)mknod(rollback_note_path(vg), S_IFREG | 0600, 0);
	pending_add(vg);
}

bool marks_suspect_rollback(const char *vg)
{
	return !access(rollback_note_path(vg), F_OK);
}

void marks_notice_change(const struct mir *mir)
{
	struct legs_report report;
	struct cm_errmsg ignored;

	if (vg_policy_of(mir_vg_tags(mir)).mirrors &&
	    (legs_ctl_status(CMIRRORD_SOCKET, mir->log_uuid, &report, &ignored) ||
	     (leg_set_real(&report.status.set) & ~report.status.states.current)))
		pending_add(mir->vg_name);
}

static const char *flags_note_path(const char *vg_uuid)
{
	static char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), CM_STATE_DIR "/flagged-%s", vg_uuid);
	return path;
}

void marks_expect_flags(const char *vg_uuid)
{
	if (mknod(flags_note_path(vg_uuid), S_IFREG | 0600, 0))
		(void)utimensat(AT_FDCWD, flags_note_path(vg_uuid), NULL, 0);
}

bool marks_own_flags(const char *vg_uuid)
{
	return !access(flags_note_path(vg_uuid), F_OK);
}

void marks_notice_commit(const char *vg, const char *vg_uuid, const char *text)
{
	struct stat note;

	marks_notice(vg, text);
	if (stat(flags_note_path(vg_uuid), &note))
		return;
	if (metadata_has_missing_pv(text))
		pending_add(vg);
	else if (llabs(time(NULL) - note.st_mtime) > COMMAND_S)
		(void)unlink(flags_note_path(vg_uuid));
}

void marks_each_pending(void (*fn)(void *ctx, const char *vg), void *ctx)
{
	DIR_EACH(vg, PENDING_DIR)
		fn(ctx, vg);
}

static int update_run(const char *vg, const char *option, int timeout_s, bool *is_clean,
		      struct cm_errmsg *problem)
{
	char arg[NAME_MAX + 4], *out = NULL;
	const char *const argv[] = { "clvmd", "--worker", "marks", arg, option, NULL };
	struct cm_errmsg err;
	int r;

	(void)snprintf(arg, sizeof(arg), "vg=%s", vg);
	r = lvm_cmd_run_at("/proc/self/exe", (char *const *)argv, timeout_s, &out, &err);
	for (char *rest = out; rest;) {
		const char *line = strsep(&rest, "\n");

		if (!strncmp(line, "log ", 4)) {
			work_say("%s", line);
		} else if (!strncmp(line, MARKS_LINE_RETRY, strlen(MARKS_LINE_RETRY))) {
			cm_err_set(&err, "%s", line + strlen(MARKS_LINE_RETRY));
			r = -EAGAIN;
		} else if (!strncmp(line, MARKS_LINE_OBSTACLE, strlen(MARKS_LINE_OBSTACLE))) {
			cm_err_set(problem, "%s: %s", vg, line + strlen(MARKS_LINE_OBSTACLE));
		}
		*is_clean |= !strcmp(line, MARKS_LINE_CLEAN);
	}
	free(out);
	if (r)
		cm_err_set(problem, "%s: cannot update the record of stale legs in the metadata "
			   "yet: %s", vg, err.text);
	return r;
}

int marks_add_absent(const char *vg, struct cm_errmsg *problem)
{
	bool is_clean = false;

	return update_run(vg, "force=absent", COMMAND_S, &is_clean, problem);
}

int marks_update_here(const char *vg, struct cm_errmsg *problem)
{
	bool is_clean = false;

	pending_add(vg);
	return update_run(vg, "alone=1", COMMAND_S, &is_clean, problem);
}

int marks_update(const char *vg, int timeout_s, struct cm_errmsg *problem)
{
	bool has_stale = false, is_clean = false, reads_logs = marks_suspect_rollback(vg);
	static struct running_mirrors running;
	int r, fd;

	marks_running_read(vg, &running);
	for (uint32_t i = 0; i < running.count; i++)
		has_stale |= running.mirror[i].stale || running.mirror[i].added;
	pending_add(vg);
	fd = open(pending_path(vg), O_WRONLY | O_TRUNC | O_CLOEXEC);
	r = update_run(vg, NULL, timeout_s, &is_clean, problem);
	if (!r && reads_logs)
		(void)unlink(rollback_note_path(vg));
	if (is_clean && !has_stale && !marks_suspect_rollback(vg))
		(void)unlink(pending_path(vg));
	else if (!r)
		(void)!write(fd, running.mirror, running.count * sizeof(*running.mirror));
	(void)close(fd);
	return r;
}

/* Only this mirror counts, or each deactivation would call for an update before the next. */
static bool is_outdated(const char *vg, const struct stale_mirror *mirror)
{
	FILE *file = fopen(pending_path(vg), "re");
	char updated[sizeof(*mirror)];
	bool is_found = false;

	if (!file)
		return false;
	while (!is_found && fread(updated, sizeof(updated), 1, file) == 1)
		is_found = !memcmp(updated, (const char *)mirror, sizeof(updated));
	(void)fclose(file);
	return !is_found;
}

static void mirror_marks_update(const struct record *record)
{
	struct cm_errmsg ignored, problem = { .text = "" };
	struct legs_report report;
	struct stale_mirror mirror;

	if (legs_ctl_status(CMIRRORD_SOCKET, record->log_uuid, &report, &ignored))
		return;
	(void)states_take(record, &report.status, &mirror);
	if (mirror.stale || mirror.added)
		pending_add(record->vg);
	if (is_outdated(record->vg, &mirror) &&
	    marks_update(record->vg, DEACTIVATION_TIMEOUT_S, &problem))
		work_say("log %s", problem.text);
}

static void store_marks_update(void *origin, const struct record *record)
{
	if (!strcmp(record->origin, origin))
		mirror_marks_update(record);
}

void marks_before_deactivation(const struct record *record)
{
	mirror_marks_update(record);
	if (!access(record_path(record->dm_uuid, CLVMD_ORIGIN_SUFFIX).text, F_OK))
		record_each(store_marks_update, (void *)record->dm_uuid);
}
