/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/first_scan.h"

#include <fcntl.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/timed_call.h"
#include "lib/daemon/file_lock.h"
#include "lib/daemon/paths.h"
#include "lib/device/disk_watch.h"
#include "lib/lvm/hung_devices.h"

#define FILE_PREFIX	CM_STATE_DIR "/deadline-"	/* lines: the seconds, then PV UUIDs */
#define ROUND_MS	200
#define START_MS	20000
#define SKEW_MS		2000U	/* for the last round before a reader goes on */

void first_scan_remember(const char *vg_uuid, const char *vg, uint32_t deadline_s,
			 const char *text)
{
	char path[sizeof(FILE_PREFIX) + MIR_UUID_BYTES], *wanted = NULL, *stored;
	struct vgtext_pvs *pvs = NULL;
	struct cm_errmsg ignored;
	size_t len;
	FILE *out;

	(void)snprintf(path, sizeof(path), FILE_PREFIX "%s", vg_uuid);
	if (!deadline_s)
		(void)unlink(path);
	if (!deadline_s || vgtext_pvs_from_text(text, vg, &pvs, &ignored))
		return;
	stored = file_text(path);
	out = open_memstream(&wanted, &len);
	if (out) {
		(void)fprintf(out, "%u\n", deadline_s);
		for (uint32_t i = 0; i < pvs->count; i++)
			(void)fprintf(out, "%s\n", pvs->pv[i].uuid);
		if (!fclose(out) && strcmp(wanted, stored ?: "") != 0)
			(void)file_replace(CM_STATE_DIR, basename(path), FILE_DURABLE, wanted, len);
	}
	free(wanted);
	free(stored);
	vgtext_pvs_free(pvs);
}

/* Returns the longest deadline, and all files as one text to free(). */
static uint64_t deadlines_recall(char **all)
{
	PATHS_AUTO files = paths_find(FILE_PREFIX "*");
	uint64_t deadline_s = 0;
	size_t len;
	FILE *out = files.gl_pathc ? open_memstream(all, &len) : NULL;

	for (char **path = files.gl_pathv; out && *path; path++) {
		char *text = file_text(*path);

		deadline_s = MAX(deadline_s, strtoul(text ?: "", NULL, 10));
		(void)fputs(text ?: "", out);
		free(text);
	}
	return out && !fclose(out) ? deadline_s * 1000 : 0;
}

/* Closes its standard output once every disk is listed. */
static void watch_run(const char *known_pvs, uint64_t deadline_ms)
{
	uint64_t due_ms = cm_clock_ms() + deadline_ms, hide_ms = due_ms + SKEW_MS;
	static struct disk_watch watch;

	(void)mkdir(CM_RUN_DIR, 0700);
	if (file_lock_wait(CM_RUN_DIR "/first-scan.lock", O_RDWR | O_CREAT, 0) < 0)
		return;
	watch.known_pvs = known_pvs;
	disk_watch_start(&watch, NULL, NULL);
	for (disk_watch_collect(&watch); watch.count; disk_watch_collect(&watch)) {
		uint64_t now_ms = cm_clock_ms();

		/* If all arrays hang, the others get the whole deadline after the first. */
		if (!watch.has_known_pv)
			hide_ms = now_ms + deadline_ms + SKEW_MS;
		if (watch.has_known_pv || now_ms < due_ms)
			disk_watch_list(&watch, hide_ms, now_ms);
		else
			disk_watch_list(&watch, deadline_ms ? HUNG_NEVER_HIDDEN : 0, now_ms);
		(void)dup2(STDERR_FILENO, STDOUT_FILENO);
		(void)poll(NULL, 0, ROUND_MS);
	}
}

void first_scan_prepare(void)
{
	char *known_pvs = NULL;
	uint64_t deadline_ms = deadlines_recall(&known_pvs);
	struct time_limit limit = { .end_ms = cm_clock_ms() + START_MS };
	struct timed_call call = {
		.how = { PROCESS_FDS(PROCESS_NULL, TIMED_CALL_OUTPUT(0), PROCESS_NULL),
			 .name = "cm-disk-watch" },
		.if_late = LATE_CHILD_GOES_ON,
	};

	if ((deadline_ms || hung_devices_review()) && timed_call_fork(&call)) {
		if (!daemon(0, 1))
			watch_run(known_pvs, deadline_ms);
		timed_call_return(&call, 0);
	}
	(void)timed_call_finish(&call, &limit);
	free(call.output[0].text);
	free(known_pvs);
}
