/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * marks_pending.c - decides when the marks of a VG are updated. Each pending VG has a file, which
 * survives a restart of clvmd. An update runs in a process of its own, because liblvm2cmd leaks and
 * can hang.
 */
#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/hash.h"
#include "daemons/clvmd/marks.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/lvm/lvm_cmd.h"

#define PENDING_DIR		CM_RUN_DIR "/marks"
#define POLL_MS			1000
#define TURN_MS			2000U	/* for each node before this one */
#define RETRY_MS		10000U
#define RECHECK_MS		30000U	/* PVs return, and LVs are removed, without an event */
#define COMMAND_S		600	/* from its check to its commit */
#define UPDATE_TIMEOUT_S	300
#define DEACTIVATION_TIMEOUT_S	20

/* The contents of the file. An empty one reads as zeros. */
struct pending {
	uint64_t seen, updated;		/* hashes of the leg states */
	uint64_t due_ms;
	uint64_t logged;		/* hash of the last complaint */
};

static uint32_t stale_legs(const struct cml_legs_status *status)
{
	uint32_t stale = 0;

	for_each_leg(nr, status->states.gen ? leg_set_all(&status->set) : 0) {
		enum leg_condition condition = leg_condition(&status->states, nr);

		if (condition != LEG_CURRENT && condition != LEG_SYNCING)
			stale |= leg_bit(nr);
	}
	return stale & ~leg_set_temporary(&status->set);	/* plain LVM does not see it */
}

struct running_search {
	const char *vg;
	struct running_mirrors *running;
};

static void running_add(void *ctx, const struct record *record)
{
	const struct running_search *search = ctx;
	struct stale_mirror *mirror;
	struct legs_report report;
	struct cm_errmsg ignored;

	if (record->phase != RECORD_ACTIVE || strcmp(record->vg, search->vg) ||
	    search->running->count == CMQ_LOGS_MAX ||
	    legs_ctl_status(CMIRRORD_SOCKET, record->log_uuid, &report, &ignored))
		return;
	if (report.status.set.count && !(report.status.states.gen && report.status.is_committed))
		return;
	mirror = &search->running->mirror[search->running->count++];
	memset(mirror, 0, sizeof(*mirror));	/* the padding is hashed */
	record_lv_uuid(record->dm_uuid, mirror->lv_uuid);
	mirror->set = report.status.set;
	mirror->stale = stale_legs(&report.status);
	mirror->down = mirror->stale & ~report.status.states.live;
}

void marks_running_read(const char *vg, struct running_mirrors *running)
{
	running->count = 0;
	record_each(running_add, &(struct running_search){ vg, running });
}

static uint64_t states_hash(const char *vg, bool *has_stale)
{
	static struct running_mirrors running;
	uint64_t hash = 1;

	marks_running_read(vg, &running);
	*has_stale = false;
	for (uint32_t i = 0; i < running.count; i++) {
		hash += cm_hash64(0, &running.mirror[i], sizeof(running.mirror[i]));
		*has_stale |= running.mirror[i].stale != 0;
	}
	return hash;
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
	if (strstr(text, "\"MISSING\""))
		pending_add(vg);
	else if (time(NULL) - note.st_mtime > COMMAND_S)
		(void)unlink(flags_note_path(vg_uuid));
}

static void complain(struct pending *state, const char *vg, bool has_failed, const char *text)
{
	uint64_t hash = cm_hash64(0, text, strlen(text));

	if (hash != state->logged)
		work_say("log %s: %s%s", vg, has_failed ?
			 "cannot update the record of stale legs in the metadata yet: " : "", text);
	state->logged = hash;
	if (has_failed) {
		state->updated = 0;
		state->due_ms = cm_clock_ms() + RETRY_MS;
	}
}

/* Returns whether no mark is left. */
static bool update_run(const char *vg, int timeout_s, struct pending *state)
{
	char arg[NAME_MAX + 4], *out = NULL;
	const char *const argv[] = { "clvmd", "--worker", "marks", arg, NULL };
	struct cm_errmsg err;
	bool is_clean = false;

	(void)snprintf(arg, sizeof(arg), "vg=%s", vg);
	state->updated = state->seen;
	state->due_ms = cm_clock_ms() + RECHECK_MS;
	if (lvm_cmd_run_at("/proc/self/exe", (char *const *)argv, timeout_s, &out, &err))
		complain(state, vg, true, err.text);
	for (char *rest = out; rest;) {
		const char *line = strsep(&rest, "\n");

		if (!strncmp(line, "log ", 4))
			work_say("%s", line);
		else if (!strncmp(line, MARKS_LINE_RETRY, strlen(MARKS_LINE_RETRY)))
			complain(state, vg, true, line + strlen(MARKS_LINE_RETRY));
		else if (!strncmp(line, MARKS_LINE_OBSTACLE, strlen(MARKS_LINE_OBSTACLE)))
			complain(state, vg, false, line + strlen(MARKS_LINE_OBSTACLE));
		is_clean |= !strcmp(line, MARKS_LINE_CLEAN);
	}
	free(out);
	return is_clean;
}

/* The nodes take turns, so that all but the first usually find nothing to do. */
static uint32_t turn_ms(void)
{
	struct cm_errmsg ignored;
	struct cmq_status status;
	uint32_t before = 0;

	if (!cmq_status(NULL, &status, &ignored))
		for (uint32_t i = 0; i < status.member_count; i++)
			before += status.member[i] < status.nodeid;
	return before * TURN_MS;
}

static void pending_check(const char *vg, bool is_deactivating)
{
	int timeout_s = is_deactivating ? DEACTIVATION_TIMEOUT_S : UPDATE_TIMEOUT_S;
	int fd = open(pending_path(vg), O_RDWR | O_CLOEXEC);
	struct pending state;
	bool has_stale, is_due;
	uint64_t hash;

	if (fd < 0)
		return;
	if (read(fd, &state, sizeof(state)) != sizeof(state))
		memset(&state, 0, sizeof(state));
	hash = states_hash(vg, &has_stale);
	if (hash != state.seen) {
		uint64_t at_ms = cm_clock_ms() + turn_ms();

		if (!state.due_ms || at_ms < state.due_ms)
			state.due_ms = at_ms;
		state.seen = hash;
	}
	is_due = is_deactivating ? hash != state.updated : cm_clock_ms() >= state.due_ms;
	if (is_due && update_run(vg, timeout_s, &state) && !has_stale)
		(void)unlink(pending_path(vg));
	else if (pwrite(fd, &state, sizeof(state), 0) < 0)
		(void)poll(NULL, 0, is_deactivating ? 0 : RETRY_MS);	/* /run is full */
	(void)close(fd);
}

void marks_before_deactivation(const struct record *record)
{
	struct legs_report report;
	struct cm_errmsg ignored;

	if (!legs_ctl_status(CMIRRORD_SOCKET, record->log_uuid, &report, &ignored) &&
	    stale_legs(&report.status))
		pending_add(record->vg);
	pending_check(record->vg, true);
}

static void pending_add_by_log(void *log_uuid, const struct record *record)
{
	if (!strcmp(record->log_uuid, log_uuid))
		pending_add(record->vg);
}

static void on_change(void *has_stale, const char *uuid, const struct legs_report *report)
{
	if (!stale_legs(&report->status))
		return;
	*(bool *)has_stale = true;
	record_each(pending_add_by_log, (void *)uuid);
}

/* Runs until clvmd closes its standard input. */
static int marks_watch(struct work *w, struct cm_errmsg *err)
{
	struct pollfd input = { .fd = STDIN_FILENO, .events = POLLIN };
	struct legs_cursor cursor = { 0, 0 };

	(void)w;
	while (poll(&input, 1, POLL_MS) <= 0) {
		bool has_stale = false;
		DIR *dir;

		/* A new cursor reports a degraded mirror again, which may still be starting. */
		if (legs_ctl_watch(CMIRRORD_SOCKET, &cursor, 0, on_change, &has_stale, err) ||
		    has_stale)
			cursor = (struct legs_cursor){ 0, 0 };
		dir = opendir(PENDING_DIR);
		if (!dir)
			continue;
		for (const struct dirent *entry; (entry = readdir(dir));)
			if (entry->d_type != DT_DIR)
				pending_check(entry->d_name, false);
		(void)closedir(dir);
	}
	return 0;
}

const struct work_ops work_marks_watch_ops = { .verb = "marks-watch", .prepare = marks_watch };
