/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/failure_domain.h"

#include <string.h>

static const char *tag_value(const char *tag, const char *prefix)
{
	size_t len = strlen(prefix);

	return !strncmp(tag, prefix, len) && tag[len] ? tag + len : NULL;
}

/* The order of the tags in the metadata depends on the commands that added them. */
static const char *first_of(const char *one, const char *other)
{
	return !one || (other && strcmp(other, one) < 0) ? other : one;
}

const char *domain_declared_by(const char *vg_tag)
{
	const char *domain = tag_value(vg_tag, DOMAIN_TAG);

	return domain ? domain : tag_value(vg_tag, DOMAIN_TAG_PREFERRED);
}

const char *domain_of_pv(const char *const *vg_tags, const char *const *pv_tags,
			 const char *pv_uuid)
{
	const char *found = NULL;

	for (; *vg_tags; vg_tags++) {
		const char *domain = domain_declared_by(*vg_tags);

		for (const char *const *tag = pv_tags; domain && *tag; tag++)
			if (!strcmp(*tag, domain))
				found = first_of(found, *tag);
	}
	return found ? found : pv_uuid;
}

static const char *domain_of_area(const struct mir *mir, const struct mir_area *area)
{
	return domain_of_pv(mir->tag, area->pv_tag, area->pv_uuid);
}

const char *domain_of_leg(const struct mir *mir, const struct mir_sub *leg)
{
	return domain_of_area(mir, &leg->seg[0].area[0]);
}

bool domain_holds_leg(const char *domain, const struct mir *mir, const struct mir_sub *leg)
{
	for (const struct mir_seg *seg = leg->seg; seg < leg->seg + leg->seg_count; seg++)
		for (uint32_t i = 0; i < seg->area_count; i++)
			if (!strcmp(domain_of_area(mir, &seg->area[i]), domain))
				return true;
	return false;
}

const char *domain_shared(const struct mir *mir, const struct mir_sub *one,
			  const struct mir_sub *other)
{
	for (const struct mir_seg *seg = one->seg; seg < one->seg + one->seg_count; seg++) {
		for (uint32_t i = 0; i < seg->area_count; i++) {
			const char *domain = domain_of_area(mir, &seg->area[i]);

			if (domain_holds_leg(domain, mir, other))
				return domain;
		}
	}
	return NULL;
}

const char *domain_preferred(const char *const *vg_tags)
{
	const char *found = NULL;

	for (; *vg_tags; vg_tags++)
		found = first_of(found, tag_value(*vg_tags, DOMAIN_TAG_PREFERRED));
	return found;
}
