/* SPDX-License-Identifier: GPL-2.0-only */
/* what_if.c - the document that predicts a loss. cmirrorctl(8) specifies it. */
#include <string.h>

#include "lib/device/array_id.h"
#include "lib/report/overview/forecast.h"

static json_t *lv_describe(const struct forecast *f, size_t nr, enum cause cause)
{
	json_t *lv = json_object();

	doc_set_text(lv, "name", f->lv[nr].name);
	doc_set_text(lv, "type", f->lv[nr].type);
	doc_set(lv, "active", json_boolean(f->cluster.lv[nr].active_on));
	doc_set_text(lv, "outcome", outcome_word(cause_outcome(cause)));
	doc_set_text(lv, "cause", cause_word(cause));
	doc_set_text(lv, "text", cause_text(cause));
	return lv;
}

json_t *forecast_describe(const struct forecast *f, size_t max)
{
	json_auto_t *worst_first = json_object();
	size_t count[OUTCOME_END] = { 0 };
	json_t *doc = json_object();

	for (enum cause cause = CAUSE_END; cause--;) {
		for (size_t nr = 0; nr < f->cluster.lv_count; nr++) {
			if (cause_worst(f->fate[nr].all) != cause)
				continue;
			count[cause_outcome(cause)]++;
			if (!max || (cause && json_object_size(worst_first) < max))
				doc_set(worst_first,
					merge_key("%u %s", CAUSE_END - cause, f->lv[nr].name).text,
					lv_describe(f, nr, cause));
		}
	}
	for (enum outcome outcome = 0; outcome < OUTCOME_END; outcome++)
		doc_set_number(doc_child(doc, "counts"), outcome_word(outcome), count[outcome]);
	doc_set(doc, "lvs", doc_sorted(worst_first));
	return doc;
}

static bool pv_is_named(const struct merge *merge, const json_t *array, const json_t *pv,
			const char *word)
{
	const char *ids = doc_text(merge->pv_ids, doc_text(pv, "uuid"));

	if (*word != '@')
		return *word && (doc_is(pv, "uuid", word) || doc_is(pv, "device", word));
	return doc_is(array, "name", word + 1) || array_ids_hold(ids, word + 1, strlen(word + 1));
}

static void pv_lose(json_t *pvs, const json_t *pv, bool is_alone)
{
	json_t *lost = doc_child(pvs, doc_text(pv, "uuid"));

	doc_copy(lost, pv, "uuid", "vg", "device", NULL);
	if (!is_alone || !doc_get(lost, "alone"))
		doc_set(lost, "alone", json_boolean(is_alone));
}

static bool pv_reports(const struct merge *merge, const char *uuid, const char *ids)
{
	return array_ids_overlap(ids, doc_text(merge->pv_ids, uuid));
}

/* Whether some VG declares that @ids stands for several arrays, as behind a gateway. */
static bool spans_domains(const struct merge *merge, const char *ids)
{
	DOC_EACH_MEMBER(vg, merge->vgs) {
		const char *domain = NULL;

		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs")) {
			if (!doc_get(pv, "domain") || !pv_reports(merge, DOC_KEY(pv), ids))
				continue;
			if (domain && !doc_is(pv, "domain", domain))
				return true;
			domain = doc_text(pv, "domain");
		}
	}
	return false;
}

/* Other PVs may be on the same array under another name, or under none. */
static void neighbors_lose(const struct merge *merge, const json_t *lost, json_t *pvs)
{
	const char *ids = doc_text(merge->pv_ids, doc_text(lost, "uuid"));
	bool is_gateway = spans_domains(merge, ids);

	pv_lose(pvs, lost, false);
	DOC_EACH_MEMBER(array, merge->arrays)
		DOC_EACH(pv, doc_get(array, "pvs"))
			if (!(is_gateway && doc_is(array, "basis", "declared")) &&
			    pv_reports(merge, doc_text(pv, "uuid"), ids))
				pv_lose(pvs, pv, false);
}

void forecast_array(struct forecast *f, const json_t *array, bool is_ideal)
{
	json_auto_t *pvs = json_object();
	json_auto_t *done = json_object();
	json_auto_t *list = NULL;

	DOC_EACH(pv, doc_get(array, "pvs")) {
		const char *ids = doc_text(f->merge->pv_ids, doc_text(pv, "uuid"));

		pv_lose(pvs, pv, false);
		if (*ids && !doc_get(done, ids))
			neighbors_lose(f->merge, pv, pvs);
		doc_set_add(done, ids);
	}
	list = doc_sorted(pvs);
	forecast_run(f, list, 0, is_ideal);
}

/* A node probes only the PVs of the VGs that it has started. */
static void unprobed_doubt(const struct forecast *f, uint64_t lost_nodes, json_t *doc)
{
	DOC_EACH_MEMBER(vg, f->merge->vgs) {
		size_t nr = doc_number(doc_get(f->index, "vgs"), DOC_KEY(vg)) - 1;
		const struct survival_pv *pv = f->cluster.pv;
		uint64_t probing = 0;

		for (; pv < f->cluster.pv + f->cluster.pv_count; pv++)
			probing |= pv->vg == nr ? pv->reached_by | pv->unreached_by : 0;
		if (probing && !(probing & ~lost_nodes) && (f->cluster.members & ~lost_nodes))
			doc_append(doc_array(doc, "doubts"),
				   json_sprintf("VG %s: not started on any remaining node",
						doc_text(vg, "name")));
	}
}

/* Returns false if @word names nothing. */
static bool loss_add(const struct merge *merge, const char *word, json_t *pvs, json_t *nodes)
{
	bool is_found = false;

	DOC_EACH_MEMBER(node, merge->nodes) {
		if (strcmp(DOC_KEY(node), word) != 0 && !doc_is(node, "name", word))
			continue;
		doc_set_add(nodes, doc_text(node, "name"));
		return true;
	}
	DOC_EACH_MEMBER(array, merge->arrays) {
		DOC_EACH(pv, doc_get(array, "pvs")) {
			if (!pv_is_named(merge, array, pv, word))
				continue;
			if (*word == '@')
				neighbors_lose(merge, pv, pvs);
			else
				pv_lose(pvs, pv, true);
			is_found = true;
		}
	}
	return is_found;
}

json_t *what_if_answer(const struct merge *merge, char *const *losses, struct cm_errmsg *err)
{
	json_auto_t *nodes = json_object();
	json_auto_t *pvs = json_object();
	struct forecast forecast;
	uint64_t lost_nodes = 0;
	json_t *doc;

	for (; *losses; losses++) {
		if (loss_add(merge, *losses, pvs, nodes))
			continue;
		cm_err_set(err, "\"%s\" is no node, PV or @array; see cmirrorctl cluster --all",
			   *losses);
		return NULL;
	}
	doc = json_pack("{si so so}", "format", OVERVIEW_FORMAT, "nodes", doc_sorted(nodes), "pvs",
			doc_sorted(pvs));
	forecast_open(&forecast, merge);
	DOC_EACH_MEMBER(node, nodes)
		lost_nodes |= forecast_node(&forecast, DOC_KEY(node));
	forecast_run(&forecast, doc_get(doc, "pvs"), lost_nodes, false);
	(void)json_object_update_new(doc, forecast_describe(&forecast, 0));
	unprobed_doubt(&forecast, lost_nodes, doc);
	forecast_close(&forecast);
	return doc;
}
