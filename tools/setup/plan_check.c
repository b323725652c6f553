/* SPDX-License-Identifier: GPL-2.0-only */
/* plan_check.c - whether the lines of a plan together describe a cluster that protects its data. */
#include <inttypes.h>
#include <string.h>

#include "lib/format/heartbeat.h"
#include "tools/setup/plan.h"
#include "tools/support/redact.h"

int plan_refuse(struct cm_errmsg *err, unsigned int line, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	cm_err_setv(err, fmt, args);
	va_end(args);
	if (line)
		cm_err_wrap(err, "line %u", line);
	return -EINVAL;
}

static unsigned int nodes_in(const struct plan *plan, const char *site)
{
	unsigned int count = 0;

	EACH_OF(node, plan, node)
		count += text_equal(node->site, site);
	return count;
}

static unsigned int luns_in(const struct plan *plan, const char *domain)
{
	unsigned int count = 0;

	EACH_OF(lun, plan, lun)
		count += !lun->is_heartbeat && text_equal(lun->domain, domain);
	return count;
}

static unsigned int name_count_new(const char **seen, const char *name)
{
	if (!name || text_has_word(*seen, name))
		return 0;
	text_join(seen, " ", name);
	return 1;
}

unsigned int plan_site_count(const struct plan *plan)
{
	const char *seen = "";
	unsigned int count = 0;

	EACH_OF(node, plan, node)
		count += name_count_new(&seen, node->site);
	return count;
}

static unsigned int domain_count(const struct plan *plan)
{
	const char *seen = "";
	unsigned int count = 0;

	EACH_OF(lun, plan, lun)
		count += name_count_new(&seen, lun->domain);
	return count;
}

int plan_check_nodes(struct plan *plan, struct cm_errmsg *err)
{
	unsigned int votes = plan->node_count + (plan->quorum_device.name != NULL);

	if (plan->node_count < 2)
		return plan_refuse(err, plan->node[0].line, "a cluster needs at least two nodes, "
				   "as in \"nodes: n1 n2\"");
	if (plan->quorum_device.name && plan->node_count % 2)
		return plan_refuse(err, plan->quorum_device.line, "a quorum device needs an even "
				   "number of nodes, and there are %u", plan->node_count);
	EACH_OF(node, plan, node)
		if (!node->link != !plan->node->link)
			return plan_refuse(err, 0, "a second link needs all nodes: add \"link %s: "
					   "IP\"", node->link ? plan->node->name : node->name);
	if (!plan_site_count(plan))
		return 0;
	EACH_OF(node, plan, node)
		if (!node->site)
			return plan_refuse(err, node->line, "%s has no site, unlike other nodes: "
					   "write \"nodes SITE: %s\"", node->name, node->name);
	if (plan_site_count(plan) == 1)
		return plan_refuse(err, plan->node[0].line, "all nodes are in one site: write "
				   "\"nodes:\" without its name");
	EACH_OF(node, plan, node)
		if (2 * nodes_in(plan, node->site) >= votes)
			return plan_refuse(err, node->line, "the cluster would lose quorum with "
					   "site %s: give both sites the same number of nodes, and "
					   "add \"quorum-device: HOST\" in a third location",
					   node->site);
	return 0;
}

int plan_check_luns(struct plan *plan, struct cm_errmsg *err)
{
	unsigned int domains = domain_count(plan), sites_with_luns = 0;
	unsigned int places = domains ?: luns_in(plan, NULL);
	const char *seen = "";

	if (!places)
		return plan_refuse(err, 0, "the LUNs are missing: add \"luns: DEVICE DEVICE\"");
	EACH_OF(lun, plan, lun) {
		if (lun->is_heartbeat)
			continue;
		if (!lun->domain && (domains || plan_site_count(plan)))
			return plan_refuse(err, lun->line, "%s needs the name of its site or array "
					   "too: write \"luns NAME: %s\"", lun->path, lun->path);
		if (lun->domain && nodes_in(plan, lun->domain))
			sites_with_luns += name_count_new(&seen, lun->domain);
	}
	EACH_OF(node, plan, node)
		if (node->site && sites_with_luns < 2 && !luns_in(plan, node->site))
			return plan_refuse(err, node->line, "site %s has no LUN: add \"luns %s: "
					   "DEVICE\"", node->site, node->site);
	if (places <= plan->mirrors)
		return plan_refuse(err, plan->mirrors_line ?: plan->lun[0].line, "a mirror with %u "
				   "legs needs LUNs on %u arrays", plan->mirrors + 1,
				   plan->mirrors + 1);
	if (plan->preferred && !luns_in(plan, plan->preferred))
		return plan_refuse(err, plan->preferred_line, "no LUN is in site %s",
				   plan->preferred);
	EACH_OF(node, plan, node)
		if (!plan->preferred && node->site && luns_in(plan, node->site))
			plan->preferred = node->site;
	return 0;
}

static int agent_check(const struct plan *plan, struct cm_errmsg *err)
{
	EACH_OF(node, plan, node) {
		if (!node->fence_args)
			return plan_refuse(err, plan->fencing_line, "the agent cannot tell which "
					   "machine is %s: add a line such as \"fence %s: "
					   "ip=ADDRESS\"", node->name, node->name);
		for (const struct plan_host *other = plan->node; other < node; other++)
			if (!strcmp(other->fence_args, node->fence_args))
				return plan_refuse(err, plan->fencing_line, "%s and %s have the "
						   "same fence arguments", other->name, node->name);
	}
	return 0;
}

int plan_check_fencing(struct plan *plan, struct cm_errmsg *err)
{
	unsigned int regions = 0, line = plan->fencing_line;

	EACH_OF(lun, plan, lun)
		regions += lun->is_heartbeat;
	if (!plan->fencing)
		return plan_refuse(err, 0, "the fencing is missing: add \"fence: AGENT "
				   "KEY=VALUE\" or \"heartbeat: DEVICE DEVICE DEVICE\"");
	if (plan->watchdog && plan->fencing != FENCING_HEARTBEAT)
		return plan_refuse(err, plan->watchdog_line, "only heartbeat uses a watchdog");
	if (plan->fencing == FENCING_AGENT)
		return agent_check(plan, err);
	EACH_OF(node, plan, node)
		if (node->fence_args)
			return plan_refuse(err, line, "this fencing needs no agent: remove the "
					   "line \"fence %s:\"", node->name);
	if (plan->fencing == FENCING_PACEMAKER && plan->file_system_count)
		return plan_refuse(err, plan->file_system[0].line, "Pacemaker has to mount the "
				   "file systems of its cluster: remove this line");
	if (plan->fencing == FENCING_HEARTBEAT &&
	    (regions % 2 == 0 || regions > HB_CLUSTER_REGIONS_MAX ||
	     (regions == 1 && plan->mirrors)))
		return plan_refuse(err, line, "to survive the loss of an array, write \"heartbeat: "
				   "DEVICE DEVICE DEVICE\" with 3 or 5 small LUNs, not %u",
				   regions);
	return 0;
}

int plan_check(struct plan *plan, struct cm_errmsg *err)
{
	uint64_t least_mib = (uint64_t)GFS2_MIB_PER_NODE * plan->node_count;

	if (!plan->cluster)
		return plan_refuse(err, 0, "the cluster has no name: add \"cluster: NAME\"");
	if (plan->file_system_count && !plan->mirrors)
		return plan_refuse(err, plan->mirrors_line, "setup puts GFS2 only on mirrors");
	EACH_OF(fs, plan, file_system)
		if (fs->size_mib && fs->size_mib < least_mib)
			return plan_refuse(err, fs->line, "GFS2 for %u nodes needs at least "
					   "%" PRIu64 "M", plan->node_count, least_mib);
	return plan_check_nodes(plan, err) ?: plan_check_luns(plan, err) ?:
	       plan_check_fencing(plan, err);
}

/* ---- secrets ---- */

/* Returns the value of @word if it is KEY=SECRET, or NULL. The path of a secret is no secret. */
static const char *secret_of(const char *word)
{
	size_t len = strcspn(word, "=");
	const char *key = text_part(word, len);

	if (!word[len] || !word[len + 1] || strcasestr(key, "script") || strcasestr(key, "file"))
		return NULL;
	return redact_is_secret_name(word, len) ? word + len + 1 : NULL;
}

static const char *all_arguments(const struct plan *plan)
{
	const char *words = plan->agent_args ?: "";

	EACH_OF(node, plan, node)
		text_join(&words, " ", node->fence_args ?: "");
	return words;
}

bool plan_has_secret(const struct plan *plan)
{
	TEXT_EACH_WORD(word, all_arguments(plan), " ")
		if (secret_of(word) && strcmp(secret_of(word), PLAN_HIDDEN) != 0)
			return true;
	return false;
}

static const char *replace_all(const char *text, const char *old, const char *new)
{
	const char *result = "";

	for (const char *at; (at = strstr(text, old)); text = at + strlen(old))
		text_add(&result, "%.*s%s", (int)(at - text), text, new);
	return text_printf("%s%s", result, text);
}

const char *plan_hide_arguments(const char *text)
{
	const char *result = "";

	while (*text) {
		size_t len = strcspn(text, TEXT_BLANKS "\n"), gap = text[len] != '\0';
		const char *word = text_part(text, len), *secret = secret_of(word);

		text_add(&result, "%.*s%s%.*s", (int)(secret ? (size_t)(secret - word) : len), word,
			 secret ? PLAN_HIDDEN : "", (int)gap, text + len);
		text += len + gap;
	}
	return result;
}

const char *plan_hide_secrets(const char *arguments, const char *text)
{
	TEXT_EACH_WORD(word, arguments, " \n")
		if (secret_of(word))
			text = replace_all(text, secret_of(word), PLAN_HIDDEN);
	return text;
}
