/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/layout.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/param.h>

#include "lib/daemon/o2cb_conf.h"

#define O2CB_PORT 7777U

void layout_refuse(struct layout *layout, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	text_add(&layout->problems, "%s\n", text_vprintf(fmt, args));
	va_end(args);
}

void layout_warn(struct layout *layout, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	text_add(&layout->warnings, "%s\n", text_vprintf(fmt, args));
	va_end(args);
}

const char *layout_lv_tags(const struct layout *layout, const char *name)
{
	return json_string_value(doc_get(doc_get(layout->vg, "lvs"), name));
}

/* ---- addresses ---- */

/*
 * What @host resolves to on any node, IPv4 first. Debian maps a node's own name to 127.0.1.1, so
 * the other nodes know better. With @owner, the address must be one of that node.
 */
static const char *address_find(const struct layout *layout, const struct plan_host *host,
				const json_t *owner)
{
	const char *found = NULL;

	EACH_OF(node, layout, node)
		DOC_EACH(each, doc_get(doc_get(node->facts, "resolved"),
				       host->address ?: host->name)) {
			const char *address = doc_string(each);

			if (text_starts(address, "127.") || !strcmp(address, "::1") ||
			    strchr(address, '%') ||
			    (owner && !facts_have(owner, "addresses", address)))
				continue;
			if (!found || (strchr(found, ':') && !strchr(address, ':')))
				found = address;
		}
	return found;
}

static void node_address_find(struct layout *layout, struct layout_node *node)
{
	const struct layout_node *first = layout->node;

	node->address = address_find(layout, node->plan, node->facts);
	if (!node->address)
		layout_refuse(layout, "%s: %s is none of its addresses: give the one on the "
			      "cluster network with \"address %s: IP\"", node->name,
			      node->plan->address ?: node->name, node->name);
	else if (layout->plan->fencing == FENCING_HEARTBEAT && strchr(node->address, ':'))
		layout_refuse(layout, "%s: heartbeat needs IPv4, but its address is %s", node->name,
			      node->address);
	else if (first->address && !strchr(first->address, ':') != !strchr(node->address, ':'))
		layout_refuse(layout, "%s has %s and %s has %s: use either IPv4 or IPv6",
			      first->name, first->address, node->name, node->address);
}

static void quorum_address_find(struct layout *layout)
{
	const struct plan_host *host = &layout->plan->quorum_device;

	if (!host->name || layout->plan->fencing == FENCING_PACEMAKER)
		return;
	layout->quorum_address = address_find(layout, host, NULL);
	if (!layout->quorum_address) {
		layout_refuse(layout, "%s: no node can resolve this name: add \"address %s: IP\"",
			      host->name, host->name);
		return;
	}
	EACH_OF(node, layout, node)
		if (facts_have(node->facts, "addresses", layout->quorum_address))
			layout_refuse(layout, "%s is the node %s: the quorum device must be "
				      "another machine", host->name, node->name);
}

/* ---- the existing cluster ---- */

/* Returns the number of nodes in its corosync.conf. */
static unsigned int node_identify(struct layout *layout, struct layout_node *node)
{
	struct corosync_conf conf;

	corosync_conf_read(facts_file(node->facts, COROSYNC_CONF), &conf);
	node->hostname = doc_text(node->facts, "hostname");
	for (const struct layout_node *other = layout->node; other < node; other++) {
		if (doc_is(node->facts, "boot_id", doc_text(other->facts, "boot_id")))
			layout_refuse(layout, "%s and %s are the same machine", other->name,
				      node->name);
		else if (doc_is(node->facts, "machine_id", doc_text(other->facts, "machine_id")))
			layout_refuse(layout, "%s and %s have the same /etc/machine-id: give the "
				      "clone its own; see machine-id(5)", other->name, node->name);
		else if (!strcasecmp(node->hostname, other->hostname))
			layout_refuse(layout, "%s and %s both have the host name %s", other->name,
				      node->name, node->hostname);
	}
	if (corosync_conf_is_unused(&conf))
		return 0;
	node->is_configured = !strcmp(conf.cluster, layout->plan->cluster);
	node->is_member = node->is_configured && doc_is(node->facts, "cluster", conf.cluster);
	if (!node->is_configured)
		layout_refuse(layout, "%s belongs to the cluster \"%s\", not %s: correct the plan, "
			      "or stop corosync there and remove " COROSYNC_CONF, node->name,
			      conf.cluster, layout->plan->cluster);
	return conf.node_count;
}

/* An interrupted run may have given only some members the new nodes. */
static void reference_choose(struct layout *layout)
{
	unsigned int best = 0;

	EACH_OF(node, layout, node) {
		unsigned int rank = node_identify(layout, node);

		if (node->is_member)
			rank += COROSYNC_NODES_MAX;
		else if (!node->is_configured || !doc_get(node->facts, "vg"))
			rank = 0;
		if (rank > best)
			layout->reference = node;
		best = MAX(best, rank);
	}
}

static bool is_named(const struct layout_node *node, const char *name)
{
	return !strcasecmp(name, node->name) || facts_have(node->facts, "addresses", name) ||
	       !strcasecmp(text_part(name, strcspn(name, ".")), node->hostname);
}

static void listed_node_match(struct layout *layout, const struct corosync_node *listed)
{
	EACH_OF(node, layout, node) {
		if (node->id || !(is_named(node, listed->name) || is_named(node, listed->address)))
			continue;
		node->id = listed->id;
		if (!listed->id)
			layout_refuse(layout, "%s has no nodeid in " COROSYNC_CONF, node->name);
		if (!facts_have(node->facts, "addresses", listed->address))
			return;
		if (node->plan->address && !text_equal(node->address, listed->address))
			layout_refuse(layout, "%s has the address %s in the cluster; setup changes "
				      "that only while corosync is stopped and there is no VG",
				      node->name, listed->address);
		node->address = listed->address;
		return;
	}
	layout_refuse(layout, "the plan lacks %s, which is in the cluster; to remove a node, see "
		      "cmirror(7)", *listed->name ? listed->name : listed->address);
}

static void reference_compare(struct layout *layout)
{
	const struct corosync_conf *conf = &layout->corosync;
	const struct plan *plan = layout->plan;

	EACH_OF(listed, conf, node)
		listed_node_match(layout, listed);
	if (plan->fencing == FENCING_PACEMAKER)
		return;
	if (!conf->quorum_host != !plan->quorum_device.name)
		layout_refuse(layout, "the cluster has %s quorum device, unlike the plan: setup "
			      "cannot change that", conf->quorum_host ? "a" : "no");
	if (plan->token_s && conf->token_ms != layout->timeouts.token_ms)
		layout_refuse(layout, "the cluster has another token timeout, which setup cannot "
			      "change: remove \"token:\" from the plan");
}

/* The members lack the votes of the new nodes until those have started. */
static void growth_check(struct layout *layout, unsigned int old_count)
{
	unsigned int device = layout->corosync.quorum_host != NULL;
	uint64_t votes = doc_number(layout->reference->facts, "members") + device;

	if (old_count == layout->node_count)
		return;
	if (layout->corosync.has_more_links)
		layout_refuse(layout, "the cluster has several links: add the new node to "
			      COROSYNC_CONF " yourself, and repeat this command");
	else if (layout->reference->is_member && 2 * votes <= layout->node_count + device)
		layout_refuse(layout, "the running nodes would lose quorum among %u nodes: start "
			      "the stopped ones, or add fewer at a time", layout->node_count);
}

static void corosync_derive(struct layout *layout)
{
	struct corosync_conf *conf = &layout->corosync;
	unsigned int last_id = 0, old_count;

	*conf = (struct corosync_conf){
		.cluster = layout->plan->cluster, .token_ms = layout->timeouts.token_ms,
		.quorum_host = layout->quorum_address,
		.quorum_sync_ms = layout->timeouts.quorum_sync_ms };
	if (layout->reference) {
		corosync_conf_read(facts_file(layout->reference->facts, COROSYNC_CONF), conf);
		reference_compare(layout);
	}
	if (layout->problems)
		return;
	old_count = conf->node_count;
	EACH_OF(listed, conf, node)
		last_id = MAX(last_id, listed->id);
	EACH_OF(node, layout, node) {
		if (!node->id) {
			node->id = ++last_id;
			conf->node[conf->node_count++] =
				(struct corosync_node){ node->id, node->hostname, node->address };
		}
		if (!conf->tie_breaker && node->plan->site &&
		    text_equal(node->plan->site, layout->plan->preferred))
			conf->tie_breaker = node->id;
	}
	if (layout->reference)
		growth_check(layout, old_count);
}

/* ---- heartbeat ---- */

static int cluster_conf_read(const struct layout_node *node, struct o2cb_conf *conf,
			     struct cm_errmsg *err)
{
	const char *text = facts_file(node->facts, O2CB_CLUSTER_CONF) ?: "\n";
	FILE *file = fmemopen((void *)text, strlen(text), "r");
	int r;

	CM_ASSERT(file);
	r = o2cb_conf_parse(file, NULL, node->hostname, conf, err);
	(void)fclose(file);
	return r;
}

static bool cluster_conf_lists(const struct o2cb_conf *conf, const struct layout_node *node)
{
	for (uint32_t nr = 0; nr < HB_NODES; nr++)
		if (conf->nodes & hb_bit(nr) && is_named(node, conf->node[nr].name))
			return true;
	return false;
}

const char *layout_cluster_conf(const struct layout *layout, struct cm_errmsg *err)
{
	struct o2cb_conf conf = { .nodes = 0 };
	const char *text = "";
	uint32_t old_nodes;

	if (layout->reference && cluster_conf_read(layout->reference, &conf, err))
		return NULL;
	old_nodes = conf.nodes;
	EACH_OF(node, layout, node) {
		uint32_t nr = (uint32_t)__builtin_ffs((int)~conf.nodes) - 1;

		if (cluster_conf_lists(&conf, node))
			continue;
		if (nr >= HB_NODES || inet_pton(AF_INET, node->address,
						&conf.node[nr].address.sin_addr) != 1) {
			cm_err_set(err, O2CB_CLUSTER_CONF " has no room for %s", node->name);
			return NULL;
		}
		(void)snprintf(conf.node[nr].name, sizeof(conf.node[nr].name), "%s",
			       node->hostname);
		conf.node[nr].address.sin_port = htons(O2CB_PORT);
		conf.nodes |= hb_bit(nr);
	}
	if (layout->reference && conf.nodes == old_nodes)
		return facts_file(layout->reference->facts, O2CB_CLUSTER_CONF);
	for (uint32_t nr = 0; nr < HB_NODES; nr++)
		if (conf.nodes & hb_bit(nr))
			text_add(&text, "node:\n\tname = %s\n\tcluster = %s\n\tnumber = %u\n"
				 "\tip_address = %s\n\tip_port = %u\n\n", conf.node[nr].name,
				 layout->plan->cluster, nr,
				 inet_ntoa(conf.node[nr].address.sin_addr),
				 ntohs(conf.node[nr].address.sin_port));
	return text_printf("%scluster:\n\tname = %s\n\tnode_count = %d\n", text,
			   layout->plan->cluster, __builtin_popcount(conf.nodes));
}

void layout_make(const struct plan *plan, const struct survey *survey, struct layout *layout)
{
	struct cm_errmsg err;

	*layout = (struct layout){ .plan = plan, .survey = survey, .node_count = plan->node_count };
	for (unsigned int i = 0; i < plan->node_count; i++)
		layout->node[i] = (struct layout_node){
			.plan = &plan->node[i], .name = plan->node[i].name,
			.facts = survey->node[i] };
	layout->timeouts = timeouts_derive(plan, layout_command_timeout_s(layout));
	reference_choose(layout);
	EACH_OF(node, layout, node)
		node_address_find(layout, node);
	quorum_address_find(layout);
	corosync_derive(layout);
	layout_requirements_check(layout);
	if (!layout->problems && plan->fencing == FENCING_HEARTBEAT &&
	    !layout_cluster_conf(layout, &err))
		layout_refuse(layout, "%s", err.text);
	layout_luns_find(layout);
	if (!layout->problems)
		layout_queueing_check(layout);
}
