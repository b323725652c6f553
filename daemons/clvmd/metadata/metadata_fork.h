/* SPDX-License-Identifier: GPL-2.0-only */
/* metadata_fork.h - the alarm for forked metadata, which is raised for each LV of the VG. */
#ifndef CM_CLVMD_METADATA_FORK_H
#define CM_CLVMD_METADATA_FORK_H

#include "daemons/clvmd/metadata/metadata_view.h"

/* Raises the alarm if @view shows a fork. 0, or -EUCLEAN with @err while the alarm is raised. */
int metadata_fork_check(const struct metadata_view *view, struct cm_errmsg *err);
void metadata_fork_clear(const char *vg);

#endif
