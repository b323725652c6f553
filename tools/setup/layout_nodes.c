/* SPDX-License-Identifier: GPL-2.0-only */
/* layout_nodes.c - the plan's nodes against corosync's: who joins, who leaves, and the votes. */
#include <string.h>
#include <sys/param.h>

#include "tools/setup/layout.h"

#define REBUILD "take the cluster down with cmirrorctl setup take-down, and build it again"

/* corosync knows only host names. The plan that the cluster keeps has the names for ssh. */
static const char *leaver_name(const struct layout *layout, const struct corosync_node *listed)
{
	EACH_OF(node, layout->kept, node)
		if (!strcmp(node->name, listed->address) ||
		    !strcasecmp(text_short_host(node->name), listed->name))
			return node->name;
	return *listed->name ? listed->name : listed->address;
}

static void leaver_add(struct layout *layout, const struct corosync_node *listed)
{
	struct layout_leaver leaver = {
		.name = leaver_name(layout, listed), .id = listed->id,
		.is_running = set_has_node(layout->reference->facts->members, listed->id) &&
			      layout->reference->is_member };

	if (layout->plan->fencing == FENCING_PACEMAKER || layout->leaver_count == PLAN_NODES_MAX) {
		layout_refuse(layout, "the plan lacks %s, which is in the cluster: add it, or "
			      "remove it with pcs or crm", leaver.name);
		return;
	}
	EACH_OF(node, layout, node) {
		if (leaver.is_running || !set_has_node(node->facts->lock_holders, leaver.id))
			continue;
		layout_refuse(layout, "%s has failed, and is not fenced yet: if it is switched "
			      "off, run cmirrorctl force-quorum on %s", leaver.name, node->name);
		return;
	}
	layout->leaver[layout->leaver_count++] = leaver;
}

static void node_compare(struct layout *layout, struct layout_node *node,
			 const struct corosync_node *listed)
{
	node->id = listed->id;
	if (!listed->id)
		layout_refuse(layout, "%s has no nodeid in " COROSYNC_CONF, node->name);
	/* With a second link the DLM needs SCTP, and all nodes have to switch at once. */
	if (LAYOUT_DECIDES(layout, node[0].link) &&
	    strcmp(node->plan->link ?: "", listed->link) != 0)
		layout_refuse(layout, "%s has %s second link in the cluster: to change that, "
			      REBUILD, node->name,
			      !*listed->link ? "no" : node->plan->link ? "another" : "a");
	if (!set_has(node->facts->addresses, listed->address))
		return;
	if (node->plan->address && !text_equal(node->address, listed->address))
		layout_refuse(layout, "%s has the address %s in the cluster: to change that, "
			      REBUILD, node->name, listed->address);
	node->address = listed->address;
}

/* Returns false if the plan lacks that node. */
static bool listed_node_match(struct layout *layout, const struct corosync_node *listed)
{
	EACH_OF(node, layout, node) {
		if (node->id || !layout_node_is_listed(node, listed))
			continue;
		node_compare(layout, node, listed);
		return true;
	}
	return false;
}

/* Leaves in layout->corosync those nodes of @old that stay. */
static void reference_compare(struct layout *layout, const struct corosync_conf *old)
{
	struct corosync_conf *conf = &layout->corosync;
	const struct plan *plan = layout->plan;

	*conf = *old;
	conf->node_count = 0;
	EACH_OF(listed, old, node) {
		if (listed_node_match(layout, listed))
			conf->node[conf->node_count++] = *listed;
		else
			leaver_add(layout, listed);
	}
	if (plan->fencing == FENCING_PACEMAKER)
		return;
	if (!conf->quorum_host != !plan->quorum_device.name)
		layout_refuse(layout, "the cluster has %s quorum device, unlike the plan: to "
			      "change that, " REBUILD, conf->quorum_host ? "a" : "no");
	else if (conf->quorum_host && layout->quorum_address &&
		 strcmp(conf->quorum_host, layout->quorum_address) != 0 &&
		 strcasecmp(conf->quorum_host, plan->quorum_device.name) != 0)
		layout_differ(layout, "the quorum device is %s, not %s: to change that, " REBUILD,
			      conf->quorum_host, layout->quorum_address);
	if (LAYOUT_DECIDES(layout, token_s) && conf->token_ms != layout->timeouts.token_ms)
		layout_refuse(layout, "the cluster has another token timeout: leave \"token:\" as "
			      "it was, or " REBUILD);
}

/* @running counts nodes. The quorum device votes for them. */
static bool has_quorum(const struct corosync_conf *conf, size_t running, bool is_two_node)
{
	unsigned int device = conf->quorum_host != NULL;

	return is_two_node ? running > 0 : 2 * (running + device) > conf->node_count + device;
}

/* The nodes that leave stop first, and the new ones start last. The others must keep quorum. */
static void votes_check(struct layout *layout, const struct corosync_conf *old)
{
	size_t running = json_object_size(layout->reference->facts->members);
	const struct corosync_conf *conf = &layout->corosync;
	size_t staying = running;

	EACH_OF(leaver, layout, leaver)
		staying -= leaver->is_running;
	if (staying < running && !has_quorum(old, staying, old->has_two_node))
		layout_refuse(layout, "the other nodes would lose quorum: start the stopped ones, "
			      "or remove fewer at a time");
	else if (layout->node_count + layout->leaver_count > old->node_count &&
		 !has_quorum(conf, staying, corosync_conf_needs_two_node(conf)))
		layout_refuse(layout, "the running nodes would lose quorum among %u nodes: start "
			      "the stopped ones, or add fewer at a time", layout->node_count);
}

static void node_add(struct layout *layout, struct layout_node *node, unsigned int id)
{
	struct corosync_conf *conf = &layout->corosync;

	if (conf->has_third_link)
		layout_refuse(layout, "the cluster has more than two links: add %s to "
			      COROSYNC_CONF " yourself, and repeat this command", node->name);
	else if (conf->node_count && *conf->node->link && !node->plan->link)
		layout_refuse(layout, "the cluster has a second link: add \"link NODE: IP\" for "
			      "each node");
	node->id = id;
	conf->node[conf->node_count++] = (struct corosync_node){
		id, node->hostname, node->address, node->plan->link ?: "" };
}

/* The one that the cluster has stays, unless it leaves or the plan prefers another site. */
static void tie_breaker_choose(struct layout *layout)
{
	struct corosync_conf *conf = &layout->corosync;
	const struct plan *plan = layout->plan;
	bool is_decided = LAYOUT_DECIDES(layout, preferred_line);
	unsigned int first = 0;

	if (layout->reference && !conf->tie_breaker && !is_decided)
		return;
	EACH_OF(node, layout, node) {
		bool is_preferred = node->plan->site && text_equal(node->plan->site,
								   plan->preferred);

		if (node->id == conf->tie_breaker && (is_preferred || !is_decided))
			return;
		if (is_preferred && !first)
			first = node->id;
	}
	conf->tie_breaker = first;
}

void layout_corosync_derive(struct layout *layout)
{
	struct corosync_conf old = { .node_count = 0 };
	unsigned int last_id = 0;

	layout->corosync = (struct corosync_conf){
		.cluster = layout->plan->cluster, .token_ms = layout->timeouts.token_ms,
		.quorum_host = layout->quorum_address,
		.quorum_sync_ms = layout->timeouts.quorum_sync_ms };
	if (layout->reference) {
		corosync_conf_read(facts_file(layout->reference->facts, COROSYNC_CONF), &old);
		reference_compare(layout, &old);
	}
	if (layout->problems)
		return;
	EACH_OF(listed, &old, node)
		last_id = MAX(last_id, listed->id);
	EACH_OF(node, layout, node)
		if (!node->id)
			node_add(layout, node, ++last_id);
	tie_breaker_choose(layout);
	if (layout->reference && layout->reference->is_member)
		votes_check(layout, &old);
}
