/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_corosync.c - corosync as it runs, and the votes. */
#include "lib/format/disk.h"
#include "lib/report/rules/rules.h"

#define TOKEN_MIN_MS	1000U
#define NODES_MAX	(DISK_SLOTS_MAX - 1)

static void settings_judge(struct judge *j, const struct membership *cluster)
{
	if (!*cluster->name)
		judge_raise(j, FINDING_COROSYNC_CONF, "the cluster has no name, and lvmlockd needs "
			    "one\nset totem.cluster_name" EVERYWHERE);
	if (cluster->token_ms < TOKEN_MIN_MS)
		judge_raise(j, FINDING_TOKEN_SHORT, "a node that pauses for %u ms is fenced\nset "
			    "totem.token to 3000 or more" EVERYWHERE, cluster->token_ms);
	if (!cluster->is_authenticated)
		judge_raise(j, FINDING_NO_AUTHENTICATION, "messages are not authenticated: any "
			    "host on this network can corrupt mirrors\ncorosync-keygen; transport "
			    "knet, crypto_cipher and crypto_hash" EVERYWHERE);
	EACH_OF(node, cluster, node)
		if (node->has_loopback_address)
			judge_raise(j, FINDING_LOOPBACK_ADDRESS, "%s has a loopback address, which "
				    "no other node reaches\nname all nodes by their addresses"
				    EVERYWHERE ", and look at /etc/hosts", node->name);
	if (cluster->node_count > NODES_MAX)
		judge_raise(j, FINDING_TOO_MANY_NODES, "%u nodes, and a mirror can be active on "
			    "%u\nkeep the others off it by activation/volume_list in lvm.conf",
			    cluster->node_count, NODES_MAX);
}

void check_corosync(struct judge *j)
{
	const struct membership *cluster = &j->facts->corosync.cluster;

	if (is_alone(j->facts)) {
		judge_raise(j, FINDING_NO_CLUSTER, "there is no " COROSYNC_CONF ": this node "
			    "is alone\nfor a cluster, run cmirrorctl setup; see cmirror(7)");
		return;
	}
	if (!judge_daemon(j, DAEMON_COROSYNC))
		return;
	settings_judge(j, cluster);
	/* Over TCP, the DLM uses only the first address of a node. */
	for (uint32_t link = 0; link < NODELIST_LINKS_MAX; link++)
		if (cluster->links_down >> link & 1)
			judge_raise(j, FINDING_LINK_DOWN, "corosync link %u is down%s", link,
				    link ? "" : "; locks hang if the DLM uses it");
	judge_upgrade(j, DAEMON_COROSYNC);
	judge_ok(j, "cluster %s, token %u ms, authenticated", cluster->name, cluster->token_ms);
}

static void quorum_rules_judge(struct judge *j, const struct membership *cluster)
{
	uint32_t listed = 0;

	EACH_OF(node, cluster, node)
		listed += node->listed_votes;
	if (cluster->is_two_node && !cluster->waits_for_all)
		judge_raise(j, FINDING_QUORUM_RULES, "two_node without wait_for_all: after a "
			    "network split, the nodes fence each other after every boot\nremove "
			    "wait_for_all: 0" EVERYWHERE);
	if (cluster->node_count == 2 && cluster->expected == 2 && !cluster->is_two_node &&
	    !cluster->has_tie_breaker)
		judge_raise(j, FINDING_QUORUM_RULES, "when one of the two nodes fails, the other "
			    "has no quorum");
	if (2 * (cluster->expected / 2 + 1) <= listed && !cluster->may_shrink)
		judge_raise(j, FINDING_QUORUM_RULES, "%u votes are expected, and the nodes have "
			    "%u: two parts of the cluster can both have quorum\n"
			    "corosync-quorumtool -e %u, before the others are started",
			    cluster->expected, listed, listed);
}

static void votes_judge(struct judge *j, const struct membership *cluster, const char *tally)
{
	const char *margin = cluster->votes <= cluster->quorum ? ": none to spare" : "";
	struct names absent = {};

	EACH_OF(node, cluster, node)
		if (!node->is_member)
			names_add(&absent, node->name);
	/* A node that has been running may be the minority of a partition. */
	if (!cluster->is_quorate)
		judge_raise(j, FINDING_NO_QUORUM, "no quorum: %s; absent: %s\n%s", tally,
			    absent.count ? absent.text : "the quorum device",
			    daemon_runs(j->facts, DAEMON_CMIRRORD) ?
			    finding_advice(FINDING_NO_QUORUM, NULL, NULL).text :
			    NO_QUORUM_AT_BOOT_ADVICE);
	else if (absent.count)
		judge_raise(j, FINDING_NODE_DOWN, "%s%s; absent: %s", tally, margin, absent.text);
	if (!absent.count && cluster->votes < cluster->expected)
		judge_raise(j, FINDING_VOTE_MISSING, "%s%s", tally, margin);
}

void check_quorum(struct judge *j)
{
	const struct membership *cluster = &j->facts->corosync.cluster;
	char tally[64];

	if (!judge_needs_cluster(j) || !judge_needs(j, SECTION_COROSYNC, "corosync"))
		return;
	if (!cluster->has_votequorum) {
		judge_raise(j, FINDING_COROSYNC_CONF, "corosync counts no votes\nset "
			    "quorum.provider: corosync_votequorum" EVERYWHERE);
		return;
	}
	if (!cluster->own_id) {
		judge_raise(j, FINDING_NOT_EXAMINED, "corosync has not told the votes\ntry again");
		return;
	}
	(void)snprintf(tally, sizeof(tally), "%u of %u votes, %u needed", cluster->votes,
		       cluster->expected, cluster->quorum);
	votes_judge(j, cluster, tally);
	quorum_rules_judge(j, cluster);
	judge_ok(j, "%s", tally);
}
