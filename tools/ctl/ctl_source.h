/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_source.h - the leg that a repair or resync copies from, and the option --from. */
#ifndef CM_TOOLS_CTL_SOURCE_H
#define CM_TOOLS_CTL_SOURCE_H

#include "lib/daemon/scrub_store.h"
#include "lib/metadata/mir.h"
#include "tools/ctl/ctl.h"

/*
 * Reads the mirror @name, active or not; mir_free() it. With --from, that leg has become its first.
 * Returns 0, or a negative code with @err.
 */
int source_prepare(const struct call *call, const char *name, struct mir **mir,
		   struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Finds the mirror that has the @name in the metadata now, once clvmd's list has caught up with it.
 * Returns 0, or a negative code with @err.
 */
int source_identify(const char *name, struct scrub_mirror *mirror,
		    struct cm_errmsg *err) CM_MUST_CHECK;

#endif
