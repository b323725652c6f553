/* SPDX-License-Identifier: GPL-2.0-only */
/* what_if.c - the document that predicts a loss. cmirrorctl(8) specifies it. */
#include <inttypes.h>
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

/* ---- which PVs are lost ---- */

/* Does some VG declare that @ids stands for several arrays, as behind a gateway? */
static bool spans_domains(const struct merge *merge, const char *ids)
{
	const struct view_pv *last = NULL;

	/* The PVs of a VG stand together. */
	EACH_OF(pv, merge, pv) {
		if (!pv->listed->domain || !array_ids_overlap(ids, pv->ids))
			continue;
		if (last && last->vg == pv->vg &&
		    strcmp(last->listed->domain, pv->listed->domain) != 0)
			return true;
		last = pv;
	}
	return false;
}

/* Other PVs may be on the same array under another name, or under none. */
static void neighbors_lose(struct forecast *f, const struct view_pv *lost)
{
	const struct merge *merge = f->merge;
	bool is_gateway = spans_domains(merge, lost->ids);

	EACH_OF(pv, merge, pv)
		if (pv == lost || (!(is_gateway && pv->array->is_declared) &&
				   array_ids_overlap(lost->ids, pv->ids)))
			f->loss[pv - merge->pv] = PV_LOST_WITH_ARRAY;
}

void forecast_array(struct forecast *f, const struct view_array *array, bool is_ideal)
{
	json_auto_t *done = json_object();

	EACH_PV_OF(pv, f->merge, array) {
		f->loss[pv - f->merge->pv] = PV_LOST_WITH_ARRAY;
		if (*pv->ids && !set_has(done, pv->ids))
			neighbors_lose(f, pv);
		doc_set_add(done, pv->ids);
	}
	forecast_run(f, 0, is_ideal);
}

static bool pv_is_named(const struct view_pv *pv, const char *word)
{
	if (*word != '@')
		return *word && (!strcmp(pv->uuid, word) || !strcmp(pv->device ?: "", word));
	return !strcmp(pv->array->name, word + 1) ||
	       array_ids_hold(pv->ids, word + 1, strlen(word + 1));
}

/* Returns false if @word names no PV. */
static bool pvs_lose(struct forecast *f, const char *word)
{
	bool is_found = false;

	EACH_OF(pv, f->merge, pv) {
		enum pv_loss *loss = &f->loss[pv - f->merge->pv];

		if (!pv_is_named(pv, word))
			continue;
		if (*word == '@')
			neighbors_lose(f, pv);
		else if (*loss == PV_KEPT)
			*loss = PV_LOST_ALONE;
		is_found = true;
	}
	return is_found;
}

static const struct view_node *node_named(const struct merge *merge, const char *word)
{
	EACH_OF(node, merge, node)
		if (!strcmp(node->name, word) ||
		    !strcmp(merge_key("%" PRIu64, node->id).text, word))
			return node;
	return NULL;
}

/* ---- the answer ---- */

static json_t *lost_pvs_list(const struct forecast *f)
{
	json_auto_t *by_uuid = json_object();

	EACH_OF(pv, f->merge, pv) {
		enum pv_loss loss = f->loss[pv - f->merge->pv];

		if (loss != PV_KEPT)
			doc_set(by_uuid, pv->uuid, json_pack("{ss ss ss? sb}", "uuid", pv->uuid,
				"vg", pv->vg->name, "device", pv->device,
				"alone", loss == PV_LOST_ALONE));
	}
	return doc_sorted(by_uuid);
}

/* A node probes only the PVs of the VGs that it has started. */
static void unprobed_doubt(const struct forecast *f, uint64_t lost_nodes, json_t *doubts)
{
	for (size_t nr = 0; nr < f->merge->vg_count; nr++) {
		uint64_t probing = 0;

		EACH_OF(pv, &f->cluster, pv)
			probing |= pv->vg == nr ? pv->reached_by | pv->unreached_by : 0;
		if (probing && !(probing & ~lost_nodes) && (f->cluster.members & ~lost_nodes))
			doc_append(doubts, json_sprintf("VG %s: not started on any remaining node",
							f->merge->vg[nr]->name));
	}
}

json_t *what_if_answer(struct merge *merge, char *const *losses, struct cm_errmsg *err)
{
	name_set *nodes = merge_set_new(merge);
	struct forecast forecast;
	uint64_t lost_nodes = 0;
	json_t *doc;

	forecast_open(&forecast, merge);
	for (; *losses; losses++) {
		const struct view_node *node = node_named(merge, *losses);

		if (node) {
			doc_set_add(nodes, node->name);
			lost_nodes |= node->bit;
		} else if (!pvs_lose(&forecast, *losses)) {
			cm_err_set(err, "\"%s\" is no node, PV or @array; see cmirrorctl cluster "
				   "--all", *losses);
			return NULL;
		}
	}
	doc = json_pack("{si so so}", "format", OVERVIEW_FORMAT, "nodes", doc_sorted(nodes), "pvs",
			lost_pvs_list(&forecast));
	forecast_run(&forecast, lost_nodes, false);
	(void)json_object_update_new(doc, forecast_describe(&forecast, 0));
	unprobed_doubt(&forecast, lost_nodes, doc_set(doc, "doubts", merge_doubts(merge)));
	return doc;
}
