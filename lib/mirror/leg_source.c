/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/leg_source.h"

#include <errno.h>
#include <string.h>

#include "lib/metadata/pv_match.h"
#include "lib/mirror/stale_mark.h"

int leg_source_find(const struct mir *mir, const char *pv, struct cm_errmsg *err)
{
	uint32_t legs = 0;

	for_each_leg(nr, mir_real_legs(mir))
		if (pv_matches_sub(pv, &mir->leg[nr]))
			legs |= leg_bit(nr);
	if (legs && !legs_are_several(legs))
		return (int)leg_next(legs, 0);
	cm_err_set(err, "%s/%s has %s on %s: name a PV of one leg (lvs -a -o +devices %s)",
		   mir->vg_name, mir->lv_name, legs ? "several legs" : "no leg", pv, mir->vg_name);
	return -EINVAL;
}

uint32_t leg_source_parse(const struct mir *mir, const char *names)
{
	uint32_t legs = 0;

	while (*names) {
		size_t len = strcspn(names, "\t");
		uint32_t before = legs;

		for_each_leg(nr, mir_real_legs(mir))
			if (!strncmp(mir->leg[nr].lv_name, names, len) &&
			    !mir->leg[nr].lv_name[len])
				legs |= leg_bit(nr);
		if (legs == before)
			return 0;
		names += len + (names[len] != '\0');
	}
	return legs;
}

uint32_t leg_source_candidates(const struct mir *mir, const struct leg_view *view)
{
	uint32_t legs = mir_real_legs(mir) & ~leg_subs_unusable(mir, view);

	return legs & (view->states.gen ? view->states.current : ~stale_legs_marked(mir));
}

int leg_source_check(const struct mir *mir, const struct leg_view *view, uint32_t legs,
		     struct cm_errmsg *err)
{
	uint32_t stale = legs & ~leg_source_candidates(mir, view);

	if (view->is_diverged || view->unconfirmed)
		return leg_change_check(mir, view, &(struct leg_change){ .needs_records = true },
					err);
	if (!stale)
		return 0;
	cm_err_set(err, "%s/%s is stale or missing, so it cannot be the source: name a current leg",
		   mir->vg_name, mir->leg[leg_next(stale, 0)].lv_name);
	return -EUCLEAN;
}

uint32_t leg_source_staying(uint32_t candidates, uint32_t leaving)
{
	uint32_t staying = candidates & ~leaving;

	return staying >> leg_next(candidates & leaving, 0) ? staying : 0;
}
