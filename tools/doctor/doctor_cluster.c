/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_cluster.c - corosync as it runs, and the votes. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "lib/format/disk.h"
#include "tools/doctor/doctor_judge.h"

#define TOKEN_MIN_MS	1000u
#define NODES_MAX	(DISK_SLOTS_MAX - 1)
#define EVERYWHERE	" in corosync.conf on all nodes"

/* The value of "@front@middle.@key". */
static const char *cmap_get(const struct judge *j, const char *front, const char *middle,
			    const char *key)
{
	char whole[96];

	(void)snprintf(whole, sizeof(whole), "%s%.20s.%s", front, middle, key);
	return fact_get(j->facts, SOURCE_CMAP, whole);
}

bool judge_node(const struct judge *j, unsigned int nr, struct node *node)
{
	const char *votes;
	char place[12];

	(void)snprintf(place, sizeof(place), "%u", nr);
	node->id = cmap_get(j, "nodelist.node.", place, "nodeid");
	node->name = cmap_get(j, "nodelist.node.", place, "name");
	if (!*node->name)
		node->name = cmap_get(j, "nodelist.node.", place, "ring0_addr");
	node->is_member = !strcmp(cmap_get(j, "runtime.members.", node->id, "status"), "joined");
	votes = cmap_get(j, "nodelist.node.", place, "quorum_votes");
	node->votes = *votes ? strtoull(votes, NULL, 10) : 1;
	return *node->name;
}

const char *judge_nodeid(const struct judge *j)
{
	const char *id = fact_get(j->facts, SOURCE_CMAP, "runtime.votequorum.this_node_id");

	return *id ? id : fact_get(j->facts, SOURCE_CLVMD, "nodeid");
}

static void nodelist_judge(struct judge *j)
{
	unsigned int count;
	struct node node;

	for (count = 0; judge_node(j, count, &node); count++)
		if (strstr(cmap_get(j, "runtime.members.", node.id, "ip"), "ip(127."))
			judge_raise(j, FINDING_LOOPBACK_ADDRESS,
				    "%s has a loopback address, which no other node reaches\nname "
				    "all nodes by their addresses" EVERYWHERE ", and look at "
				    "/etc/hosts", node.name);
	if (count > NODES_MAX)
		judge_raise(j, FINDING_TOO_MANY_NODES,
			    "%u nodes, and a mirror can be active on %u\nkeep the others off it by "
			    "activation/volume_list in lvm.conf", count, NODES_MAX);
}

void check_corosync(struct judge *j)
{
	static const struct daemon corosync = {
		"corosync", "corosync", SOURCE_CMAP,
		"look at its log; the others will have this node fenced", true,
	};
	const char *name = fact_get(j->facts, SOURCE_CMAP, "totem.cluster_name");
	const char *hash = fact_get(j->facts, SOURCE_CMAP, "totem.crypto_hash");
	uint64_t token_ms = fact_number(j->facts, SOURCE_CMAP, "runtime.config.totem.token");

	if (judge_is_alone(j)) {
		judge_raise(j, FINDING_NO_CLUSTER,
			    "there is no " COROSYNC_CONF_FILE ": this node is alone\nfor a cluster "
			    "write one, the same on all nodes; see cmirror(7)");
		return;
	}
	if (!judge_daemon(j, &corosync))
		return;
	if (!*name)
		judge_raise(j, FINDING_COROSYNC_CONF,
			    "the cluster has no name, and lvmlockd needs one\nset "
			    "totem.cluster_name" EVERYWHERE);
	if (token_ms < TOKEN_MIN_MS)
		judge_raise(j, FINDING_TOKEN_SHORT,
			    "a node that pauses for %" PRIu64 " ms is fenced\nset totem.token to "
			    "3000 or more" EVERYWHERE, token_ms);
	if (!*hash || !strcmp(hash, "none"))
		judge_raise(j, FINDING_NO_AUTHENTICATION,
			    "messages are not authenticated: any host on this network can corrupt "
			    "mirrors\ncorosync-keygen; transport knet, crypto_cipher and "
			    "crypto_hash" EVERYWHERE);
	nodelist_judge(j);
	judge_ok(j, "cluster %s, token %" PRIu64 " ms, authenticated", name, token_ms);
}

/* ---- quorum ---- */

static void rules_judge(struct judge *j, struct votes *votes)
{
	const char *flags = fact_get(j->facts, SOURCE_QUORUM, "Flags");

	votes->is_two_node = strstr(flags, "2Node");
	votes->waits_for_all = strstr(flags, "WaitForAll");
	votes->has_tie_breaker = strstr(flags, "AutoTieBreaker");
	votes->may_shrink = strstr(flags, "LastManStanding") || strstr(flags, "AllowDownscale");
	votes_judge(JUDGE_SINK(j), votes);
}

void check_quorum(struct judge *j)
{
	uint64_t votes = fact_number(j->facts, SOURCE_QUORUM, "Total votes"), listed_votes = 0;
	uint64_t expected = fact_number(j->facts, SOURCE_QUORUM, "Expected votes");
	uint64_t needed = fact_number(j->facts, SOURCE_QUORUM, "Quorum");
	struct names away = { .count = 0 };
	unsigned int count;
	struct node node;
	char tally[96];

	if (!judge_needs_cluster(j) || !judge_needs(j, SOURCE_CMAP, "corosync"))
		return;
	if (!fact_is(j->facts, SOURCE_CMAP, "quorum.provider", "corosync_votequorum")) {
		judge_raise(j, FINDING_COROSYNC_CONF,
			    "corosync counts no votes\nset quorum.provider: corosync_votequorum"
			    EVERYWHERE);
		return;
	}
	if (!judge_wants(j, SOURCE_QUORUM, "the votes"))
		return;
	for (count = 0; judge_node(j, count, &node); count++) {
		listed_votes += node.votes;
		if (!node.is_member)
			names_add(&away, node.name);
	}
	(void)snprintf(tally, sizeof(tally), "%" PRIu64 " of %" PRIu64 " votes, %" PRIu64 " needed",
		       votes, expected, needed);
	if (!fact_is(j->facts, SOURCE_QUORUM, "Quorate", "Yes"))
		judge_raise(j, FINDING_NO_QUORUM,
			    "no quorum: %s\nbring back %s, or the network between%s", tally,
			    away.count ? away.text : "the quorum device",
			    /* A node that has been running may be the minority of a partition. */
			    judge_process(j, "cmirrord") ? "" : "; " IF_NODES_ARE_OFF);
	else if (away.count)
		judge_raise(j, FINDING_NODE_DOWN, "%s%s\nbring back %s", tally,
			    votes <= needed ? ": none to spare" : "", away.text);
	rules_judge(j, &(struct votes){ count, count - away.count, listed_votes, votes, expected,
					.needed = needed });
	judge_ok(j, "%s", tally);
}
