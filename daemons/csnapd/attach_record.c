/* SPDX-License-Identifier: GPL-2.0-only */
/* attach_record.c - a record is one line: the attach request and two more keys. */
#include "daemons/csnapd/attach_record.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/lg.h"

int attach_record_parse(char *line, struct attach_record *record, struct cm_errmsg *err)
{
	char *end = strchr(line, '\n');
	struct attach_record got;
	struct ctl_req req;

	if (!end) {
		cm_err_set(err, "it is truncated");
		return -EINVAL;
	}
	*end = 0;
	if (ctl_req_parse(line, &req, err) || csnapd_store_decode(&req, &got.store, err) ||
	    ctl_req_get_u64(&req, "store_diskseq", UINT64_MAX, &got.store_diskseq, err) ||
	    ctl_req_get_u64(&req, "origin_diskseq", UINT64_MAX, &got.origin_diskseq, err))
		return -EINVAL;
	*record = got;
	return 0;
}

static int write_file(const char *path, const struct attach_record *record)
{
	char line[CTL_REQ_MAX];
	int fd, r = csnapd_store_encode(&record->store, line, sizeof(line));

	if (r)
		return r;
	fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	if (dprintf(fd, "%s store_diskseq=%" PRIu64 " origin_diskseq=%" PRIu64 "\n", line,
		    record->store_diskseq, record->origin_diskseq) < 0)
		r = -errno;
	close(fd);
	return r;
}

int attach_record_write(const struct attach_record *record, struct cm_errmsg *err)
{
	char temporary[CSNAPD_PATH_BYTES], detached[CSNAPD_PATH_BYTES], path[CSNAPD_PATH_BYTES];
	const char *id = record->store.id;
	int r = write_file(csnapd_record_path(id, ".new", temporary), record);

	/* By way of the detached name, so that a store never has two records. */
	if (!r)
		r = csnapd_record_detach(id, err);
	if (!r && (rename(temporary, csnapd_record_path(id, CSNAPD_DETACHED, detached)) ||
		   rename(detached, csnapd_record_path(id, "", path))))
		r = -errno;
	if (r) {
		(void)unlink(temporary);
		cm_err_set(err, "cannot write to " CSNAPD_RECORD_DIR ": %s", cm_strerror(r));
	}
	return r;
}

void attach_record_remove(const char *id)
{
	char path[CSNAPD_PATH_BYTES];

	(void)unlink(csnapd_record_path(id, "", path));
	(void)unlink(csnapd_record_path(id, CSNAPD_DETACHED, path));
}

static int read_file(const char *name, struct attach_record *record, struct cm_errmsg *err)
{
	char line[CTL_REQ_MAX] = "", path[PATH_MAX];
	ssize_t got;

	(void)snprintf(path, sizeof(path), CSNAPD_RECORD_DIR "/%s", name);
	got = file_head(path, line, sizeof(line) - 1);
	if (got >= 0)
		return attach_record_parse(line, record, err);
	cm_err_set(err, "%s", cm_strerror((int)got));
	return (int)got;
}

void attach_record_each(attach_record_fn *fn, void *ctx)
{
	DIR_EACH(name, CSNAPD_RECORD_DIR) {
		const char *suffix = strchr(name, '.');
		struct attach_record record;
		struct cm_errmsg err;

		if (suffix && strcmp(suffix, CSNAPD_DETACHED))
			continue;
		if (read_file(name, &record, &err))
			lg_err("ignoring " CSNAPD_RECORD_DIR "/%s: %s", name, err.text);
		else
			fn(ctx, &record, suffix != NULL);
	}
}
