/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/plan/route.h"

#include <string.h>

struct route route_plan(plan_fn *plan, struct planning *p)
{
	struct route planned = plan(p);
	struct route route = { .refusal = p->refusal ?: planned.refusal };
	size_t count = 0;

	for (size_t i = 0; !route.refusal && i < ROUTE_STEPS_MAX; i++)
		if (planned.step[i] && step_is_untried(p, planned.step[i]))
			route.step[count++] = planned.step[i];
	return route;
}

bool lv_is(struct planning *p, enum lv_state state)
{
	if (!p->refusal && !p->is_probed[state]) {
		int holds = p->probe(p->ctx, state);

		if (holds < 0)
			p->refusal = "";
		p->holds[state] = holds > 0;
		p->is_probed[state] = true;
	}
	return p->holds[state];
}

void rules_apply(struct planning *p, enum lv_action action)
{
	if (!p->refusal)
		p->refusal = lv_rules_refusal(action, p->probe, p->ctx);
}

bool step_is_untried(const struct planning *p, const struct step *step)
{
	for (const struct step *const *tried = p->tried; *tried; tried++)
		if (*tried == step)
			return false;
	return true;
}

bool command_is(const struct planning *p, const char *name)
{
	return !strcmp(p->opts->argv[0], name);
}

bool clvmd_is_owner(struct planning *p)
{
	return p->lv->lock == VG_LOCK_DLM && !opts_has_any(p->opts, "nolocking lockopt") &&
	       !lv_is(p, LV_PLAIN_REQUESTED) && lv_is(p, LV_CLVMD_HERE);
}

bool can_use_clvmd(struct planning *p)
{
	return lv_is(p, LV_MAY_JOIN) && lv_is(p, LV_CLVMD_HERE);
}

bool may_change_inactive(struct planning *p)
{
	return !p->lv->is_active_here && lv_is(p, LV_OURS) &&
	       !opts_has_any(p->opts, "test nolocking lockopt resizefs");
}
