/* SPDX-License-Identifier: GPL-2.0-only */
/* pv_edit.h - changes the properties of PVs in a metadata text, also while some are missing. */
#ifndef CM_PV_EDIT_H
#define CM_PV_EDIT_H

#include <stddef.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

struct pv_change {
	const char *vg;
	char *const *uuids, *const *added_tags, *const *deleted_tags;	/* NULL, or end with it */
	const char *allocatable;	/* "y", "n", or NULL */
	uint64_t size_sect;		/* of a device that has grown, or 0 */
};

/* Returns 0 and *@out, to free(); or with @err -ENOENT, -EINVAL or -ENOMEM. */
int pv_edit(const char *text, const struct pv_change *change, char **out,
	    struct cm_errmsg *err) CM_MUST_CHECK;

#endif
