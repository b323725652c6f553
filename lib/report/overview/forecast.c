/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/overview/forecast.h"

#include <libdevmapper.h>
#include <string.h>

#include "lib/device/array_id.h"

#define ALLOCATE(f, pointer, count) ((pointer) = allocate(f, ((count) + 1) * sizeof(*(pointer))))

static void *allocate(const struct forecast *f, size_t bytes)
{
	void *memory = f->mem ? dm_pool_zalloc(f->mem, bytes) : NULL;

	CM_ASSERT(memory);	/* as in doc.h */
	return memory;
}

/* SIZE_MAX if it is unknown. */
static size_t index_of(const struct forecast *f, const char *kind, const char *key)
{
	return doc_number(doc_get(f->index, kind), key) - 1;
}

static size_t index_add(struct forecast *f, const char *kind, const char *key)
{
	json_t *index = doc_child(f->index, kind);

	if (!doc_get(index, key))
		doc_set_number(index, key, json_object_size(index) + 1);
	return index_of(f, kind, key);
}

/* ---- nodes and PVs ---- */

uint64_t forecast_node(const struct forecast *f, const char *name)
{
	size_t nr = index_of(f, "nodes", name);

	return nr < SURVIVAL_NODES_MAX ? 1ULL << nr : 0;
}

static uint64_t node_by_id(const struct forecast *f, const char *id)
{
	return forecast_node(f, doc_text(doc_get(f->merge->nodes, id), "name"));
}

static const json_t *first_report(const struct forecast *f)
{
	return json_object_iter_value(json_object_iter(f->merge->reports));
}

static void node_add(struct forecast *f, const char *id, const char *name)
{
	const json_t *report = doc_get(f->merge->reports, name);
	const json_t *peer = doc_get(doc_get(first_report(f), "peers"), id);
	uint64_t bit = forecast_node(f, name);
	struct survival_cluster *cluster = &f->cluster;

	if (!bit)
		return;
	cluster->nodes |= bit;
	cluster->members |= report || doc_flag(peer, "member") ? bit : 0;
	cluster->witnesses |= report ? bit : 0;
	cluster->refuse_degraded |= doc_is(report, "activation_mode", "complete") ? bit : 0;
	cluster->node_votes[__builtin_ctzll(bit)] = (uint32_t)doc_number(peer, "votes");
	DOC_EACH_MEMBER(other, doc_get(report, "proxy_for"))
		cluster->proxy_for[__builtin_ctzll(bit)] |= node_by_id(f, DOC_KEY(other));
}

static void nodes_add(struct forecast *f)
{
	const json_t *quorum = doc_get(first_report(f), "quorum");

	DOC_EACH_MEMBER(node, f->merge->nodes)
		(void)index_add(f, "nodes", doc_text(node, "name"));
	DOC_EACH_MEMBER(node, f->merge->nodes)
		node_add(f, DOC_KEY(node), doc_text(node, "name"));
	f->cluster.votes = (uint32_t)doc_number(quorum, "votes");
	f->cluster.quorum = (uint32_t)doc_number(quorum, "needed");
	f->cluster.tie_breaker = node_by_id(f, merge_node_key(quorum, "tie_breaker").text);
	f->cluster.regions = (uint32_t)json_array_size(doc_get(first_report(f), "regions"));
}

static void pv_add(struct forecast *f, const char *vg, const char *uuid)
{
	struct survival_pv *pv = &f->cluster.pv[index_add(f, "pvs", uuid)];

	*pv = (struct survival_pv){ .vg = index_add(f, "vgs", vg), .has_metadata = true };
	DOC_EACH_MEMBER(report, f->merge->reports) {
		const json_t *seen = doc_get(doc_get(doc_get(doc_get(report, "vgs"), vg), "pvs"),
					     uuid);
		uint64_t node = forecast_node(f, DOC_KEY(report));
		bool is_hung = doc_is(seen, "reach", "hung");

		pv->has_metadata &= !doc_flag(seen, "lacks_metadata") &&
				    !doc_flag(seen, "damaged_metadata");
		pv->reached_by |= doc_is(seen, "reach", "ok") ? node : 0;
		pv->unreached_by |= is_hung || doc_is(seen, "reach", "unreachable") ? node : 0;
		pv->queues_on |= doc_get(doc_get(report, "queueing"), uuid) ? node : 0;
	}
}

void forecast_set_reached(struct forecast *f, const char *node, const char *uuid)
{
	size_t nr = index_of(f, "pvs", uuid);

	if (nr == SIZE_MAX)
		return;
	f->cluster.pv[nr].reached_by |= forecast_node(f, node);
	f->cluster.pv[nr].unreached_by &= ~forecast_node(f, node);
}

/* ---- LVs ---- */

static struct survival_part *part_add(struct forecast *f, struct survival_set *set,
				      const json_t *pvs)
{
	struct survival_part *part = &set->part[set->part_count++];

	ALLOCATE(f, part->pv, json_array_size(pvs));
	DOC_EACH(pv, pvs)
		if (index_of(f, "pvs", doc_string(pv)) != SIZE_MAX)
			part->pv[part->pv_count++] = index_of(f, "pvs", doc_string(pv));
	part->has_data = part->is_current = true;
	return part;
}

static struct survival_lv *lv_add(struct forecast *f, const char *vg, struct forecast_lv about)
{
	size_t nr = index_add(f, "lvs", about.name);
	struct survival_lv *lv = &f->cluster.lv[nr];

	about.vg = doc_get(f->merge->vgs, vg);
	f->lv[nr] = about;
	f->cluster.lv_count = json_object_size(doc_get(f->index, "lvs"));
	lv->vg = index_of(f, "vgs", vg);
	DOC_EACH(node, doc_get(about.entry, "active_on"))
		lv->active_on |= forecast_node(f, doc_string(node));
	return lv;
}

/* A mirrored store is added twice: as a mirror, and then as a snapshot. */
static struct survival_lv *source_add(struct forecast *f, const json_t *source, const char *type)
{
	json_t *entry = doc_get(source, "entry"), *listed = doc_get(source, "listed");
	struct survival_lv *lv = lv_add(f, doc_text(listed, "vg"), (struct forecast_lv){
		.name = doc_text(entry, "name"), .type = type, .listed = listed, .entry = entry });

	if (!lv->set) {
		ALLOCATE(f, lv->set, 1);
		ALLOCATE(f, lv->set->part, json_array_size(doc_get(entry, "legs")));
		lv->set_count = lv->set->needed = 1;
	}
	return lv;
}

static bool is_in_state(const json_t *leg, const char *one, const char *two, const char *three)
{
	return doc_is(leg, "state", one) || doc_is(leg, "state", two) ||
	       doc_is(leg, "state", three);
}

/* As after the import of its VG into another cluster. */
static bool is_unwitnessed(const struct forecast *f, const json_t *entry)
{
	DOC_EACH_MEMBER(report, f->merge->reports)
		if (!doc_flag(doc_get(doc_get(doc_get(report, "mirrors"), doc_text(entry, "uuid")),
				      "log"), "unwitnessed"))
			return false;
	return f->cluster.witnesses == f->cluster.nodes;
}

static void mirror_add(struct forecast *f, const json_t *source)
{
	const json_t *listed = doc_get(source, "listed"), *running = doc_get(source, "running");
	const json_t *legs = doc_get(doc_get(source, "entry"), "legs");
	uint64_t without_log = doc_number(listed, "without_log");
	uint64_t dropped = running ? 0 : doc_number(listed, "dropped");
	struct survival_lv *lv = source_add(f, source, "mirror");
	bool lacks_source = doc_flag(listed, "core_log");

	lv->has_core_log = lacks_source;
	for (size_t nr = 0; nr < json_array_size(legs); nr++, without_log >>= 1, dropped >>= 1) {
		const json_t *leg = json_array_get(legs, nr);
		struct survival_part *part;

		if (doc_is(leg, "role", "move"))
			continue;
		part = part_add(f, lv->set, doc_get(leg, "pvs"));
		part->has_data = !doc_is(leg, "role", "log");
		part->is_current = is_in_state(leg, "current", "inactive", "unknown");
		part->has_log = lv->has_core_log ? lacks_source && part->is_current :
						   !(without_log & 1);
		lacks_source &= !part->has_log;
		part->is_dropped = (dropped & 1) ||
				   is_in_state(leg, "failed", "offline", "diverged");
	}
	lv->is_mirror = true;
	lv->is_unfinished = doc_flag(listed, "unfinished");
	lv->is_unrecorded = doc_flag(doc_get(source, "log"), "unrecorded") ||
			    is_unwitnessed(f, doc_get(source, "entry"));
}

static void snapshot_add(struct forecast *f, const json_t *source)
{
	const json_t *entry = doc_get(source, "entry");
	struct survival_lv *lv = source_add(f, source, "snapshot");

	if (!lv->is_mirror)
		(void)part_add(f, lv->set, doc_get(doc_get(source, "listed"), "pvs"));
	lv->origin = index_of(f, "lvs", doc_text(entry, "origin"));
	lv->is_snapshot = lv->origin != SIZE_MAX;
	lv->is_merging = doc_flag(entry, "merging");
	lv->is_invalid = doc_is(entry, "health", "invalid");
	if (lv->is_snapshot)
		lv->active_on |= f->cluster.lv[lv->origin].active_on;
}

/* By dm-raid's letters. In a first resync all are 'a', and mirror images get every write. */
static bool image_is_current(const struct forecast *f, const char *vg, const json_t *set,
			     size_t part)
{
	size_t nr = doc_number(set, "first_image") + part;

	DOC_EACH_MEMBER(report, f->merge->reports) {
		const char *health = doc_text(doc_get(doc_get(doc_get(report, "vgs"), vg), "raid"),
					      doc_text(set, "raid"));

		if (nr < strlen(health) && health[nr] != 'A')
			return health[nr] == 'a' && !strchr(health, 'A') &&
			       doc_number(set, "needed") == 1;
	}
	return true;
}

static void plain_add(struct forecast *f, const char *vg, const json_t *group)
{
	const char *vg_name = doc_text(doc_get(f->merge->vgs, vg), "name");
	const json_t *sets = doc_get(group, "sets");
	struct survival_set *set;

	ALLOCATE(f, set, json_array_size(sets));
	DOC_EACH(from, sets) {
		set[from_nr].needed = doc_number(from, "needed");
		ALLOCATE(f, set[from_nr].part, json_array_size(doc_get(from, "parts")));
		DOC_EACH(pvs, doc_get(from, "parts"))
			part_add(f, &set[from_nr], pvs)->is_current =
				image_is_current(f, vg, from, pvs_nr);
	}
	DOC_EACH(name, doc_get(group, "names")) {
		struct merge_key full = merge_key("%s/%s", vg_name, doc_string(name));
		size_t bytes = strlen(full.text) + 1;
		struct survival_lv *lv;

		/* The name is cut short, or the metadata is from before a conversion. */
		if (bytes == sizeof(full.text) || index_of(f, "lvs", full.text) != SIZE_MAX)
			continue;
		lv = lv_add(f, vg, (struct forecast_lv){
			.name = memcpy(allocate(f, bytes), full.text, bytes), .type = "other" });
		lv->set = set;
		lv->set_count = json_array_size(sets);
		DOC_EACH_MEMBER(report, f->merge->reports)
			if (doc_get(doc_get(doc_get(doc_get(report, "vgs"), vg), "active"),
				    doc_string(name)))
				lv->active_on |= forecast_node(f, DOC_KEY(report));
	}
}

static void lvs_add(struct forecast *f)
{
	json_t *mirrors = doc_get(f->merge->sources, "mirrors");
	json_t *snapshots = doc_get(f->merge->sources, "snapshots");
	size_t count = json_object_size(mirrors) + json_object_size(snapshots);

	DOC_EACH_MEMBER(vg, f->merge->vgs)
		DOC_EACH(group, doc_get(vg, "plain"))
			count += json_array_size(doc_get(group, "names"));
	ALLOCATE(f, f->cluster.lv, count);
	ALLOCATE(f, f->lv, count);
	ALLOCATE(f, f->fate, count);
	DOC_EACH_MEMBER(source, mirrors)
		if (doc_get(source, "listed"))
			mirror_add(f, source);
	DOC_EACH_MEMBER(vg, f->merge->vgs)
		DOC_EACH(group, doc_get(vg, "plain"))
			plain_add(f, DOC_KEY(vg), group);
	DOC_EACH_MEMBER(source, snapshots) {
		size_t nr = index_of(f, "lvs", DOC_KEY(source));

		if (doc_get(source, "listed") && (nr == SIZE_MAX || f->cluster.lv[nr].is_mirror))
			snapshot_add(f, source);
	}
}

void forecast_open(struct forecast *f, const struct merge *merge)
{
	size_t pv_count = json_object_size(merge->pv_arrays);

	*f = (struct forecast){ .merge = merge, .cluster.pv_count = pv_count,
				.index = json_object(), .mem = dm_pool_create("forecast", 65536) };
	nodes_add(f);
	ALLOCATE(f, f->cluster.pv, pv_count);
	ALLOCATE(f, f->is_lost, pv_count);
	DOC_EACH_MEMBER(vg, merge->vgs)
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
			pv_add(f, DOC_KEY(vg), DOC_KEY(pv));
	lvs_add(f);
}

void forecast_close(struct forecast *f)
{
	json_decref(f->index);
	dm_pool_destroy(f->mem);
}

static bool is_on_array_of(const struct forecast *f, const json_t *region, const json_t *pvs)
{
	DOC_EACH(pv, pvs)
		if (!doc_flag(pv, "alone") &&
		    array_ids_overlap(doc_text(region, "ids"),
				      doc_text(f->merge->pv_ids, doc_text(pv, "uuid"))))
			return true;
	return false;
}

void forecast_run(struct forecast *f, const json_t *pvs, uint64_t nodes, bool is_ideal)
{
	struct survival_loss loss = { .pv = f->is_lost, .nodes = nodes, .is_ideal = is_ideal };

	memset(f->is_lost, 0, f->cluster.pv_count * sizeof(*f->is_lost));
	DOC_EACH(pv, pvs)
		if (index_of(f, "pvs", doc_text(pv, "uuid")) != SIZE_MAX)
			f->is_lost[index_of(f, "pvs", doc_text(pv, "uuid"))] = true;
	DOC_EACH(region, doc_get(first_report(f), "regions"))
		loss.regions += is_on_array_of(f, region, pvs) ||
				(!is_ideal && doc_flag(region, "failed"));
	survival_compute(&f->cluster, &loss, f->fate);
}

struct eviction_verdict forecast_eviction(const struct forecast *f, const char *node)
{
	struct eviction_lv *lv;

	ALLOCATE(f, lv, f->cluster.lv_count);
	for (size_t nr = 0; nr < f->cluster.lv_count; nr++) {
		const json_t *entry = doc_get(doc_get(doc_get(f->merge->sources, "mirrors"),
						      f->lv[nr].name), "entry");

		lv[nr].limit_s = (uint32_t)doc_number(f->lv[nr].vg, "fence_after");
		DOC_EACH(leg, doc_get(entry, "legs"))
			lv[nr].is_unknown |= doc_is(leg, "state", "unknown");
		DOC_EACH_MEMBER(report, f->merge->reports) {
			const json_t *seen = doc_get(doc_get(report, "mirrors"),
						     doc_text(entry, "uuid"));

			if (doc_flag(doc_get(seen, "live"), "cut_off"))
				lv[nr].held_on |= forecast_node(f, DOC_KEY(report));
		}
	}
	return eviction_judge(&f->cluster, lv, forecast_node(f, node) & f->cluster.witnesses);
}
