/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_volumes.c - adds the state of what runs here to the LVs of the inventory. */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/daemon/ctl.h"
#include "lib/report/findings.h"
#include "lib/report/snapshots.h"

#define MAP_CELLS	64U
#define MAPS_MS		200U	/* for all maps together */

struct pass {
	json_t *doc;
	struct report *report;
	json_t *records;	/* log UUID -> { uuid, name, exclusive } */
	json_t *groups;		/* kind -> severity -> each PV -> { more } of a finding */
};

static void unknown_set(const struct pass *pass, const char *dm_uuid)
{
	json_t *lv = doc_get(doc_get(pass->doc, "mirrors"), dm_uuid);

	if (lv)
		doc_set_text(doc_child(lv, "live"), "health", "unknown");
}

static json_t *record_load(const char *dm_uuid)
{
	struct record record;
	json_t *entry;

	if (record_read(dm_uuid, &record) || record.phase == RECORD_DOWN ||
	    record.phase == RECORD_UNLOCKING)
		return NULL;
	entry = json_object();
	doc_set_text(entry, "log", record.log_uuid);
	doc_printf(entry, "name", "%s/%s", record.vg, record.lv);
	doc_set(entry, "exclusive", json_boolean(record.is_exclusive));
	return entry;
}

static void records_add(const struct pass *pass)
{
	json_auto_t *records = dir_cache_load(RECORD_DIR, 0, INVENTORY_DIR "/records", record_load);

	DOC_EACH_MEMBER(record, records) {
		doc_set_text(record, "uuid", DOC_KEY(record));
		doc_set(pass->records, doc_text(record, "log"), json_incref(record));
		if (!pass->report->life || pass->report->orphan_count)
			unknown_set(pass, DOC_KEY(record));
	}
}

/* A table that clvmd has not loaded is known only by its log. */
static json_t *lv_of(const struct pass *pass, const struct report_mirror *mirror)
{
	const json_t *record = doc_get(pass->records, mirror->uuid);

	return doc_child(doc_child(pass->doc, "mirrors"),
			 record ? doc_text(record, "uuid") : mirror->uuid);
}

/* By its id, because the inventory may be from before a conversion. */
static json_t *listed_leg(const json_t *lv, const struct report_mirror *mirror, uint32_t nr)
{
	if (!mirror->has_leg_states)
		return json_array_get(doc_get(lv, "legs"), nr);
	DOC_EACH(leg, doc_get(lv, "legs"))
		if (doc_number(leg, "id") == mirror->leg_set.id[nr])
			return leg;
	return NULL;
}

static const char *leg_state(const struct report_mirror *mirror, const struct report_leg *leg)
{
	if (leg->has_state)
		return report_leg_state_word(leg);
	if (leg->nr >= mirror->leg_count)
		return mirror->is_log_failed ? "failed" : "current";
	return leg->health > REPORT_LEG_OK ? "failed" : "unknown";
}

/* Also gives @leg its name, which the advice uses. */
static json_t *leg_describe(const json_t *lv, const struct report_mirror *mirror,
			    struct report_leg *leg)
{
	const json_t *listed = listed_leg(lv, mirror, leg->nr);
	json_t *entry = json_pack("{si ss s[] ss}", "index", (int)leg->nr,
				  "role", leg->nr < mirror->leg_count ? "data" : "log", "pvs",
				  "state", leg_state(mirror, leg));

	if (listed) {
		doc_copy(entry, listed, "role", "pvs", NULL);
		(void)snprintf(leg->name, sizeof(leg->name), "%s", doc_text(listed, "name"));
	}
	return entry;
}

static json_t *legs_describe(const json_t *lv, struct report_mirror *mirror)
{
	json_t *legs = json_array();

	for (uint32_t i = 0; i < mirror->leg_count; i++)
		doc_append(legs, leg_describe(lv, mirror, &mirror->leg[i]));
	for (uint32_t i = 0; i < mirror->log_copy_count; i++)
		if (mirror->log_copy[i].nr >= mirror->leg_count)
			doc_append(legs, leg_describe(lv, mirror, &mirror->log_copy[i]));
	return legs;
}

/* The inventory may be from before a resize, and the last region may be partial. */
static uint64_t size_of(const json_t *lv, const struct report_mirror *mirror)
{
	uint64_t bytes = mirror->size_bytes ?: doc_number(lv, "size_bytes");

	return howmany(bytes, mirror->region_bytes) == mirror->region_count ?
	       bytes : mirror->region_count * mirror->region_bytes;
}

static void mirror_add(const struct pass *pass, struct report_mirror *mirror)
{
	const json_t *record = doc_get(pass->records, mirror->uuid);
	json_t *lv = lv_of(pass, mirror), *live = doc_child(lv, "live");

	if (record)
		(void)snprintf(mirror->name, sizeof(mirror->name), "%s", doc_text(record, "name"));
	doc_set_text(lv, "name", mirror->name);
	mirror->size_bytes = size_of(lv, mirror);
	doc_set_number(lv, "size_bytes", mirror->size_bytes);
	if (mirror->leg_count)
		doc_set(lv, "legs", legs_describe(lv, mirror));
	doc_set_text(live, "health", report_health_word(mirror->health));
	doc_copy(live, record, "exclusive", NULL);
	if (mirror->cut_off_node && mirror->cut_off_node == pass->report->nodeid)
		doc_set(live, "cut_off", json_true());
	if (!mirror->is_sync_known)
		return;
	doc_set(live, "sync_percent", json_real(report_sync_percent(mirror)));
	if (!mirror->in_sync_count || mirror->in_sync_count == mirror->region_count)
		doc_set_text(live, "map", mirror->in_sync_count ? "0" : "9");
	if (report_left_bytes(mirror))
		doc_set_number(live, "left_bytes", report_left_bytes(mirror));
	if (mirror->left_s) {
		doc_set_number(live, "bytes_per_second", mirror->copy_bytes_s);
		doc_set_number(live, "left_seconds", mirror->left_s);
	}
}

/* ---- region maps ---- */

struct region_map {
	uint64_t regions, step;
	char cell[MAP_CELLS + 1];
};

static void cell_take(void *ctx, const char *key, const char *value)
{
	struct region_map *map = ctx;
	char *rest;
	uint64_t nr = strtoull(value, &rest, 10), count = strtoull(rest, NULL, 10), size;

	if (strcmp(key, "cell") != 0 || nr >= strlen(map->cell) || !count)
		return;
	size = MIN(map->step, map->regions - nr * map->step);
	map->cell[nr] = (char)('1' + 8 * MIN(count, size) / size);
}

static void map_add(json_t *live, const struct report_mirror *mirror, uint64_t end_ms)
{
	struct region_map map = { mirror->region_count, howmany(mirror->region_count, MAP_CELLS),
				  "" };
	char request[2 * REPORT_UUID_BYTES + 64];
	struct cm_errmsg ignored;

	memset(map.cell, '0', howmany(map.regions, map.step));
	(void)snprintf(request, sizeof(request), "map first=0 step=%" PRIu64 " cells=%u", map.step,
		       MAP_CELLS);
	if (!ctl_req_add(request, sizeof(request), "uuid", mirror->uuid) &&
	    !ctl_client_call_by(CMIRRORD_SOCKET, request, end_ms, cell_take, &map, &ignored))
		doc_set_text(live, "map", map.cell);
}

static void maps_add(const struct pass *pass, bool is_copying, uint64_t end_ms)
{
	for (uint32_t i = 0; i < pass->report->mirror_count; i++) {
		const struct report_mirror *mirror = &pass->report->mirror[i];
		json_t *live = doc_get(lv_of(pass, mirror), "live");

		if (mirror->is_sync_known && !doc_get(live, "map") &&
		    (mirror->copy_bytes_s != 0) == is_copying && cm_clock_ms() < end_ms)
			map_add(live, mirror, end_ms);
	}
}

/* ---- the rest ---- */

static void snapshot_add(json_t *doc, const struct report_snapshot *snapshot)
{
	json_t *lv = doc_child(doc_child(doc, "snapshots"), snapshot->uuid);
	json_t *live = doc_child(lv, "live");

	doc_set_text(lv, "name", snapshot->name);
	doc_set_text(lv, "origin", snapshot->origin);
	doc_set(lv, "merging", json_boolean(snapshot->is_merging));
	doc_set_number(lv, "store_bytes", snapshot->store_bytes ?: doc_number(lv, "store_bytes"));
	doc_set_text(live, "health", report_snapshot_health_word(snapshot->health));
	if (snapshot->store_bytes)
		doc_set(live, "used_percent", json_real(report_snapshot_percent(snapshot)));
}

/* Legs that fail alike on the same PVs are one problem, which shows only the first text. */
static json_t *group_of(const struct pass *pass, const struct report_finding *from,
			const json_t *pvs)
{
	json_t *group = doc_child(doc_child(pass->groups, finding_kind(from->id)),
				  severity_word(finding_severity(from->id)));

	DOC_EACH(pv, pvs)
		group = doc_child(group, doc_string(pv));
	return group;
}

static void finding_add(void *ctx, const struct report_finding *from)
{
	const struct pass *pass = ctx;
	json_t *finding, *pvs = NULL, *group;

	if (!from->lv && !pass->report->life)	/* only cmirrord knows the quorum */
		return;
	if (from->leg)
		pvs = doc_get(json_array_get(doc_get(lv_of(pass, from->mirror), "legs"),
					     from->leg->nr), "pvs");
	group = pvs && !from->nodeid ? group_of(pass, from, pvs) : NULL;
	if (doc_get(group, "more")) {
		doc_append(doc_get(group, "more"), json_string(from->lv));
		return;
	}
	finding = survey_finding(pass->doc, from->id, from->remedy, "%s", from->text);
	doc_set_text(finding, "lv", from->lv);
	if (from->nodeid)
		doc_set_number(finding, "node", from->nodeid);
	doc_set(finding, "pvs", json_incref(pvs));
	if (group)
		doc_set(group, "more", json_incref(doc_set(finding, "more", json_array())));
}

/* Other nodes do not need them, and they compress badly. */
static void leg_ids_remove(json_t *doc)
{
	DOC_EACH_MEMBER(lv, doc_get(doc, "mirrors")) {
		DOC_EACH(leg, doc_get(lv, "legs")) {
			(void)json_object_del(leg, "id");
			(void)json_object_del(leg, "name");
		}
	}
}

void survey_volumes(json_t *doc, struct report *report, uint64_t end_ms)
{
	json_auto_t *groups = json_object();
	json_auto_t *records = json_object();
	struct pass pass = { doc, report, records, groups };

	records_add(&pass);
	REPORT_EACH_ALARM(alarm, report, NULL)
		if (!strcmp(alarm->kind, ALARM_PLAIN_LVM))
			unknown_set(&pass, alarm->dm_uuid);
	for (uint32_t i = 0; i < report->mirror_count; i++)
		mirror_add(&pass, &report->mirror[i]);
	end_ms = MIN(end_ms, cm_clock_ms() + MAPS_MS);
	maps_add(&pass, true, end_ms);
	maps_add(&pass, false, end_ms);
	REPORT_EACH_SNAPSHOT(snapshot, report)
		snapshot_add(doc, snapshot);
	report_findings_each(report, finding_add, &pass);
	leg_ids_remove(doc);
}
