/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/lun_rules.h"

/* Of the devices of one PV, the one with the best support wins. */
enum support { REFUTED, UNOPPOSED, REMEMBERED, NAMED, PROVEN };

static bool has_moved(const struct lun_case *cases, size_t count, uint32_t pv_count)
{
	const uint32_t allowed = LUN_KNEW_OTHER | LUN_PEER_KNEW_OTHER | LUN_WAS_COPY |
				 LUN_PEER_LEFT_IT;

	if (count != pv_count)
		return false;
	for (size_t i = 0; i < count; i++) {
		if (cases[i].facts & ~allowed)
			return false;
		for (size_t k = 0; k < i; k++)
			if (cases[k].pv == cases[i].pv)
				return false;
	}
	return true;
}

/* The first row with one of the device's facts applies. */
static const struct rule {
	uint32_t facts;
	enum support support;
	enum lun_verdict verdict;
} rules[] = {
	{ LUN_PEER_SAME,			PROVEN,		LUN_ACCEPTED },
	{ LUN_PEER_MARKED,			REFUTED,	LUN_COPY },
	{ LUN_INHERITED,			REMEMBERED,	LUN_ACCEPTED },
	{ LUN_PEER_GUESSED,			REFUTED,	LUN_COPY },
	{ LUN_MAPS_IT,				REMEMBERED,	LUN_ACCEPTED },
	{ LUN_UNCHECKED,			REFUTED,	LUN_UNPROVEN },
	{ LUN_NAMED,				NAMED,		LUN_ACCEPTED },
	{ LUN_WAS_COPY | LUN_PEER_LEFT_IT,	REFUTED,	LUN_COPY },
	{ LUN_KNEW_OTHER,			REFUTED,	LUN_CHANGED },
	{ LUN_PEER_CUT_OFF,			REFUTED,	LUN_UNPROVEN },
	{ LUN_KNEW_IT | LUN_PEER_KNEW_IT,	REMEMBERED,	LUN_ACCEPTED },
	{ LUN_PEER_KNEW_OTHER,			REFUTED,	LUN_CHANGED },
	{ 0,					UNOPPOSED,	LUN_ACCEPTED },
};

static const struct rule *rule_of(const struct lun_case *device)
{
	const struct rule *rule = rules;

	while (rule->facts && !(rule->facts & device->facts))
		rule++;
	return rule;
}

static enum lun_verdict verdict_of(const struct lun_case *device, const struct lun_case *cases,
				   size_t count)
{
	enum support support = rule_of(device)->support;
	enum lun_verdict verdict = rule_of(device)->verdict;

	for (const struct lun_case *rival = cases; rival < cases + count; rival++) {
		if (rival == device || rival->pv != device->pv)
			continue;
		if (rule_of(rival)->support > support)
			return LUN_COPY;
		/* Two that are proven are paths to one LUN, so the first will do. */
		if (support != REFUTED && rule_of(rival)->support == support &&
		    (support != PROVEN || rival < device))
			verdict = LUN_AMBIGUOUS;
	}
	return verdict;
}

void lun_rules_apply(struct lun_case *cases, size_t count, uint32_t pv_count, bool may_move)
{
	bool is_moved = may_move && has_moved(cases, count, pv_count);

	for (size_t i = 0; i < count; i++)
		cases[i].verdict = is_moved ? LUN_ACCEPTED : verdict_of(&cases[i], cases, count);
}

const char *lun_verdict_text(enum lun_verdict verdict)
{
	switch (verdict) {
	case LUN_COPY:
		return "it is a duplicate of the LUN that the cluster uses";
	case LUN_CHANGED:
		return "the PV was on another LUN, so it may be a duplicate";
	case LUN_AMBIGUOUS:
		return "it has a duplicate, and nothing shows which is the original";
	default:
		return "the other nodes cannot confirm that it is not a duplicate";
	}
}
