/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * failure_domain.h - the array or site to which a PV or a leg belongs.
 *
 * A failure domain is the PVs that share a tag. PV tags have other uses too, so the VG declares
 * which of them are domains. Any other PV is a domain of its own, named by its UUID. The results
 * depend on the metadata alone, so all nodes agree, with or without missing PVs.
 *
 * Pure. Tag lists end with NULL, and results point into the arguments.
 */
#ifndef CM_MIRROR_FAILURE_DOMAIN_H
#define CM_MIRROR_FAILURE_DOMAIN_H

#include "lib/metadata/mir.h"

/* Tags of the VG, each followed by a PV tag. Both declare it as a domain. */
#define DOMAIN_TAG		"cmirror_domain="
#define DOMAIN_TAG_PREFERRED	"cmirror_prefer="

/* The PV tag that @vg_tag declares as a domain, or NULL. */
const char *domain_declared_by(const char *vg_tag);

/* Of several declared tags on one PV, the first in strcmp() order counts. */
const char *domain_of_pv(const char *const *vg_tags, const char *const *pv_tags,
			 const char *pv_uuid);

/* The domain of the first extent of a leg or log copy, which an extension does not change. */
const char *domain_of_leg(const struct mir *mir, const struct mir_sub *leg);
/* Does any extent of @leg lie in @domain? */
bool domain_holds_leg(const char *domain, const struct mir *mir, const struct mir_sub *leg);
/* A domain in which both have extents, or NULL. */
const char *domain_shared(const struct mir *mir, const struct mir_sub *one,
			  const struct mir_sub *other);

/* The domain that is to continue after a split, or NULL. Of several, the first by strcmp(). */
const char *domain_preferred(const char *const *vg_tags);

#endif
