/* SPDX-License-Identifier: GPL-2.0-only */
/* site_check.h - keeps a mirror from starting in the wrong site while the storage link is split. */
#ifndef CM_SITE_CHECK_H
#define CM_SITE_CHECK_H

#include "daemons/clvmd/metadata/metadata_view.h"

/*
 * For an activation for which nobody has chosen this node. It would make the missing legs stale,
 * even if it is undone. Returns 0, or -EXDEV with @err.
 */
int site_check(const struct metadata_view *view, const struct mir *mir, bool is_temporary,
	       struct cm_errmsg *err) CM_MUST_CHECK;

#endif
