/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_node.c - collects and judges those facts of this node that health depends on. */
#include <stddef.h>
#include <string.h>

#include "base/file.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/daemon/paths.h"
#include "lib/report/collect/collect.h"
#include "lib/report/rules/judge.h"

/* The file holds a struct, which another release may lay out in another way. */
#define SAVED_FILES	"settings-files-" CM_VERSION
#define LOCAL_CHECKS	(CHECK_BIT(CONF) | CHECK_BIT(CMIRRORD))

/* Each has a check, since it may hang. The first is the only one without a cluster. */
static const struct source {
	const char *name;
	enum fact_section section;
} sources[] = {
	{ "files", SECTION_FILES }, { "corosync", SECTION_COROSYNC }, { "dlm", SECTION_DLM },
	{ "heartbeat", SECTION_HEARTBEAT }, { "lvmlockd", SECTION_LVMLOCKD },
	{ "fstab", SECTION_FSTAB },
};

static size_t source_count;
static struct node_facts *shared;	/* the checks write here, even when they are late */

void survey_node_start(void)
{
	struct fence_devices devices = {};

	(void)!fence_devices_read(true, &devices);	/* each report tries again */
}

/* ---- in the child ---- */

static size_t files_bytes(const struct file_facts *files)
{
	return offsetof(struct file_facts, resource) +
	       files->resource_count * sizeof(files->resource[0]);
}

static int source_check(const char *name, json_t *)
{
	const struct source *source = sources;
	struct cm_errmsg err = { "" };
	int r;

	while (source->name != name)
		source++;
	r = section_read(shared, source->section, &err);
	node_facts_note(shared, source->section, r, err.text);
	if (source->section == SECTION_FILES)
		(void)file_replace(INVENTORY_DIR, SAVED_FILES, FILE_CACHED, &shared->files,
				   files_bytes(&shared->files));
	return 0;
}

void survey_node_ask(struct checks *checks, bool is_clustered)
{
	shared = node_facts_new();
	source_count = is_clustered ? CM_ARRAY_COUNT(sources) : 1;
	for (size_t i = 0; i < source_count; i++)
		checks_add(checks, sources[i].name, source_check, sources[i].name);
}

/* ---- the facts ---- */

static void section_take(struct node_facts *facts, struct checks *checks,
			 const struct source *source)
{
	enum fact_section section = source->section;
	struct section_place place = section_place(section);
	int r = checks_result(checks, source->name);

	if (r) {
		node_facts_note(facts, section, r, NULL);
		return;
	}
	facts->status[section] = shared->status[section];
	if (fact_is_known(facts, section))
		memcpy((char *)facts + place.offset, (char *)shared + place.offset,
		       section == SECTION_FILES ? files_bytes(&shared->files) : place.bytes);
}

/* A check that is late still ends, and serves the next report. */
static void files_recall(struct node_facts *facts)
{
	ssize_t bytes = file_head(INVENTORY_DIR "/" SAVED_FILES, &facts->files,
				  sizeof(facts->files));

	if (bytes > 0 && (size_t)bytes == files_bytes(&facts->files))
		node_facts_note(facts, SECTION_FILES, 0, NULL);
	else
		memset(&facts->files, 0, sizeof(facts->files));
}

/* ---- the report ---- */

static void findings_add(json_t *doc, const struct node_facts *facts, uint32_t checks)
{
	FINDINGS_AUTO findings = node_judge(facts, checks);

	EACH_OF(finding, &findings, finding) {
		enum finding_id id = finding->id;
		json_t *added;

		if (!finding_is_for_health(finding))
			continue;
		added = survey_finding(finding_is_of_setup(id) ? doc_child(doc, "setup") : doc, id,
				       finding->advice, "%s", finding->text);
		if (finding->nodeid)
			doc_set_number(added, "node", finding->nodeid);
	}
}

static void peers_add(json_t *doc, const struct node_facts *facts)
{
	const struct membership *cluster = &facts->corosync.cluster;

	EACH_OF(node, cluster, node) {
		json_t *peer = survey_peer(doc, node->id, node->name);

		/* What cmirrord has said of a node stays. */
		if (!doc_get(peer, "member"))
			doc_set(peer, "member", json_boolean(node->is_member));
		doc_set_number(peer, "votes", node->votes);
		if (facts->corosync.is_standby[node - cluster->node])
			doc_set(peer, "standby", json_true());
		/* dlm_controld keeps a failed node in the lockspaces, even if it ran no mirror. */
		if (!doc_flag(peer, "member") && daemon_runs(facts, DAEMON_DLM_CONTROLD) &&
		    facts_have_lock_holder(facts, node->id))
			doc_set(peer, "lost", json_true());
		if (facts->kernel.fence_error_nodeid == node->id)
			doc_set_text(peer, "fence_error", facts->kernel.fence_error);
	}
	if (fact_is_known(facts, SECTION_COROSYNC))
		doc_set(doc, "quorum", json_pack("{sI sI sI}", "votes", (json_int_t)cluster->votes,
						 "needed", (json_int_t)cluster->quorum,
						 "tie_breaker", (json_int_t)cluster->tie_breaker));
	EACH_OF(region, &facts->heartbeat, region)
		if (region->is_cluster_region)
			doc_append(doc_array(doc, "regions"),
				   json_pack("{ss sb}", "ids", region->ids.text, "failed",
					     region->has_failed));
}

static void setup_add(json_t *doc, const struct file_facts *files)
{
	json_t *setup = doc_child(doc, "setup"), *settings = doc_child(setup, "settings");

	EACH_OF(setting, files, setting)
		doc_set_text(settings, setting->key, setting->value);
	doc_copy(settings, doc, "use_lvmlockd", "snapshot_autoextend", NULL);
	EACH_OF(resource, files, resource) {
		const struct cib_volume *volume = &resource->volume;

		doc_set_add(doc_child(doc_child(setup, "resources"), volume->vg), volume->id);
		if (!resource->starts_degraded)
			doc_append(doc_array(setup, "strict_resources"),
				   json_pack("{ss ss ss}", "id", volume->id, "vg", volume->vg, "lv",
					     volume->lv));
	}
}

void survey_node(json_t *doc, struct checks *checks, struct node_facts *facts)
{
	bool is_clustered = source_count > 1;

	for (size_t i = 0; i < source_count; i++)
		section_take(facts, checks, &sources[i]);
	node_facts_note(facts, SECTION_KERNEL, kernel_facts_read(facts, NULL), NULL);
	if (!fact_is_known(facts, SECTION_FILES))
		files_recall(facts);
	if (!fact_is_known(facts, SECTION_FILES))
		survey_silence(doc, "the local disk");
	findings_add(doc, facts, is_clustered ? HEALTH_CHECKS : LOCAL_CHECKS);
	if (!is_clustered)
		return;
	peers_add(doc, facts);
	setup_add(doc, &facts->files);
}
