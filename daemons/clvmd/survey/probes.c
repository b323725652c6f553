/* SPDX-License-Identifier: GPL-2.0-only */
/* probes.c - publishes which PVs the monitor reaches. */
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/planner/planner.h"
#include "daemons/clvmd/survey/inventory.h"

#define PROBES_MAX_AGE_MS	10000U
#define REQUEST_PATH		INVENTORY_PROBES "-requested"

/* A probe is more recent than LVM's search, which may itself hang. */
static const char *reach_of(const struct model_pv *pv, const char *uuid)
{
	if (!pv->dev || pv->sum.is_pathless)
		return "unreachable";
	if (pv->sum.is_hung)
		return "hung";
	if (!pv->found_ms)
		return "unknown";
	return pv->found.is_unreadable || strcmp(pv->found.label, uuid) != 0 ? "unreachable" : "ok";
}

static void vg_add(json_t *vgs, const struct model_vg *vg, uint64_t now_ms)
{
	json_t *entry = doc_child(vgs, vg->name), *pvs = doc_child(entry, "pvs");
	const struct model_pv *pv;

	doc_set_text(entry, "uuid", vg->uuid);
	doc_set(entry, "is_used", json_boolean(vg->sum.is_used));
	doc_set(entry, "is_read", json_boolean(vg->metadata.ended_ms));
	doc_set(entry, "is_stuck", json_boolean(vg_read_is_stuck(vg, now_ms)));
	doc_set_number(entry, "unsynced_stop", vg->last_unsynced_stop);
	doc_set(entry, "lacks_metadata", json_boolean(vg->metadata.ended_ms && !vg->newest_stamp));
	dm_list_iterate_items(pv, &vg->pvs) {
		const char *uuid = *pv->uuid ? pv->uuid : pv->label;

		if (!*pv->uuid && (!*uuid || doc_get(pvs, uuid)))
			continue;
		doc_set_text(doc_child(pvs, uuid), "reach", reach_of(pv, uuid));
		doc_set_number(doc_child(pvs, uuid), "dev", pv->dev);
	}
}

bool probes_save(const struct model *model)
{
	static json_t *last;
	json_t *probes = json_object();
	const struct model_vg *vg;
	bool is_news;

	doc_set(probes, "is_cut_off", json_boolean(model->is_cut_off));
	doc_set_number(probes, "no_path_timeout", model->no_path_timeout_s);
	doc_set(probes, "is_local", json_boolean(model->is_local_provider));
	doc_set(probes, "is_list_stuck", json_boolean(vg_list_is_stuck(model, model->tick_ms)));
	dm_list_iterate_items(vg, &model->vgs)
		if (vg->lockspace || vg->sum.is_used)
			vg_add(doc_child(probes, "vgs"), vg, model->tick_ms);
	doc_copy(probes, last, "time_ms", NULL);
	is_news = !json_equal(probes, last);
	json_decref(last);
	last = probes;
	doc_set_number(probes, "time_ms", model->tick_ms);
	(void)doc_save(probes, INVENTORY_PROBES,
			FILE_CACHED);	/* an old file is reported as such */
	return is_news;
}

bool probes_are_recent(const json_t *probes)
{
	return probes && cm_clock_ms() < doc_number(probes, "time_ms") + PROBES_MAX_AGE_MS;
}

void probes_request(void)
{
	(void)mknod(REQUEST_PATH, S_IFREG | 0600, 0);	/* a failure only delays the probes */
}

bool probes_request_take(void)
{
	return !unlink(REQUEST_PATH);
}
