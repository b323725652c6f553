/* SPDX-License-Identifier: GPL-2.0-only */
/* witness_writer.c - see witness_writer.h. */
#include "daemons/cmirrord/witness_writer.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "base/list.h"
#include "lib/daemon/lg.h"

#define THREADS_MAX	16u	/* an array failure hits all mirrors, which can share a flush */
#define RETRY_MS	5000u

/* The thread may change only the results. */
struct removal {
	struct helper *thread;
	uint32_t count;
	struct witness_version version[WITNESS_REMOVALS_MAX];
	int result[WITNESS_REMOVALS_MAX];
	witness_removed_fn *done;
	void *ctx;
};

struct witness_writer {
	struct loop *loop;
	struct helpers *helpers;
	struct witness_dirs dirs;
	struct helper *thread[THREADS_MAX];
	uint32_t thread_count;
	struct loop_timer timer;
	struct list all;
	uint64_t progress_ms;		/* when a write last succeeded */
	bool is_cache_complete;
	struct removal removal;
};

struct witness {
	struct witness_writer *writer;
	struct list link;
	char uuid[DISK_UUID_BYTES];
	uint64_t log;			/* its hash */
	bool is_open, is_writing;
	int error;			/* of the last write */
	struct leg_record record;
	uint64_t write_ms;		/* when to write @record; LOOP_NEVER = it has been */
	witness_done_fn *done;
	void *ctx;
	uint64_t limit_ms;		/* LOOP_NEVER = no callback is due */
	struct {			/* the thread's while is_writing */
		struct leg_record record;
		dev_t checked_dev;	/* of the state directory, when it last passed */
		int result;
		struct cm_errmsg err;
	} job;
};

static void writes_advance(void *ctx, uint64_t now_ms);

/* Writers wait for this, and the full check reads the mount table. */
static int dir_check(struct witness *witness)
{
	const char *dir = witness->writer->dirs.state;
	struct stat st = { .st_dev = 0 };
	int r;

	if (!stat(dir, &st) && st.st_dev == witness->job.checked_dev)
		return 0;
	r = witness_dir_check(dir, &witness->job.err);
	witness->job.checked_dev = r ? 0 : st.st_dev;
	return r;
}

static void write_run(void *job)
{
	struct witness *witness = job;
	const struct witness_dirs *dirs = &witness->writer->dirs;
	int r = witness_file_write(dirs->state, witness->uuid, &witness->job.record);

	if (r)
		cm_err_set(&witness->job.err, "%s: %s", dirs->state, cm_strerror(r));
	else if (!dirs->may_be_volatile)
		r = dir_check(witness);
	witness->job.result = r;
}

static void result_report(struct witness *witness, int result, const char *why)
{
	bool has_recovered = witness->error && !result && witness->done;

	if (result && !witness->error)
		lg_line(LG_ERR, witness->uuid, "cannot store the witness file: %s; after a reboot, "
			"this node cannot tell which legs are current", why);
	else if (!result && witness->error)
		lg_line(LG_INFO, witness->uuid, "the witness file is up to date again");
	witness->error = result;
	if (witness->limit_ms == LOOP_NEVER && !has_recovered)
		return;
	witness->limit_ms = LOOP_NEVER;
	witness->done(witness->ctx, result);
}

static void write_done(void *job)
{
	struct witness *witness = job;
	uint64_t now_ms = loop_now_ms(witness->writer->loop);
	int result = witness->job.result;

	witness->is_writing = false;
	if (!result)
		witness->writer->progress_ms = now_ms;
	if (witness->write_ms == LOOP_NEVER) {	/* else a newer record is waiting */
		if (result && result != -EMEDIUMTYPE)
			witness->write_ms = now_ms + RETRY_MS;
		result_report(witness, result, witness->job.err.text);
	}
	writes_advance(witness->writer, now_ms);
}

static bool is_being_removed(const struct witness *witness)
{
	const struct removal *removal = &witness->writer->removal;

	for (uint32_t i = 0; i < removal->count; i++)
		if (removal->version[i].log == witness->log)
			return true;
	return false;
}

/* If it has to wait, the end of the next write or removal comes back here. */
static void write_start(struct witness *witness)
{
	const struct witness_writer *writer = witness->writer;

	if (is_being_removed(witness))
		return;
	witness->job.record = witness->record;
	for (uint32_t i = 0; i < writer->thread_count && !witness->is_writing; i++)
		witness->is_writing = !helper_start(writer->thread[i], write_run, write_done,
						    witness);
	if (witness->is_writing)
		witness->write_ms = LOOP_NEVER;
}

static void timer_want(struct witness_writer *writer, uint64_t at_ms)
{
	if (at_ms < writer->timer.at_ms)
		loop_timer_set(writer->loop, &writer->timer, at_ms);
}

/* After the loss of an array, a record can wait behind a thousand others on a working disk. */
static uint64_t deadline_ms(const struct witness *witness)
{
	uint64_t stalled_ms = witness->writer->progress_ms + WITNESS_LIMIT_MS;

	if (witness->limit_ms >= stalled_ms)
		return witness->limit_ms;
	return MIN(stalled_ms, witness->limit_ms + WITNESS_QUEUE_MS);
}

static void writes_advance(void *ctx, uint64_t now_ms)
{
	struct witness_writer *writer = ctx;

	for (struct list *at = writer->all.next, *next; at != &writer->all; at = next) {
		struct witness *witness = list_entry(at, struct witness, link);

		next = at->next;
		if (!witness->is_writing && witness->write_ms <= now_ms)
			write_start(witness);
		if (deadline_ms(witness) <= now_ms)
			result_report(witness, -ETIMEDOUT, "the local disk does not respond");
		timer_want(writer, deadline_ms(witness));
		if (witness->write_ms > now_ms)
			timer_want(writer, witness->write_ms);
		if (witness->is_open || witness->is_writing || witness->write_ms != LOOP_NEVER)
			continue;
		list_del(&witness->link);
		free(witness);
	}
}

void witness_store(struct witness *witness, const struct leg_record *record, witness_done_fn *done,
		   void *ctx)
{
	struct witness_writer *writer = witness->writer;
	int r = witness_file_write(writer->dirs.run, witness->uuid, record);
	bool is_hung = witness->is_writing && witness->error == -ETIMEDOUT;

	CM_ASSERT(witness->limit_ms == LOOP_NEVER);
	if (r)
		lg_line(LG_ERR, witness->uuid, "cannot cache the witness file in %s: %s",
			writer->dirs.run, cm_strerror(r));
	witness->record = *record;
	witness->done = done;
	witness->ctx = ctx;
	witness->write_ms = 0;
	witness->limit_ms = is_hung ? 0 : loop_now_ms(writer->loop) + WITNESS_LIMIT_MS;
	if (!witness->is_writing)
		write_start(witness);
	timer_want(writer, witness->limit_ms);
}

bool witness_has_failed(const struct witness *witness)
{
	return witness->error;
}

/* A closed one is reused, so that two threads never write the same file. */
static struct witness *witness_get(struct witness_writer *writer, const char *uuid)
{
	struct witness *witness;
	struct list *at;

	list_for_each(at, &writer->all) {
		witness = list_entry(at, struct witness, link);
		if (!strcmp(witness->uuid, uuid))
			return witness;
	}
	witness = calloc(1, sizeof(*witness));
	if (!witness)
		return NULL;
	witness->writer = writer;
	witness->write_ms = witness->limit_ms = LOOP_NEVER;
	(void)snprintf(witness->uuid, sizeof(witness->uuid), "%s", uuid);
	witness->log = disk_uuid_hash(uuid);
	list_add_tail(&writer->all, &witness->link);
	return witness;
}

int witness_open(struct witness_writer *writer, const char *uuid, struct leg_record *last,
		 struct witness **out)
{
	int r = witness_file_read(writer->dirs.run, uuid, last);

	if (r && r != -ENOENT)
		lg_line(LG_WARN, uuid, "ignoring its damaged witness file");
	if (writer->thread_count < (list_empty(&writer->all) ? 1 : THREADS_MAX)) {
		r = helper_create(writer->helpers, "cm-witness",
				  &writer->thread[writer->thread_count]);
		if (r)
			return r;
		writer->thread_count++;
	}
	*out = witness_get(writer, uuid);
	if (!*out)
		return -ENOMEM;
	(*out)->is_open = true;
	return 0;
}

void witness_close(struct witness *witness)
{
	witness->is_open = false;
	witness->done = NULL;
	witness->limit_ms = LOOP_NEVER;
	timer_want(witness->writer, 0);
}

/* ---- removal ---- */

static bool is_in_use(const struct witness_writer *writer, uint64_t log)
{
	for (const struct list *at = writer->all.next; at != &writer->all; at = at->next)
		if (list_entry(at, struct witness, link)->log == log)
			return true;
	return false;
}

static void removal_run(void *job)
{
	struct witness_writer *writer = job;
	struct removal *removal = &writer->removal;

	for (uint32_t i = 0; i < removal->count; i++)
		removal->result[i] = witness_files_remove(writer->dirs.state, removal->version[i]);
}

/* The cache goes last, so that a file which the disk has kept is still testified to. */
static void removal_done(void *job)
{
	struct witness_writer *writer = job;
	struct removal *removal = &writer->removal;
	uint32_t gone = 0;
	int result = 0;

	for (uint32_t i = 0; i < removal->count; i++) {
		struct witness_version version = removal->version[i];

		if (removal->result[i] != -ESTALE)
			result = result ?: removal->result[i];
		if (!removal->result[i] && !is_in_use(writer, version.log) &&
		    !witness_files_remove(writer->dirs.run, version))
			removal->version[gone++] = version;
	}
	removal->count = 0;
	removal->done(removal->ctx, removal->version, gone, result);
	writes_advance(writer, loop_now_ms(writer->loop));
}

int witnesses_remove(struct witness_writer *writer, const struct witness_version *versions,
		     uint32_t count, witness_removed_fn *done, void *ctx)
{
	struct removal *removal = &writer->removal;

	CM_ASSERT(count <= WITNESS_REMOVALS_MAX);
	if (helper_is_busy(removal->thread))
		return -EBUSY;
	for (uint32_t i = 0; i < count; i++)
		if (!is_in_use(writer, versions[i].log))
			removal->version[removal->count++] = versions[i];
	removal->done = done;
	removal->ctx = ctx;
	return helper_start(removal->thread, removal_run, removal_done, writer);
}

/* ---- the writer ---- */

int witness_writer_create(struct loop *loop, struct helpers *helpers,
			  const struct witness_dirs *dirs, struct witness_writer **out)
{
	struct witness_writer *writer = calloc(1, sizeof(*writer));
	int r = writer ? helper_create(helpers, "cm-witness-rm", &writer->removal.thread) : -ENOMEM;
	struct cm_errmsg err;

	if (r) {
		free(writer);
		return r;
	}
	writer->loop = loop;
	writer->helpers = helpers;
	writer->dirs = *dirs;
	writer->timer = (struct loop_timer){ writes_advance, writer, LOOP_NEVER, false };
	list_init(&writer->all);
	(void)mkdir(dirs->state, 0700);	/* the next call reports a failure */
	writer->is_cache_complete = !witness_dirs_sync(dirs, &err);
	if (!writer->is_cache_complete)
		lg_warn("%s; activating a mirror with a missing leg may be refused", err.text);
	*out = writer;
	return 0;
}

bool witness_cache_is_complete(const struct witness_writer *writer)
{
	return writer->is_cache_complete;
}

void witness_writer_destroy(struct witness_writer *writer)
{
	bool is_busy = helper_is_busy(writer->removal.thread);

	loop_timer_del(writer->loop, &writer->timer);
	helper_destroy(writer->removal.thread);
	for (uint32_t i = 0; i < writer->thread_count; i++) {
		is_busy |= helper_is_busy(writer->thread[i]);
		helper_destroy(writer->thread[i]);
	}
	if (is_busy)
		return;
	for (struct list *at = writer->all.next, *next; at != &writer->all; at = next) {
		next = at->next;
		free(list_entry(at, struct witness, link));
	}
	free(writer);
}
