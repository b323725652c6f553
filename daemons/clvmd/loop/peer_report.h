/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * peer_report.h - the newest report of one node, and whether it can answer a survey. Pure.
 *
 * All times are of this node's monotonic clock. A round of the survey is named by its start.
 */
#ifndef CM_CLVMD_PEER_REPORT_H
#define CM_CLVMD_PEER_REPORT_H

#include <stddef.h>
#include <stdint.h>

#define REPORT_FRESH_MS		4600U	/* a report may begin this long before its round */
#define REPORT_RECENT_MS	30000U	/* an older one does not stand in for a late one */

struct survey_text {
	char *text;
	size_t bytes;
};

/* A report that lacks a piece fails its checksum. */
void survey_text_append(struct survey_text *to, const char *piece);
void survey_text_clear(struct survey_text *text);

/* Zero at first. */
struct peer_report {
	uint32_t nodeid;
	struct report_copy {
		struct survey_text packed;
		uint64_t round_ms;	/* the last that had reached the node; 0 = no report */
		uint64_t begun_ms, arrived_ms;
	} newest, incoming;
	uint64_t took_ms;		/* of the report that follows */
	uint64_t working_round_ms;	/* the last round that the node has acknowledged */
	uint64_t news_ms;		/* when its state last changed */
};

/* An empty @piece ends the report. */
void peer_report_piece(struct peer_report *peer, uint64_t offset, const char *piece,
		       uint64_t round_ms, uint64_t now_ms);
void peer_report_free(struct peer_report *peer);

enum peer_answer {
	PEER_FRESH,
	PEER_RECENT,	/* the node is still working; it has noticed no change since the newest */
	PEER_SLOW,	/* it is still working */
	PEER_SILENT,
};

enum peer_answer peer_report_answer(const struct peer_report *peer, uint64_t round_ms,
				    uint64_t now_ms);

#endif
