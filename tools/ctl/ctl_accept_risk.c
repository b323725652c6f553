/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_accept_risk.c - accept-risk: tags an LV with its present risks, so that new ones warn. */
#include <errno.h>
#include <string.h>

#include "lib/mirror/vg_policy.h"
#include "tools/ctl/ctl_cluster.h"
#include "tools/ctl/ctl_command.h"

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
	struct words command = { 3, { "lvchange", "-qq", name } };
	json_auto_t *kinds = json_array();
	char option[FINDING_END][64];

	for (enum finding_id id = FINDING_NONE; id < FINDING_END; id++) {
		if (removes ? finding_class(id) != CLASS_RISK :
			      !doc_get(doc_get(lv, "risks"), finding_kind(id)))
			continue;
		(void)snprintf(option[id], sizeof(option[id]), "--%stag=" POLICY_TAG_ACCEPT "%s",
			       removes ? "del" : "add", finding_kind(id));
		word_add(&command, option[id]);
		doc_append(kinds, json_string(finding_kind(id)));
	}
	if (!command_run(&command))
		return false;
	printf("%s: accepted risks: %s.\n", name,
	       removes ? "none" : doc_list(kinds, SIZE_MAX).text);
	return true;
}

int verb_accept_risk(const struct call *call, struct cm_errmsg *err)
{
	json_auto_t *view = NULL;
	int r = cluster_view_get(&view, err);

	for (char **name = call->names; !r && *name; name++) {
		const json_t *lv = lv_find(view, name_as_lv(*name).text);

		if (lv && (call->removes || doc_get(lv, "risks")))
			continue;
		cm_err_set(err, "%s %s; see cmirrorctl cluster", *name,
			   lv ? "has no risk to accept" : "is no known mirror or snapshot");
		return -ENOENT;
	}
	for (char **name = call->names; !r && *name; name++)
		if (!tags_change(lv_find(view, name_as_lv(*name).text), call->removes))
			return EXIT_FAILED;
	return r;
}
