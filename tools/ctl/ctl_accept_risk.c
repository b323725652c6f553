/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_accept_risk.c - accept-risk: records the present risks as tags, so that new ones warn. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/mirror/vg_policy.h"
#include "tools/ctl/ctl_cluster.h"
#include "tools/ctl/ctl_command.h"
#include "tools/ctl/ctl_doctor.h"
#include "tools/ctl/ctl_inventory.h"

#define VIEW_LAG_MS	30000U
#define VIEW_POLL_MS	300

/* 0 if the metadata cannot be read. */
static uint64_t seqno_read(const char *vg)
{
	CONFIG_AUTO *tree = NULL;
	struct cm_errmsg ignored;
	char *text, path[300];

	if (inventory_text_read(vg, &text, &ignored))
		return 0;
	tree = metadata_parse_head(text);
	free(text);
	if (!tree)
		return 0;
	(void)snprintf(path, sizeof(path), "%s/seqno", vg);
	return (uint64_t)dm_config_tree_find_int64(tree, path, 0);
}

static bool view_is_behind(const json_t *view, const char *vg, uint64_t seqno)
{
	DOC_EACH(entry, doc_get(view, "vgs"))
		if (doc_is(entry, "name", vg))
			return doc_number(entry, "seqno") < seqno;
	/* The VG exists, so it may only be missing because a node is too busy to report. */
	DOC_EACH(node, doc_get(view, "nodes"))
		if (seqno && doc_is(node, "state", "unknown"))
			return true;
	return false;
}

/* The view follows the metadata within seconds, and the command before may have made the risk. */
static int view_catch_up(json_t **view, const char *name, struct cm_errmsg *err)
{
	struct name_lv vg = name_as_lv(name);
	char *slash = strchr(vg.text, '/');
	uint64_t seqno, end_ms;
	int r = 0;

	if (!slash || finding_of(name))
		return 0;
	*slash = '\0';
	seqno = seqno_read(vg.text);
	end_ms = cm_clock_ms() + VIEW_LAG_MS;
	while (!r && view_is_behind(*view, vg.text, seqno) && cm_clock_ms() < end_ms) {
		(void)poll(NULL, 0, VIEW_POLL_MS);
		json_decref(*view);
		*view = NULL;
		r = cluster_view_get(view, err);
	}
	return r;
}

/* A mirrored snapshot is in both lists, and has its risks as a snapshot. */
static const json_t *lv_find(const json_t *view, const char *name)
{
	static const char *const lists[] = { "snapshots", "mirrors" };

	for (size_t i = 0; i < CM_ARRAY_COUNT(lists); i++)
		DOC_EACH(lv, doc_get(view, lists[i]))
			if (doc_is(lv, "name", name))
				return lv;
	return NULL;
}

static bool tags_change(const json_t *lv, bool removes)
{
	const char *name = doc_text(lv, "name");
	ARGS_AUTO command = args_of("lvchange", "-qq", name);
	json_auto_t *kinds = json_array();

	for (enum finding_id id = FINDING_NONE; id < FINDING_DOCTOR_FIRST; id++) {
		if (removes ? finding_class(id) != CLASS_RISK :
			      !doc_get(doc_get(lv, "risks"), finding_kind(id)))
			continue;
		args_addf(&command, "--%stag=" POLICY_TAG_ACCEPT "%s", removes ? "del" : "add",
			  finding_kind(id));
		doc_append(kinds, json_string(finding_kind(id)));
	}
	if (!command_run(&command))
		return false;
	printf("%s: accepted risks: %s.\n", name,
	       removes ? "none" : doc_list(kinds, SIZE_MAX).text);
	return true;
}

/* ---- the risks of the nodes' setup, which are named by their kind ---- */

static void doctor_risks_add(json_t *risks, const char *kind)
{
	FINDINGS_AUTO findings = doctor_examine();

	EACH_OF(finding, &findings, finding)
		if (finding_is_risk(finding) && !strcmp(finding->kind, kind))
			doc_set_add(risks, finding->risk);
}

/* Returns a new array of the "KIND:SUBJECT" that are present, or with @removes accepted. */
static json_t *setup_risks(const json_t *view, enum finding_id id, bool removes)
{
	static const char *const lists[] = { "problems", "notices" };
	const char *kind = finding_kind(id);
	json_auto_t *risks = json_object();

	if (removes) {
		DOC_EACH(risk, doc_get(view, "accepted_risks"))
			if (!strncmp(doc_string(risk), kind, strlen(kind)) &&
			    doc_string(risk)[strlen(kind)] == ':')
				doc_set_add(risks, doc_string(risk));
		return doc_sorted(risks);
	}
	for (size_t i = 0; i < CM_ARRAY_COUNT(lists) && finding_class(id) == CLASS_RISK; i++)
		DOC_EACH(entry, doc_get(view, lists[i]))
			DOC_EACH(risk, doc_get(entry, "risks"))
				if (doc_is(entry, "kind", kind))
					doc_set_add(risks, doc_string(risk));
	doctor_risks_add(risks, kind);
	return doc_sorted(risks);
}

/* On every started VG, so that it outlasts the removal of one. */
static bool setup_tags_change(const json_t *view, const char *kind, const json_t *risks,
			      bool removes)
{
	ARGS_AUTO command = args_of("vgchange", "-qq");

	DOC_EACH(risk, risks)
		args_addf(&command, "--%stag=" POLICY_TAG_ACCEPT "%s", removes ? "del" : "add",
			  doc_string(risk));
	DOC_EACH(vg, doc_get(view, "vgs"))
		args_add(&command, doc_text(vg, "name"));
	if (json_array_size(risks) && !command_run(&command))
		return false;
	printf("%s: accepted risks: %s.\n", kind,
	       removes ? "none" : doc_list(risks, SIZE_MAX).text);
	return true;
}

/* NULL, or why @name is refused. The risks of a kind are entered in @kinds. */
static const char *refusal(const json_t *view, const char *name, bool removes, json_t *kinds)
{
	const json_t *lv = lv_find(view, name_as_lv(name).text);
	enum finding_id id = finding_of(name);
	const json_t *risks;

	if (lv)
		return removes || doc_get(lv, "risks") ? NULL : "has no risk to accept";
	if (!id)
		return "is no known mirror or snapshot";
	if (!json_array_size(doc_get(view, "vgs")))
		return "can be accepted only while a shared VG is started";
	risks = doc_set(kinds, name, setup_risks(view, id, removes));
	return removes || json_array_size(risks) ? NULL : "is no present risk of a node's setup";
}

int verb_accept_risk(const struct call *call, struct cm_errmsg *err)
{
	json_auto_t *view = NULL, *kinds = json_object();
	int r = cluster_view_await(&view, err);

	for (char **name = call->names; !r && *name; name++)
		r = view_catch_up(&view, *name, err);
	for (char **name = call->names; !r && *name; name++) {
		const char *why = refusal(view, *name, call->removes, kinds);

		if (!why)
			continue;
		cm_err_set(err, "%s %s; see cmirrorctl %s", *name, why,
			   finding_of(*name) ? "doctor" : "cluster");
		return -ENOENT;
	}
	for (char **name = call->names; !r && *name; name++) {
		const json_t *lv = lv_find(view, name_as_lv(*name).text);

		if (lv ? !tags_change(lv, call->removes) :
			 !setup_tags_change(view, *name, doc_get(kinds, *name), call->removes))
			return EXIT_FAILED;
	}
	return r;
}
