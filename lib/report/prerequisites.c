/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/prerequisites.h"

#include <inttypes.h>
#include <stdarg.h>
#include <string.h>

#define EVERYWHERE " in corosync.conf on all nodes"

void finding_say(const struct finding_sink *sink, enum finding_id id, const char *advice,
		 const char *fmt, ...)
{
	struct finding_advice usual = finding_advice(id, NULL, NULL);
	char text[1024];
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	sink->fn(sink->ctx, id, text, advice ?: usual.text);
}

void votes_judge(const struct finding_sink *sink, const struct votes *votes)
{
	char advice[96];

	/* A node that is down has a finding of its own. */
	if (votes->member_count == votes->node_count && votes->present < votes->expected)
		finding_say(sink, FINDING_VOTE_MISSING, NULL, "%" PRIu64 " of %" PRIu64 " votes, %"
			    PRIu64 " needed%s", votes->present, votes->expected, votes->needed,
			    votes->present <= votes->needed ? ": none to spare" : "");
	if (votes->is_two_node && !votes->waits_for_all)
		finding_say(sink, FINDING_QUORUM_RULES, "remove wait_for_all: 0" EVERYWHERE,
			    "two_node without wait_for_all: after a network split, the nodes fence "
			    "each other after every boot");
	if (votes->node_count == 2 && votes->expected == 2 && !votes->is_two_node &&
	    !votes->has_tie_breaker)
		finding_say(sink, FINDING_QUORUM_RULES, NULL,
			    "when one of the two nodes fails, the other has no quorum");
	(void)snprintf(advice, sizeof(advice), "corosync-quorumtool -e %" PRIu64 ", before the "
		       "others are started", votes->listed);
	if (votes->expected < votes->listed && !votes->may_shrink)
		finding_say(sink, FINDING_QUORUM_RULES, advice, "%" PRIu64 " votes are expected, "
			    "and the nodes have %" PRIu64 ": two parts of the cluster can both "
			    "have quorum", votes->expected, votes->listed);
}

static bool is_among(const char *word, const char *words)
{
	size_t len = strlen(word);

	for (const char *at = words; len && (at = strstr(at, word)); at += len)
		if ((at == words || at[-1] == ' ') && (!at[len] || at[len] == ' '))
			return true;
	return false;
}

/* Keeping a node out after a boot is a common choice. Starting half of its daemons is not. */
void boot_judge(const struct finding_sink *sink, const struct boot_unit *units, size_t count)
{
	bool joins = false, has_some = false, lacks_some = false;
	char off[256] = "";
	enum finding_id id;

	for (const struct boot_unit *unit = units; unit < units + count; unit++) {
		/* dlm.service starts corosync, and clvmd.service cmirrord. */
		bool is_needed = !is_among(unit->id, "corosync.service cmirrord.service");

		joins |= unit->is_enabled &&
			 is_among(unit->id, "corosync.service dlm.service cmirror-dlmd.service");
		has_some |= is_needed && unit->is_enabled;
		lacks_some |= is_needed && !unit->is_enabled;
		if (!unit->is_enabled)
			(void)snprintf(off + strlen(off), sizeof(off) - strlen(off), "%s%s",
				       *off ? " " : "", unit->id);
	}
	id = joins && has_some && lacks_some ? FINDING_BOOT_INCOMPLETE : FINDING_BOOT_MANUAL;
	if (*off)
		finding_say(sink, id, finding_advice(id, NULL, off).text, "not enabled: %s", off);
}

enum finding_id setting_finding(const char *key)
{
	/* A difference in these defeats the setting, or keeps a node from rejoining. */
	return is_among(key, "allow_no_fencing proxy_witness cluster_name crypto_cipher "
			"crypto_hash authkey transport two_node use_lvmlockd snapshot_autoextend") ?
	       FINDING_SETTINGS_CONFLICT : FINDING_SETTINGS_DIFFER;
}
