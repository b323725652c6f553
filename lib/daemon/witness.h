/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * witness.h - witness files: the last leg record that this node has acknowledged, per log.
 *
 * The file in the state directory survives a reboot. A cache in the run directory is written first,
 * so the node remains a valid witness until its next boot even if its disk fails or hangs.
 *
 * Any thread. Access to the state directory can block; the run directory is a tmpfs.
 */
#ifndef CM_DAEMON_WITNESS_H
#define CM_DAEMON_WITNESS_H

#include <time.h>

#include "base/err.h"
#include "lib/daemon/paths.h"
#include "lib/format/witness_summary.h"

struct witness_dirs {
	const char *state, *run;
	bool may_be_volatile;	/* for tests: skip witness_dir_check() */
};

#define WITNESS_DIRS (&(const struct witness_dirs){ CM_STATE_DIR, CM_RUN_DIR, false })

/*
 * Returns 0 if this node can vouch for @record; its count is 0 if the node has never run the log.
 * Otherwise returns a negative errno with @err, and the node must count as not having answered.
 */
int witness_read(const struct witness_dirs *dirs, const char *uuid, struct leg_record *record,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for what this node keeps for others, whose disks had failed; gen 0 = nothing. */
int witness_foreign_read(const struct witness_dirs *dirs, const char *uuid,
			 struct witness_summary *summary, struct cm_errmsg *err) CM_MUST_CHECK;
/* Is @state_dir writable, and will it survive a reboot? 0, or a negative errno with @err. */
int witness_dir_check(const char *state_dir, struct cm_errmsg *err) CM_MUST_CHECK;

/* A file of this node, or one that it keeps for others. */
struct witness_file {
	struct witness_summary summary;	/* only the log is set if the file is damaged */
	char uuid[DISK_UUID_BYTES];	/* "" if the file does not say */
	bool is_all_current;
	time_t written_s;
};

typedef void witness_list_fn(void *ctx, const struct witness_file *file);
/* Calls @fn for the files of both directories; a cached one stands for the stored one. */
void witness_dirs_list(const struct witness_dirs *dirs, witness_list_fn *fn, void *ctx);

/*
 * cmirrord's request "witness-remove logs=LOG:GEN,..." takes this many versions, in hexadecimal.
 * It skips a log that is in use, or whose files have a later generation.
 */
#define WITNESS_REMOVALS_MAX 200U
struct witness_version {
	uint64_t log, gen;
};

/* ---- for cmirrord; @dir is either directory; 0 or a negative errno ---- */

/* -ENOENT if there is no file, -EBADMSG if it is damaged; then the count is 0. */
int witness_file_read(const char *dir, const char *uuid, struct leg_record *record);
/* The record is durable on return. */
int witness_file_write(const char *dir, const char *uuid,
		       const struct leg_record *record) CM_MUST_CHECK;
/* Merges another node's record into those kept for its log, durably. One thread at a time. */
int witness_foreign_add(const struct witness_dirs *dirs,
			const struct witness_summary *summary) CM_MUST_CHECK;
/* Copies the files that the cache lacks into it, and stores those that are only cached. */
int witness_dirs_sync(const struct witness_dirs *dirs, struct cm_errmsg *err) CM_MUST_CHECK;

/* Removes both kinds of file of a log, or with -ESTALE neither. */
int witness_files_remove(const char *dir, struct witness_version version) CM_MUST_CHECK;

typedef int witness_visit_fn(void *ctx, const struct witness_summary *summary);
/* Visits all files. Fails if one is damaged, or if @visit does. */
int witness_dir_scan(const char *dir, witness_visit_fn *visit, void *ctx,
		     struct cm_errmsg *err) CM_MUST_CHECK;

#endif
