/* SPDX-License-Identifier: GPL-2.0-only */
/* scrub_reason.h - why this node last could not run a mirror's pending scrub. */
#ifndef CM_DAEMON_SCRUB_REASON_H
#define CM_DAEMON_SCRUB_REASON_H

#include "base/err.h"

/* The text is empty if there is no reason. */
struct cm_errmsg scrub_reason_get(const char *dm_uuid);
/* Returns whether it has stored a new reason. An empty @text removes it. */
bool scrub_reason_set(const char *dm_uuid, const char *text);

#endif
