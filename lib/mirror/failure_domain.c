/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/failure_domain.h"

#include <string.h>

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
	for_each_sub_area(area, leg)
		if (!strcmp(domain_of_area(mir, area), domain))
			return true;
	return false;
}

const char *domain_shared(const struct mir *mir, const struct mir_sub *one,
			  const struct mir_sub *other)
{
	for_each_sub_area(area, one) {
		const char *domain = domain_of_area(mir, area);

		if (domain_holds_leg(domain, mir, other))
			return domain;
	}
	return NULL;
}
