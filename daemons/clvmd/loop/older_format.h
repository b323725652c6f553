/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * older_format.h - keeps this node from loading a table with leg states while a member of release
 * 0.4.0 would load one without them. Only one of the two could join the log. That release runs
 * every core log in this way, and ignores its stale marks.
 *
 * It chooses format 2 for a single log only if every member has announced its consent, so this node
 * always does. The announcements are ordered with GO, at which that release chooses.
 */
#ifndef CM_CLVMD_OLDER_FORMAT_H
#define CM_CLVMD_OLDER_FORMAT_H

#include "daemons/clvmd/loop/host.h"

/* The consent, which follows each HELLO: the format, no count of configured nodes, the level. */
#define FORMAT_OFFER "2 0 level=2"

/* A member of release 0.4.0, or NULL. */
const char *older_node_name(const struct host *h);

/* May the prepared @part go on? If not, @err names the node and the remedy. */
bool older_format_allows(const struct part *part, struct cm_errmsg *err);

#endif
