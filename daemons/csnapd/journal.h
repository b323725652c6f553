/* SPDX-License-Identifier: GPL-2.0-only */
/* journal.h - logs the changes in a store's state that concern the administrator. */
#ifndef CM_CSNAPD_JOURNAL_H
#define CM_CSNAPD_JOURNAL_H

#include "daemons/csnapd/instance.h"

/* What was logged last. Zero at first. */
struct journal {
	uint32_t server;
	enum snap_health health;
	bool is_full, store_unreadable;
	uint64_t usage_step;
	uint64_t warn_ms;	/* when the current problem has lasted long enough; 0 = none */
};

/* @problem: why writes wait, or "". Returns when to call again. */
uint64_t journal_run(struct journal *journal, const struct instance *instance,
		     const struct snap_status *status, const char *problem);

#endif
