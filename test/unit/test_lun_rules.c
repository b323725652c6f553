/* SPDX-License-Identifier: GPL-2.0-only */
/* test_lun_rules.c - which of the devices with a PV's label a node may use. */
#include "lib/device/lun_rules.h"

#include <string.h>

#include "test/lib/tap.h"

#define PROVEN	(LUN_PEER_SAME | LUN_PEER_MARKED)
#define NEW	(LUN_KNEW_OTHER | LUN_PEER_KNEW_OTHER)
#define A(f)	{ .pv = 0, .facts = (f) }
#define B(f)	{ .pv = 1, .facts = (f) }

/* The VG has the PVs A and B. Verdicts: + accepted, C copy, N new LUN, U unproven, ? ambiguous. */
static const struct example {
	const char *name, *verdicts;
	struct lun_case cases[3];
} examples[] = {
	{ "the first node takes the only device", "+", { A(0) } },
	{ "a device that lacks the mark", "C+", { A(LUN_PEER_MARKED), B(PROVEN) } },
	{ "the original beside LVM's choice", "C+", { A(LUN_PEER_MARKED), A(PROVEN) } },
	{ "a new path to the LUN", "+", { A(PROVEN | LUN_KNEW_OTHER | LUN_MAPS_OTHER) } },
	{ "two proven paths", "+?", { A(PROVEN), A(PROVEN) } },
	{ "a node that was down during a move", "C+",
	  { A(LUN_KNEW_IT | LUN_PEER_MARKED), A(LUN_PEER_SAME | LUN_KNEW_OTHER) } },
	{ "all nodes have lost the LUN", "N+", { A(NEW | LUN_PEER_CUT_OFF), B(PROVEN) } },
	{ "a new node while the others have lost it", "U", { A(LUN_PEER_CUT_OFF) } },
	{ "a new node and a WWID that others recall", "N", { A(LUN_PEER_KNEW_OTHER) } },
	{ "a disk without a WWID is attached again", "+", { A(LUN_MAPS_OTHER) } },
	{ "but its known copy stays one", "C", { A(LUN_MAPS_OTHER | LUN_WAS_COPY) } },
	{ "a cold start with a recalled WWID", "C+", { A(NEW), A(LUN_KNEW_IT) } },
	{ "a cold start without any evidence", "??+", { A(0), A(0), B(0) } },
	{ "an upgrade keeps the mapped device", "C+", { A(0), A(LUN_INHERITED | LUN_UNCHECKED) } },
	{ "also against a provisional binding", "+", { A(LUN_INHERITED | LUN_PEER_GUESSED) } },
	{ "of two provisional ones, the first yields", "C", { A(LUN_MAPS_IT | LUN_PEER_GUESSED) } },
	{ "a device in use survives an error", "+", { A(LUN_MAPS_IT | LUN_UNCHECKED) } },
	{ "unless it lacks the mark", "C", { A(LUN_MAPS_IT | LUN_KNEW_IT | LUN_PEER_MARKED) } },
	{ "a node that missed a move starts first", "CC",
	  { A(LUN_KNEW_IT | LUN_PEER_LEFT_IT), B(LUN_KNEW_IT | LUN_PEER_LEFT_IT) } },
	{ "it does not block the others", "+", { A(LUN_KNEW_IT | LUN_PEER_KNEW_OTHER) } },
	{ "an error proves nothing", "U", { A(LUN_UNCHECKED | LUN_KNEW_IT) } },
	{ "the whole VG has moved", "++", { A(NEW), B(NEW | LUN_WAS_COPY) } },
	{ "not if one PV has stayed", "N+", { A(NEW), B(LUN_KNEW_IT) } },
	{ "not if one PV is missing", "N", { A(NEW) } },
	{ "not to two copies of one PV", "NN", { A(NEW), A(NEW) } },
	{ "not while it is active here", "NN", { A(NEW), B(NEW | LUN_MAPS_OTHER) } },
	{ "not while it is active elsewhere", "NN", { A(NEW), B(NEW | LUN_PEER_CUT_OFF) } },
	{ "not while a node reaches an old LUN", "NC", { A(NEW), B(NEW | LUN_PEER_MARKED) } },
	{ "the administrator names a new LUN", "+", { A(NEW | LUN_WAS_COPY | LUN_NAMED) } },
	{ "or one of two", "C+", { A(0), A(LUN_NAMED) } },
	{ "but not against a node's mark", "C", { A(LUN_NAMED | LUN_PEER_MARKED) } },
};

static void example_check(struct example example, bool may_move)
{
	size_t count = strlen(example.verdicts);
	char got[4] = "";

	lun_rules_apply(example.cases, count, 2, may_move);
	for (size_t i = 0; i < count; i++)
		got[i] = "+CNU?"[example.cases[i].verdict];
	IS_STR(got, example.verdicts, "%s", example.name);
}

static void all_facts_check(void)
{
	static const uint32_t rivals[] = { 0, PROVEN, LUN_KNEW_IT, LUN_MAPS_IT, LUN_NAMED, NEW };
	unsigned int both = 0, unmarked = 0;

	for (uint32_t facts = 0; facts < 2 * LUN_NAMED; facts++) {
		for (size_t i = 0; i < CM_ARRAY_COUNT(rivals); i++) {
			struct lun_case cases[] = { A(facts), A(rivals[i]) };

			lun_rules_apply(cases, 2, 2, true);
			if (cases[0].verdict != LUN_ACCEPTED)
				continue;
			both += cases[1].verdict == LUN_ACCEPTED;
			unmarked += (facts & PROVEN) == LUN_PEER_MARKED;
		}
	}
	IS_INT(both, 0, "no PV gets two devices");
	IS_INT(unmarked, 0, "nothing outweighs a missing mark");
}

int main(void)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(examples); i++)
		example_check(examples[i], true);
	example_check((struct example){ "no move without leave", "NN", { A(NEW), B(NEW) } }, false);
	all_facts_check();
	return tap_done();
}
