/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * proxy_notes.h - the file in the run directory with which a restarted cmirrord still answers for
 * failed nodes (doc/internals/proxies.md). It holds a struct cmn_proxy_notes and the summaries.
 */
#ifndef CM_CMIRRORD_PROXY_NOTES_H
#define CM_CMIRRORD_PROXY_NOTES_H

#include "lib/core/cmn.h"

/* Both log their errors, after which this node only testifies for fewer nodes. */
void proxy_notes_store(const char *run_dir, const struct cmn *cmn,
		       const struct cmn_proxy_notes *notes);
/* After cmn_proxy_start(), and before the first step. */
void proxy_notes_load(const char *run_dir, struct cmn *cmn);

#endif
