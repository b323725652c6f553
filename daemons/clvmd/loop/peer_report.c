/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/loop/peer_report.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#define REPORT_MAX_BYTES (448U << 10)	/* those of 32 nodes fit in CTL_REPLY_MAX */

void survey_text_append(struct survey_text *to, const char *piece)
{
	size_t bytes = strlen(piece);
	char *grown = to->bytes < REPORT_MAX_BYTES ? realloc(to->text, to->bytes + bytes + 1) :
						     NULL;

	if (!grown)
		return;
	memcpy(grown + to->bytes, piece, bytes + 1);
	*to = (struct survey_text){ grown, to->bytes + bytes };
}

void survey_text_clear(struct survey_text *text)
{
	free(text->text);
	*text = (struct survey_text){ NULL, 0 };
}

void peer_report_piece(struct peer_report *peer, uint64_t offset, const char *piece,
		       uint64_t round_ms, uint64_t now_ms)
{
	struct report_copy *incoming = &peer->incoming;

	if (!offset) {
		survey_text_clear(&incoming->packed);
		incoming->round_ms = MAX(round_ms, 1);
		incoming->begun_ms = now_ms - MIN(peer->took_ms, now_ms);
		peer->took_ms = 0;
	}
	if (!incoming->round_ms || offset != incoming->packed.bytes)
		return;
	survey_text_append(&incoming->packed, piece);
	if (*piece)
		return;
	survey_text_clear(&peer->newest.packed);
	peer->newest = *incoming;
	peer->newest.arrived_ms = now_ms;
	*incoming = (struct report_copy){ .round_ms = 0 };
}

void peer_report_free(struct peer_report *peer)
{
	survey_text_clear(&peer->newest.packed);
	survey_text_clear(&peer->incoming.packed);
	*peer = (struct peer_report){ .nodeid = 0 };
}

enum peer_answer peer_report_answer(const struct peer_report *peer, uint64_t round_ms,
				    uint64_t now_ms)
{
	const struct report_copy *newest = &peer->newest;

	if (newest->round_ms >= round_ms && newest->begun_ms + REPORT_FRESH_MS >= round_ms)
		return PEER_FRESH;
	if (peer->working_round_ms < round_ms)
		return PEER_SILENT;
	return newest->round_ms && newest->begun_ms > peer->news_ms &&
	       now_ms <= newest->begun_ms + REPORT_RECENT_MS ? PEER_RECENT : PEER_SLOW;
}
