/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * domains.h - the failure domains that the mirrors of a VG have given up (doc/internals/sites.md).
 * Every node follows the reports of all logs, including those that it does not run.
 */
#ifndef CM_CORE_DOMAINS_H
#define CM_CORE_DOMAINS_H

#include "lib/core/cmn.h"

struct domains {
	/* Replicated: a function of the messages of this view. */
	uint64_t report_count;
	struct domain_map last_report;	/* the number of the last that gave up the domain */

	struct domain_map lost_until_ms;	/* decides only what this node sends */
};

void domains_view_changed(struct cmn *cmn);
void domains_view_settled(struct cmn *cmn);
/* Those of @legs whose entry in @domain counts as lost. */
uint32_t domains_lost(const struct cmn *cmn, const uint32_t domain[LEGS_MAX], uint32_t legs);
/* Those of the legs @failing that the VG would rather keep than the legs @kept. */
uint32_t domains_favored(const struct cmn *cmn, const struct leg_domains *domains, uint32_t failing,
			 uint32_t kept);
/* Halfway to the expiry of a lost domain; UINT64_MAX for any other. */
uint64_t domains_review_ms(const struct cmn *cmn, uint32_t domain);
/* For a node that yields without a report. Repeat it at will. */
void domains_give_up(struct cmn *cmn, uint32_t domain);
/* The report relies on a domain that was given up after it was sent. It then has no effect. */
bool domains_report_is_outdated(const struct cmn *cmn, const struct wire_leg_report *report);
/* For every message, after its log has had it. */
void domains_deliver(struct cmn *cmn, const struct wire_msg *msg);
void domains_leg_returned(struct cmn *cmn, uint32_t domain);

#endif
