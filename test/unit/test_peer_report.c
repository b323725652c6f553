/* SPDX-License-Identifier: GPL-2.0-only */
/* Which report of a node answers a round of the survey. */
#include "daemons/clvmd/loop/peer_report.h"
#include "test/lib/tap.h"

static struct peer_report peer;

static void report_arrives(uint64_t round_ms, uint64_t begun_ms, uint64_t now_ms)
{
	peer.took_ms = now_ms - begun_ms;
	peer_report_piece(&peer, 0, "ab", round_ms, now_ms);
	peer_report_piece(&peer, 2, "c", round_ms, now_ms);
	peer_report_piece(&peer, 3, "", round_ms, now_ms);
}

int main(void)
{
	IS_INT(peer_report_answer(&peer, 1000, 3000), PEER_SILENT, "no word");
	peer.working_round_ms = 1000;
	IS_INT(peer_report_answer(&peer, 1000, 3000), PEER_SLOW, "no report yet");
	report_arrives(1000, 1000, 21000);
	IS_INT(peer_report_answer(&peer, 1000, 21000), PEER_FRESH, "however long it takes");
	IS_STR(peer.newest.packed.text, "abc", "its text");

	IS_INT(peer_report_answer(&peer, 22000, 24000), PEER_SILENT, "none for a silent node");
	peer.working_round_ms = 22000;
	IS_INT(peer_report_answer(&peer, 22000, 24000), PEER_RECENT, "but for a working one");
	IS_INT(peer_report_answer(&peer, 22000, 31001), PEER_SLOW, "until it is too old");
	peer.news_ms = 1500;
	IS_INT(peer_report_answer(&peer, 22000, 24000), PEER_SLOW, "or the node has news");

	report_arrives(22000, 12000, 25000);
	IS_INT(peer_report_answer(&peer, 22000, 25000), PEER_RECENT, "begun long before the round");
	report_arrives(22000, 25000, 26000);
	IS_INT(peer_report_answer(&peer, 26100, 26200), PEER_SILENT, "sent before the next");

	peer_report_piece(&peer, 0, "xy", 26100, 27000);
	peer_report_piece(&peer, 4, "", 26100, 27000);
	IS_STR(peer.newest.packed.text, "abc", "a report that lacks a piece replaces none");
	peer_report_free(&peer);
	return tap_done();
}
