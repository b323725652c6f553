/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_purge.c - the job of purge.h, and its part for the witnesses of legs. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "daemons/clvmd/monitor/purge.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/witness.h"

#define TIMEOUT_S	60
#define VERB		"witness-remove logs="

struct witness_files {
	struct witness_file *file;
	size_t count;
	bool has_all;
};

static void file_add(void *ctx, const struct witness_file *file)
{
	struct witness_files *files = ctx;
	struct witness_file *grown = reallocarray(files->file, files->count + 1, sizeof(*file));

	files->has_all &= grown != NULL;
	if (!grown)
		return;
	files->file = grown;
	files->file[files->count++] = *file;
}

static int by_log(const void *a, const void *b)
{
	const struct witness_file *one = a, *other = b;

	return (one->summary.log > other->summary.log) - (one->summary.log < other->summary.log);
}

/* A log can have this node's file and one for others, which go together. */
static void files_combine(struct witness_files *files)
{
	struct witness_file *last = files->file;

	if (!files->count)
		return;
	qsort(files->file, files->count, sizeof(*last), by_log);
	for (const struct witness_file *at = last + 1; at < files->file + files->count; at++) {
		if (by_log(at, last) != 0) {
			*++last = *at;
			continue;
		}
		last->summary.gen = MAX(last->summary.gen, at->summary.gen);
		last->written_s = MAX(last->written_s, at->written_s);
		last->is_all_current = false;
		if (*at->uuid)
			memcpy(last->uuid, at->uuid, sizeof(last->uuid));
	}
	files->count = (size_t)(last + 1 - files->file);
}

static bool has_ended(struct purge *purge, const struct witness_file *file)
{
	struct retention_evidence evidence = purge_lv_evidence(purge, file->summary.log,
							       file->uuid);

	evidence.is_all_current = file->is_all_current;
	return retention_has_ended(&evidence) && !purge_is_young(purge, file->written_s);
}

static void reply_line(void *removed, const char *key, const char *value)
{
	if (!strcmp(key, "removed"))
		*(size_t *)removed += strtoul(value, NULL, 10);
}

static int witnesses_purge(struct purge *purge, const struct witness_files *files,
			   struct cm_errmsg *err)
{
	size_t asked = 0, removed = 0, len = 0;
	char request[CTL_REQ_MAX];
	int r = 0;

	for (size_t i = 0; !r && i < files->count; i++) {
		const struct witness_summary *summary = &files->file[i].summary;

		if (has_ended(purge, &files->file[i])) {
			len += (size_t)snprintf(request + len, sizeof(request) - len,
						"%s%" PRIx64 ":%" PRIx64, len ? "," : VERB,
						summary->log, summary->gen);
			asked++;
		}
		if (!len || (asked % WITNESS_REMOVALS_MAX && i + 1 < files->count))
			continue;
		r = ctl_client_call(CMIRRORD_SOCKET, request, TIMEOUT_S, reply_line, &removed, err);
		len = 0;
	}
	purge->is_deferred |= removed < asked;
	/* cmirrord is not running, or is of a release without this request. */
	if (r == -ECONNREFUSED || r == -EINVAL) {
		*err = (struct cm_errmsg){ "" };
		return 0;
	}
	return r;
}

int job_purge(struct job_run *run)
{
	struct purge purge = { .model = run->model, .started_s = time(NULL) };
	struct witness_files files = { .has_all = true };
	int r;

	/* Before the metadata, which then has every log that is newer than these. */
	witness_dirs_list(WITNESS_DIRS, file_add, &files);
	files_combine(&files);
	r = files.has_all ? purge_vgs_read(&purge) : -ENOMEM;
	if (!r) {
		purge_files(&purge);
		r = witnesses_purge(&purge, &files, &run->note);
	}
	if (!r && !purge.is_deferred)
		purge_removal_notes(&purge);
	free(files.file);
	return r ?: purge.is_deferred ? JOB_DEFERRED : 0;
}
