/* SPDX-License-Identifier: GPL-2.0-only */
/* scrub_summary.h - a scrub record as status, metrics and alarms show it. */
#ifndef CM_DAEMON_SCRUB_SUMMARY_H
#define CM_DAEMON_SCRUB_SUMMARY_H

#include "lib/daemon/scrub_record.h"

/* The words are listed in cmirrorctl(8). Damage counts as soon as a running scrub finds it. */
struct scrub_summary {
	char state[16];		/* idle, waiting, running */
	char action[16];	/* check, repair; "" while idle */
	char result[16];
	uint32_t percent, nodeid;
	uint64_t requested_s;	/* 0 while idle */
	uint64_t finished_s;	/* 0 = never */
	uint64_t differing_bytes, unreadable_bytes, repaired_bytes, unused_bytes, skipped_bytes;
	char findings[192];	/* these five in words, or "" */
	char text[320];		/* everything in one line; "" if there is nothing to say */
};

void scrub_summarize(const struct scrub_record *record, uint64_t now_s,
		     struct scrub_summary *summary);
/* From this node's replica, with its reason if the scrub waits. @name: VG/LV. */
void scrub_summary_get(const char *name, struct scrub_summary *summary);

static inline bool scrub_has_damage(const struct scrub_summary *summary)
{
	return summary->differing_bytes || summary->unreadable_bytes;
}

#endif
