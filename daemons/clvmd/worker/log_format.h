/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * log_format.h - which log format a table gets; its number is the table's gen=. For workers.
 *
 * Each node announces the newest format that it accepts, and clvmd passes the cluster's format to
 * the worker with "go" (host_format.h).
 */
#ifndef CM_CLVMD_LOG_FORMAT_H
#define CM_CLVMD_LOG_FORMAT_H

#include "daemons/clvmd/common/worker_lines.h"
#include "daemons/clvmd/worker/cmq.h"
#include "daemons/clvmd/worker/leg_io.h"

/* Tells clvmd what this node accepts. @status: of cmirrord, zeroed if it does not answer. */
void log_format_announce(const struct cmq_status *status, bool is_local_provider);

/* @wanted comes from format_of_cluster(), and applies if the log leaves a choice. Pure. */
uint32_t log_format_choose(const struct leg_set *set, const struct log_state *state,
			   uint32_t wanted);
/* The same for @mir, whose log devices exist. Reads a single log. */
uint32_t log_format_for(const struct mir *mir, const struct mir_devs *devs, uint32_t wanted);

/* The format of a table; LOG_FORMAT_UNKNOWN without a disk log. */
uint32_t log_format_of(const struct mir_live *live);
/* Do other nodes run the log of this mirror in another format than its table has? */
bool log_format_is_outdated(const char *dm_uuid);

#endif
