/* SPDX-License-Identifier: GPL-2.0-only */
/* domains.c - see domains.h. */
#include "lib/core/cml_int.h"

#include <sys/param.h>

/* Longer than the other mirrors take to meet the same fault, with the usual path timeouts. */
#define LOST_MS 300000u

static uint64_t map_get(const struct domain_map *map, uint32_t domain)
{
	for (uint32_t i = 0; i < DOMAINS_MAX; i++)
		if (map->domain[i] == domain)
			return map->value[i];
	return 0;
}

static void map_put(struct domain_map *map, uint32_t domain, uint64_t value)
{
	uint32_t at = 0;

	for (uint32_t i = 1; i < DOMAINS_MAX && map->domain[at] != domain; i++)
		if (map->domain[i] == domain || map->value[i] < map->value[at])
			at = i;
	map->domain[at] = domain;
	map->value[at] = value;
}

static bool is_lost(const struct cmn *cmn, uint32_t domain)
{
	return map_get(&cmn->domains.lost_until_ms, domain) > cmn->now_ms;
}

static void lost_set(struct cmn *cmn, uint32_t domain, uint32_t lost_ms)
{
	if (lost_ms && !is_lost(cmn, domain))	/* idle logs have a new deadline */
		cmn_pump_at(cmn, cmn->now_ms);
	map_put(&cmn->domains.lost_until_ms, domain, cmn->now_ms + lost_ms);
	if (cmn->cfg.lost_domains)
		*cmn->cfg.lost_domains = cmn->domains.lost_until_ms;
}

static void domain_send(struct cmn *cmn, uint32_t domain, uint64_t lost_ms)
{
	struct wire_msg msg = { .type = WIRE_DOMAIN, .u.domain = { domain, (uint32_t)lost_ms } };

	if (cmn->is_settled)
		cmn_send(cmn, NULL, &msg);
}

void domains_view_changed(struct cmn *cmn)
{
	cmn->domains = (struct domains){ .lost_until_ms = cmn->domains.lost_until_ms };
}

static bool have_all_restarted(const struct cmn *cmn)
{
	for (const struct cmn_peer *peer = cmn->peer; peer < cmn->peer + CMN_NODES_MAX; peer++)
		if (peer->is_used && peer->in_view && peer->hello.prev_view)
			return false;
	return true;
}

/* A member that kept running knows better than a stored decision: the domain may have returned. */
void domains_view_settled(struct cmn *cmn)
{
	struct domain_map *lost = &cmn->domains.lost_until_ms, *stored = cmn->cfg.lost_domains;

	if (stored && have_all_restarted(cmn))
		*lost = *stored;
	else if (stored)
		*stored = *lost;
	for (uint32_t i = 0; i < DOMAINS_MAX; i++)
		if (lost->value[i] > cmn->now_ms)
			domain_send(cmn, lost->domain[i], lost->value[i] - cmn->now_ms);
}

uint32_t domains_lost(const struct cmn *cmn, const uint32_t domain[LEGS_MAX], uint32_t legs)
{
	uint32_t lost = 0;

	for_each_leg(nr, legs)
		if (is_lost(cmn, domain[nr]))
			lost |= leg_bit(nr);
	return lost;
}

/* An earlier decision outranks the preference. */
uint32_t domains_favored(const struct cmn *cmn, const struct leg_domains *domains, uint32_t failing,
			 uint32_t kept)
{
	uint32_t legs = failing & ~domains_lost(cmn, domains->of, failing);
	uint32_t preferred = 0;

	for_each_leg(nr, legs)
		if (domains->of[nr] == domains->preferred)
			preferred |= leg_bit(nr);
	return domains_lost(cmn, domains->of, kept) ? legs : preferred;
}

uint64_t domains_review_ms(const struct cmn *cmn, uint32_t domain)
{
	const struct domain_map *lost = &cmn->domains.lost_until_ms;
	uint64_t until_ms = lost->domain[0] ? map_get(lost, domain) : 0;

	return until_ms > cmn->now_ms ? until_ms - MIN(until_ms, LOST_MS / 2) : UINT64_MAX;
}

void domains_give_up(struct cmn *cmn, uint32_t domain)
{
	if (!domain || map_get(&cmn->domains.lost_until_ms, domain) > cmn->now_ms + LOST_MS / 2)
		return;
	lost_set(cmn, domain, LOST_MS);
	domain_send(cmn, domain, LOST_MS);
}

bool domains_report_is_outdated(const struct cmn *cmn, const struct wire_leg_report *report)
{
	for_each_leg(nr, report->kept)
		if (map_get(&cmn->domains.last_report, report->domain[nr]) > report->seen)
			return true;
	return report->seen > cmn->domains.report_count;
}

static void report_deliver(struct cmn *cmn, const struct wire_leg_report *report)
{
	struct domains *domains = &cmn->domains;

	if (domains_report_is_outdated(cmn, report))
		return;
	domains->report_count++;
	/* No member has defended the earlier decision, so this one replaces it. */
	if (domains_lost(cmn, report->domain, report->kept) == report->kept)
		for_each_leg(nr, report->kept)
			lost_set(cmn, report->domain[nr], 0);
	for_each_leg(nr, report->lost) {
		map_put(&domains->last_report, report->domain[nr], domains->report_count);
		lost_set(cmn, report->domain[nr], LOST_MS);
	}
}

void domains_deliver(struct cmn *cmn, const struct wire_msg *msg)
{
	if (msg->type == WIRE_LEG_REPORT)
		report_deliver(cmn, &msg->u.leg_report);
	else if (msg->type == WIRE_DOMAIN)
		lost_set(cmn, msg->u.domain.domain, MIN(msg->u.domain.lost_ms, LOST_MS));
}

void domains_leg_returned(struct cmn *cmn, uint32_t domain)
{
	if (!is_lost(cmn, domain))
		return;
	lost_set(cmn, domain, 0);
	domain_send(cmn, domain, 0);
}
