/* SPDX-License-Identifier: GPL-2.0-only */
/* work_flush.h - the workers' flushes of VG metadata (lib/metadata/metadata_flush.h). */
#ifndef CM_CLVMD_WORK_FLUSH_H
#define CM_CLVMD_WORK_FLUSH_H

#include "daemons/clvmd/metadata/metadata_view.h"
#include "daemons/clvmd/worker/work.h"

/* These only log a failure: the commit cannot be undone, and one durable copy of it is enough. */
void work_flush_pvs(const struct work *w);
void work_flush_view(const struct metadata_view *view);
/* The PVs that a commit of this node has added to the VG or removed since @view was opened. */
void work_flush_labels(const struct metadata_view *view);

#endif
