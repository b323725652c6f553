/* SPDX-License-Identifier: GPL-2.0-only */
/* The child sends a struct reply and the text. A late one is not killed, so that it cleans up. */
#include "daemons/clvmd/worker/metadata_read.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <libdevmapper.h>

#include "base/clock.h"
#include "base/timed_call.h"
#include "daemons/clvmd/worker/vg_devices.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/locking/lvmlockd.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"

#define TIMEOUT_S	60	/* more than WORK_TEXT_WAIT_S, less than HOST_TIMEOUT_S */
#define EXIT_WAIT_MS	1000U
/*
 * Each child that was left behind holds a lock on one byte of this file. There is one per VG and
 * source, because other reads may avoid the disk that hangs.
 */
#define HUNG_FILE	CM_RUN_DIR "/hung-reads.%s.%d"
#define HUNG_MAX	32

enum { REPLY_FD = STDERR_FILENO + 1 };

struct reply {
	int code;
	size_t text_bytes;
	struct cm_errmsg err;
};

struct request {
	const char *vg;
	const char *lv;		/* not NULL: try the cache first */
	enum metadata_source source;
};

/* A command that holds the VG lock may be about to commit. Then LVM has to wait for it. */
static bool is_unlocked(const char *vg, const char *text)
{
	CONFIG_AUTO *tree = metadata_parse_head(text);
	const struct dm_config_node *node = tree ? mir_src_vg(tree, vg) : NULL;
	const char *args = node ? dm_config_find_str(node->child, "lock_args", NULL) : NULL;
	struct cm_errmsg ignored;
	int fd, r = args ? lvmlockd_vg_hold(vg, args, LVMLOCKD_SH, 0, &fd, &ignored) : -ENOENT;

	if (!r)
		lvmlockd_vg_release(vg, args, fd);
	return !r;
}

static int source_read(const struct request *request, char **text, struct cm_errmsg *err)
{
	const char *vg = request->vg;
	uint64_t setup;
	int r;

	if (request->source == METADATA_CACHE) {
		*text = metadata_cache_get(vg, NULL);
		return *text && vg_devices_are_proven(vg, *text) ? 0 : -ENODATA;
	}
	*text = request->lv ? metadata_cache_get(vg, request->lv) : NULL;
	if (*text && is_unlocked(vg, *text))
		return 0;
	free(*text);
	if (request->source != METADATA_PROGRAM)
		return lvm_here_vg_text(RECORD_DIR, vg, request->source == METADATA_NO_LOCK, text,
					err);
	setup = metadata_cache_setup();
	r = lvm_cmd_vg_text(RECORD_DIR, vg, WORK_TEXT_WAIT_S, text, err);
	if (!r)
		metadata_cache_put(vg, *text, setup);
	return r;
}

static int child_main(const struct request *request)
{
	FILE *out = fdopen(REPLY_FD, "w");
	struct reply reply;
	char *text = NULL;

	if (!out)
		return -ENOMEM;
	memset(&reply, 0, sizeof(reply));
	reply.code = source_read(request, &text, &reply.err);
	if (!reply.code && request->source != METADATA_CACHE)
		reply.code = vg_devices_check(request->vg, request->source == METADATA_PROGRAM,
					      &text, &reply.err);
	reply.text_bytes = reply.code ? 0 : strlen(text);
	if (fwrite(&reply, sizeof(reply), 1, out) == 1 && !reply.code)
		(void)fputs(text, out);
	(void)fclose(out);
	timed_calls_await_killed();
	return 0;
}

/* Copies the head of the reply, and returns whether its text has arrived too. */
static bool reply_is_complete(const struct timed_call_output *output, struct reply *reply)
{
	if (output->bytes < sizeof(*reply))
		return false;
	memcpy(reply, output->text, sizeof(*reply));
	return output->bytes - sizeof(*reply) >= reply->text_bytes;
}

static int explain(int r, const char *vg, struct cm_errmsg *err)
{
	if (r == -ETIMEDOUT)
		cm_err_set(err, "a disk or the VG lock has not answered for %d s", TIMEOUT_S);
	else if (r == -EBUSY)
		cm_err_set(err, "%d earlier reads still hang: restore the disk that they wait for, "
			   "or make its I/O fail", HUNG_MAX);
	else
		cm_err_set(err, "%s", r == -ECHILD ? "the reading process died" : cm_strerror(r));
	cm_err_wrap(err, "cannot read the metadata of volume group %s", vg);
	return r;
}

/* Does not wait for the end of the child, which stays as long as an LVM that it has killed. */
static int reply_read(struct timed_call *call, const char *vg, char **text, struct cm_errmsg *err)
{
	struct time_limit limit = { .end_ms = cm_clock_ms() + TIMEOUT_S * 1000ULL };
	struct reply reply;

	while (!reply_is_complete(call->output, &reply))
		if (!timed_call_await(call, &limit))
			return explain(call->result ?: -ECHILD, vg, err);
	if (reply.code) {
		*err = reply.err;
		return reply.code;
	}
	*text = strdup(call->output[0].text + sizeof(reply));
	return *text ? 0 : explain(-ENOMEM, vg, err);
}

/* @command: F_OFD_GETLK finds a free byte, and F_OFD_SETLK takes it. */
static bool hung_slot(int hung_fd, int command)
{
	for (off_t slot = 0; slot < HUNG_MAX; slot++) {
		struct flock lock = { .l_type = F_WRLCK, .l_start = slot, .l_len = 1 };

		if (!fcntl(hung_fd, command, &lock) &&
		    (command == F_OFD_SETLK || lock.l_type == F_UNLCK))
			return true;
	}
	return false;
}

static int child_read(const struct request *request, int hung_fd, char **text,
		      struct cm_errmsg *err)
{
	struct timed_call call = {
		.how = { PROCESS_FDS(PROCESS_SILENT, TIMED_CALL_OUTPUT(0), hung_fd),
			 .name = "cm-metadata" },
		.if_late = LATE_CHILD_GOES_ON,
	};
	int r;

	dm_lib_release();	/* it caches a descriptor that the child closes */
	if (timed_call_fork(&call))
		timed_call_return(&call, child_main(request));
	r = reply_read(&call, request->vg, text, err);
	(void)timed_call_finish(&call,
				&(struct time_limit){ .end_ms = cm_clock_ms() + EXIT_WAIT_MS });
	if (call.left_pid)
		(void)hung_slot(hung_fd, F_OFD_SETLK);
	free(call.output[0].text);
	return r;
}

int metadata_read(const char *vg, enum metadata_source source, char **text, struct cm_errmsg *err)
{
	return metadata_read_lv(vg, NULL, source, text, err);
}

int metadata_read_lv(const char *vg, const char *lv, enum metadata_source source, char **text,
		     struct cm_errmsg *err)
{
	const struct request request = { vg, lv, source };
	int hung_fd, r = record_dir_create(err);
	char path[sizeof(HUNG_FILE) + CVW_NAME_BYTES + 16];

	if (r)
		return r;
	(void)snprintf(path, sizeof(path), HUNG_FILE, basename(vg), source);
	hung_fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (hung_fd < 0)
		return explain(-errno, vg, err);
	r = hung_slot(hung_fd, F_OFD_GETLK) ? child_read(&request, hung_fd, text, err) :
					      explain(-EBUSY, vg, err);
	(void)close(hung_fd);
	return r;
}

int metadata_read_model(const char *vg, struct vg_model **model, struct cm_errmsg *err)
{
	char *text = NULL;
	int r = metadata_read(vg, METADATA_NO_LOCK, &text, err);

	*model = r ? NULL : vg_model_parse(text, vg, err);
	free(text);
	return *model ? 0 : r ?: -EBADMSG;
}
