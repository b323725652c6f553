/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * inactive_legs.c - what only the disks tell of an inactive LV. An interrupted copy may leave no
 * stale mark, and a full snapshot no tag.
 */
#include <errno.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "daemons/clvmd/survey/inventory.h"
#include "lib/daemon/witness.h"
#include "lib/format/disk.h"
#include "lib/mirror/extent_map.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/store_read.h"
#include "lib/mirror/sub_read.h"

#define FEW_LOGS	16U
#define KEEP_PER_LOG_MS	250U
#define KEEP_MAX_MS	240000U

/* Page @nr of the bitmap that counts: dm-log's, or ours while a node runs it or after a crash. */
static int page_import(const struct mir *mir, const struct mir_sub *copy,
		       const struct disk_geom *geom, const struct disk_classic *header, uint32_t nr,
		       struct bits *oos)
{
	uint8_t page[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	struct disk_page_id id = { header->epoch, disk_uuid_hash(mir->log_uuid), DISK_AREA_OOS,
				   nr };
	bool is_classic = header->kind == DISK_CLASSIC_VALID;
	int r = sub_read(copy, is_classic ? (uint64_t)nr * sizeof(page) : disk_oos_off(geom, nr),
			 page, sizeof(page));

	if (r)
		return r;
	if (is_classic)
		disk_classic_import(page, nr, header->region_count, oos);
	else if (disk_page_check(geom, &id, page))
		bits_fill(oos, true);
	else
		(void)disk_page_or(geom, nr, page, oos);
	return 0;
}

/*
 * Returns 1 if some region is out of sync, 0 if none is, or an error of sub_read(). Dirty bits do
 * not count: all current legs have every write that was acknowledged.
 */
static int bitmap_check(const struct mir *mir, const struct mir_sub *copy, uint32_t *seal)
{
	uint8_t page[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	int r = sub_read(copy, 0, page, sizeof(page));
	struct disk_classic header;
	struct cm_errmsg ignored;
	struct disk_geom geom;
	struct bits oos;
	bool is_classic;

	if (r)
		return r;
	disk_classic_decode(page, mir->log_uuid, &header);
	*seal = header.seal;
	if (header.kind == DISK_CLASSIC_FOREIGN ||
	    disk_geom_init(&geom, copy->len_sect * 512, mir_region_count(mir),
			   mir->region_size_sect, 1, &ignored))
		return 1;
	if (bits_alloc(&oos, geom.region_count))
		return -ENOMEM;
	is_classic = header.kind == DISK_CLASSIC_VALID;
	bits_fill(&oos, is_classic);
	for (uint32_t nr = 0; !r && nr < (is_classic ? geom.classic_pages : geom.map_pages); nr++)
		r = page_import(mir, copy, &geom, &header, nr, &oos);
	if (!r)
		r = bits_weight(&oos) != 0;
	bits_free(&oos);
	return r;
}

static bool lacks_witness(const struct mir *mir)
{
	struct cm_errmsg ignored;
	struct leg_record record;

	return !witness_read(WITNESS_DIRS, mir->log_uuid, &record, &ignored) && !record.count;
}

/* The PVs that are out of reach may have the only record that the visible legs are stale. */
static json_t *log_by_witness(const struct mir *mir)
{
	struct leg_view seen, known;
	struct cm_errmsg ignored;
	struct leg_record record;
	uint32_t behind;

	if (witness_read(WITNESS_DIRS, mir->log_uuid, &record, &ignored) || !record.count)
		return NULL;
	memset(&known, 0, sizeof(known));
	mir_legs_get(mir, &known.legs);
	leg_view_assume(&known, &record);
	behind = mir_real_legs(mir) & ~known.states.current & ~leg_subs_missing(mir);
	if (!known.states.gen || !behind)
		return NULL;
	leg_view_read(mir, &seen);
	if (seen.states.gen >= known.states.gen)
		return NULL;
	return json_pack("{sI sI ss}", "read_ms", (json_int_t)cm_clock_ms(), "behind",
			 (json_int_t)behind, "fault", "stale");
}

/* NULL if a PV of the mirror is out of reach, which is a problem of its own. */
static json_t *log_read(const struct mir *mir, const struct metadata_copies *copies)
{
	uint32_t behind = 0, seal = DISK_SEAL_ALL, nr;
	struct leg_view view;
	json_t *log;
	int r = 0;

	mir_locate(mir, copies);
	if (leg_subs_missing(mir))
		return log_by_witness(mir);
	leg_view_read(mir, &view);
	if (view.states.gen)
		behind = mir_real_legs(mir) & ~view.states.current;
	nr = leg_next(view.unreadable ?: view.legs.set.logs & view.states.current, 0);
	/* The bitmap of a move also has what its temporary leg lacks. */
	if (view.unreadable || (!behind && !mir->move))
		r = bitmap_check(mir, &mir->log_copy[nr < LEGS_MAX ? view.legs.copy[nr] : 0],
				 &seal);
	if (r == -ENODEV)
		return NULL;
	if (r > 0 && (view.states.gen ? leg_view_needs_first(mir, &view) : !seal))
		behind |= mir_real_legs(mir) & ~leg_bit(0);
	log = json_object();
	if (view.states.gen && lacks_witness(mir))
		doc_set(log, "unwitnessed", json_true());
	if (!view.states.gen && seal != DISK_SEAL_ALL)
		doc_set(log, "unrecorded", json_true());
	doc_set_number(log, "read_ms", cm_clock_ms());
	doc_set_number(log, "behind", behind);
	if (r < 0 || view.unreadable)
		doc_set_text(log, "fault", "unreadable");
	else if (r || behind)
		doc_set_text(log, "fault", "unsynced");
	return log;
}

/* With many logs, reading all of them after each commit would slow LVM's commands. */
static bool is_recent(const json_t *log, const json_t *all)
{
	uint64_t count = json_object_size(all);
	uint64_t keep_ms = count > FEW_LOGS ? MIN(count * KEEP_PER_LOG_MS, KEEP_MAX_MS) : 0;

	return cm_clock_ms() < doc_number(log, "read_ms") + keep_ms;
}

void inventory_add_log(json_t *inventory, const json_t *previous, const struct mir *mir,
		       const struct model_lv *lv, const struct metadata_copies *copies,
		       struct lv_listing *listing)
{
	json_t *known = doc_get(doc_get(previous, "logs"), mir->dm_uuid), *log = NULL;
	uint64_t input = extent_map_hash(mir) + (lv ? lv->serial : 0);
	bool is_unchanged = doc_number(known, "input") == input;

	if (!mir->has_log || mir->is_new || (lv && lv_may_have_devices(lv)))
		return;
	if (!is_unchanged || doc_get(known, "fault") ||
	    !is_recent(known, doc_get(previous, "logs")))
		log = log_read(mir, copies);
	if (!log && is_unchanged)
		log = json_incref(known);
	if (log)
		doc_set_number(doc_set(doc_child(inventory, "logs"), mir->dm_uuid, log), "input",
			       input);
	listing->is_synced = log && !doc_get(log, "fault");
	/* An activation would fail a leg that is missing. */
	listing->is_unsynced = doc_is(log, "fault", "unsynced") && !leg_subs_missing(mir);
}

void inventory_add_stores(json_t *inventory, const json_t *previous, const struct mir *mir,
			  const struct model_lv *lv)
{
	const json_t *valid = doc_get(previous, "valid_stores");
	uint64_t input = lv ? lv->serial : 0;

	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		const char *uuid = mir->snapshot[i].dm_uuid;
		json_t *known = doc_get(valid, uuid), *next = doc_child(inventory, "valid_stores");

		if (known && doc_number(known, "input") == input && is_recent(known, valid)) {
			doc_set(next, uuid, json_incref(known));
		} else if (store_is_invalid(&mir->snapshot[i])) {
			doc_set(doc_get(doc_get(inventory, "snapshots"), uuid), "invalid",
				json_true());
		} else {
			doc_set_number(doc_child(next, uuid), "input", input);
			doc_set_number(doc_child(next, uuid), "read_ms", cm_clock_ms());
		}
	}
}
