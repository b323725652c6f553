/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/layout.h"

#include <arpa/inet.h>
#include <string.h>
#include <sys/param.h>

#include "lib/daemon/o2cb_conf.h"
#include "tools/setup/settings.h"

#define O2CB_PORT 7777U

bool layout_vg_is_taken_down(const struct layout *layout)
{
	return layout->vg && set_has(layout->vg->tags, VG_TAG_TAKEN_DOWN);
}

const struct surveyed_lun *layout_lun_on(const struct layout *layout, const struct layout_lun *lun,
					 const struct layout_node *node)
{
	static const struct surveyed_lun away = { "", "", "", "", .content = CONTENT_UNREADABLE };

	return lun->on[node - layout->node] ?: &away;
}

static struct surveyed_lv lv_find(const struct layout *layout, const char *name)
{
	if (layout->vg)
		EACH_OF(lv, layout->vg, lv)
			if (!strcmp(lv->name, name))
				return *lv;
	return (struct surveyed_lv){};
}

uint64_t layout_lv_mib(const struct layout *layout, const char *name)
{
	return lv_find(layout, name).size_mib;
}

const char *layout_lv_tags(const struct layout *layout, const char *name)
{
	return lv_find(layout, name).tags;
}

/* ---- addresses ---- */

/*
 * What @host resolves to on any node, IPv4 first. Debian maps a node's own name to 127.0.1.1, so
 * the other nodes know better. With @owner, the address must be one of that node.
 */
static const char *address_find(const struct layout *layout, const struct plan_host *host,
				const struct surveyed_node *owner)
{
	const char *found = NULL;

	EACH_OF(node, layout, node)
		DOC_EACH(each, facts_resolved(node->facts, host->address ?: host->name)) {
			const char *address = doc_string(each);

			if (text_starts(address, "127.") || !strcmp(address, "::1") ||
			    strchr(address, '%') ||
			    (owner && !set_has(owner->addresses, address)))
				continue;
			if (!found || (strchr(found, ':') && !strchr(address, ':')))
				found = address;
		}
	return found;
}

/* The address that @node has in the cluster, or NULL. It serves if no other node is left to ask. */
static const char *configured_address(const struct layout_node *node)
{
	struct corosync_conf conf;

	if (!node->is_configured || node->plan->address)
		return NULL;
	corosync_conf_read(facts_file(node->facts, COROSYNC_CONF), &conf);
	EACH_OF(listed, &conf, node)
		if (set_has(node->facts->addresses, listed->address))
			return listed->address;
	return NULL;
}

static void node_address_find(struct layout *layout, struct layout_node *node)
{
	const struct layout_node *first = layout->node;

	node->address = address_find(layout, node->plan, node->facts) ?: configured_address(node);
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
	else if (node->plan->link && (!set_has(node->facts->addresses, node->plan->link) ||
				      !strcmp(node->plan->link, node->address)))
		layout_refuse(layout, "%s: %s is not another of its addresses than %s", node->name,
			      node->plan->link, node->address);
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
		if (set_has(node->facts->addresses, layout->quorum_address))
			layout_refuse(layout, "%s is the node %s: the quorum device must be "
				      "another machine", host->name, node->name);
}

/* ---- the existing cluster ---- */

/* Returns the number of nodes in its corosync.conf. */
static unsigned int node_identify(struct layout *layout, struct layout_node *node)
{
	struct corosync_conf conf;

	corosync_conf_read(facts_file(node->facts, COROSYNC_CONF), &conf);
	node->hostname = node->facts->hostname;
	for (const struct layout_node *other = layout->node; other < node; other++) {
		if (!strcmp(node->facts->boot_id, other->facts->boot_id))
			layout_refuse(layout, "%s and %s are the same machine", other->name,
				      node->name);
		else if (!strcmp(node->facts->machine_id, other->facts->machine_id))
			layout_refuse(layout, "%s and %s have the same /etc/machine-id: give the "
				      "clone its own; see machine-id(5)", other->name, node->name);
		else if (!strcasecmp(node->hostname, other->hostname))
			layout_refuse(layout, "%s and %s both have the host name %s", other->name,
				      node->name, node->hostname);
	}
	if (corosync_conf_is_unused(&conf))
		return 0;
	node->is_configured = !strcmp(conf.cluster, layout->plan->cluster);
	node->is_member = node->is_configured && !strcmp(node->facts->cluster, conf.cluster);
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
		unsigned int rank = node->is_absent ? 0 : node_identify(layout, node);

		if (node->is_member)
			rank += COROSYNC_NODES_MAX;
		else if (!node->is_configured || !node->facts->vg)
			rank = 0;
		if (rank > best)
			layout->reference = node;
		best = MAX(best, rank);
	}
}

static const struct plan *kept_plan_of(const struct layout *layout)
{
	const char *text = !layout->reference ? NULL :
		facts_file(layout->reference->facts, facts_plan_path(layout->plan->vg));
	struct plan *kept = text_alloc(sizeof(*kept));
	struct cm_errmsg ignored;

	if (text && plan_parse_lines(text, strlen(text), kept, &ignored))
		*kept = (struct plan){};
	return kept;
}

/* Is @name a name or an address of @node? */
static bool node_is_named(const struct layout_node *node, const char *name)
{
	return !strcasecmp(name, node->name) || set_has(node->facts->addresses, name) ||
	       !strcasecmp(text_short_host(name), node->hostname);
}

bool layout_node_is_listed(const struct layout_node *node, const struct corosync_node *listed)
{
	return node_is_named(node, listed->name) || node_is_named(node, listed->address);
}

/* ---- secrets ---- */

/*
 * The ID under which @dlm_conf has the arguments of @owner, or 0. A cluster that is built again
 * gives out new IDs, so the other arguments, such as the controller's address, have to tell.
 */
static unsigned int former_id(const struct layout *layout, const char *dlm_conf,
			      const struct layout_node *owner)
{
	const char *others = "";

	if (layout->reference)
		return owner->id;
	TEXT_EACH_WORD(word, owner->plan->fence_args, " ")
		if (!strstr(word, "=" PLAN_HIDDEN))
			text_join(&others, " ", word);
	return setting_fence_node(dlm_conf, others);
}

static const char *secret_find(const struct layout *layout, const char *key,
			       const struct layout_node *owner)
{
	EACH_OF(node, layout, node) {
		const char *dlm_conf = facts_file(node->facts, DLM_CONF), *secret;
		unsigned int id = owner ? former_id(layout, dlm_conf, owner) : 0;

		if (owner && (!id || (layout->reference && node != layout->reference)))
			continue;
		if ((secret = setting_fence_argument(dlm_conf, id, key)))
			return secret;
	}
	return NULL;
}

/* @words with the secrets from dlm.conf in place of asterisks. @owner is NULL for all nodes. */
static const char *secrets_restore(struct layout *layout, const char *words,
				   const struct layout_node *owner)
{
	const char *restored = "";

	TEXT_EACH_WORD(word, words, " ") {
		const char *key = text_part(word, strcspn(word, "=")), *secret;

		if (strcmp(word + strlen(key), "=" PLAN_HIDDEN) != 0) {
			text_join(&restored, " ", word);
			continue;
		}
		secret = secret_find(layout, key, owner);
		if (!secret)
			layout_refuse(layout, "no node has the secret for %s=%s%s: write it in "
				      "place of the asterisks", key, owner ? " of " : "",
				      owner ? owner->name : "");
		text_join(&restored, " ", text_printf("%s=%s", key, secret ?: ""));
	}
	return restored;
}

static void fence_args_derive(struct layout *layout)
{
	layout->agent_args = secrets_restore(layout, layout->plan->agent_args, NULL);
	EACH_OF(node, layout, node) {
		node->own_fence_args = secrets_restore(layout, node->plan->fence_args, node);
		node->fence_args = text_printf("%s %s", layout->agent_args, node->own_fence_args);
	}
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
		if (conf->nodes & hb_bit(nr) && node_is_named(node, conf->node[nr].name))
			return true;
	return false;
}

/* A node that has left keeps its entry, because a running cmirror-dlmd cannot forget one. */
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

static void nodes_list(const struct plan *plan, const struct survey *survey, struct layout *layout)
{
	*layout = (struct layout){ .plan = plan, .survey = survey, .node_count = plan->node_count };
	for (unsigned int i = 0; i < plan->node_count; i++)
		layout->node[i] = (struct layout_node){
			.plan = &plan->node[i], .name = plan->node[i].name,
			.hostname = text_short_host(plan->node[i].name),
			.facts = &survey->node[i], .is_absent = survey->is_absent[i] };
}

void layout_begin(const struct plan *plan, const struct survey *survey, struct layout *layout)
{
	nodes_list(plan, survey, layout);
	fence_args_derive(layout);
}

bool layout_of_fencing(const struct plan *plan, const struct survey *survey, struct layout *layout)
{
	struct corosync_conf *conf = &layout->corosync;

	nodes_list(plan, survey, layout);
	reference_choose(layout);
	if (!plan->agent || !layout->reference || !layout->reference->is_member)
		return false;
	corosync_conf_read(facts_file(layout->reference->facts, COROSYNC_CONF), conf);
	layout->quorum_address = conf->quorum_host;
	EACH_OF(node, layout, node) {
		EACH_OF(listed, conf, node)
			if (layout_node_is_listed(node, listed))
				node->id = listed->id;
		if (!node->id)
			return false;
	}
	fence_args_derive(layout);
	return conf->node_count == layout->node_count && !layout->problems;
}

void layout_make(const struct plan *plan, const struct survey *survey, struct layout *layout)
{
	struct cm_errmsg err;

	nodes_list(plan, survey, layout);
	layout->timeouts = timeouts_derive(plan, layout_command_timeout_s(layout));
	reference_choose(layout);
	layout->kept = kept_plan_of(layout);
	EACH_OF(node, layout, node)
		node_address_find(layout, node);
	quorum_address_find(layout);
	layout_corosync_derive(layout);
	if (!layout->problems)
		fence_args_derive(layout);
	layout_requirements_check(layout);
	if (!layout->problems && plan->fencing == FENCING_HEARTBEAT &&
	    !layout_cluster_conf(layout, &err))
		layout_refuse(layout, "%s", err.text);
	layout_luns_find(layout);
	if (!layout->problems)
		layout_queueing_check(layout);
}
