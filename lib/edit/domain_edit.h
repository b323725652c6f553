/* SPDX-License-Identifier: GPL-2.0-only */
/* domain_edit.h - edits of the tags of lib/mirror/failure_domain.h. Pure; free() the results. */
#ifndef CM_DOMAIN_EDIT_H
#define CM_DOMAIN_EDIT_H

#include "lib/metadata/mir.h"

enum domain_op { DOMAIN_ADD, DOMAIN_REMOVE, DOMAIN_PREFER };

struct domain_change {
	const char *vg;
	enum domain_op op;
	const char *name;	/* to prefer none: NULL */
	const char *const *pv;	/* UUIDs, which leave their other domains */
	size_t pv_count;
};

/* 0; or with @err -ENOENT for an unknown PV or domain, -EINVAL for a bad name, or -ENOMEM. */
int domain_edit(const char *text, const struct domain_change *change, char **out,
		struct cm_errmsg *err) CM_MUST_CHECK;

struct pv_tag_change {
	const char *vg;
	const char *prefix;		/* the PVs first lose all tags that begin with it */
	const char *const *pair;	/* the UUID of a PV, then the rest of a tag for it */
	size_t pair_count;
};

/* Returns 0; or with @err -ENOENT for an unknown PV, or -ENOMEM. */
int domain_edit_pv_tags(const char *text, const struct pv_tag_change *change, char **out,
			struct cm_errmsg *err) CM_MUST_CHECK;

#endif
