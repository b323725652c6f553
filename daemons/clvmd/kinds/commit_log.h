/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * commit_log.h - the log copies that a change adds. They are written before the metadata names
 * them, because their extents may hold an older log that is valid and clean.
 */
#ifndef CM_CLVMD_COMMIT_LOG_H
#define CM_CLVMD_COMMIT_LOG_H

#include "daemons/clvmd/worker/work.h"
#include "lib/activate/activate.h"
#include "lib/edit/mir_edit.h"

/*
 * Replaces *@text with one that has the copies which the request asks for, or which new legs need.
 * If they are optional and do not fit, it stays, and the user is told. Errors of mir_edit.h.
 */
int commit_log_edit(const struct work *w, char **text, struct cm_errmsg *err) CM_MUST_CHECK;

struct new_copies {
	struct mir mir;		/* the changed mirror with only its new copies */
	struct act act;		/* their devices: act_undo() unless the change is committed */
	char dm_name[MIR_LOGS_MAX][DMDEV_NAME_BYTES];
};

/*
 * Activates and initializes the copies that @next has and @mir lacks, while the mirror still runs.
 * @next must outlive @copies. Errors of act_log_up() and log_tell().
 */
int commit_log_prepare(struct new_copies *copies, const struct mir *mir, const struct mir *next,
		       struct cm_errmsg *err) CM_MUST_CHECK;

/* Gives @request the PVs of logpvs=, until the next call. */
void commit_log_named_pvs(const char *list, struct log_request *request);

#endif
