/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshots.c - the health of a snapshot, and what to do about it. Pure. */
#include "lib/report/snapshots.h"

#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lib/activate/local_store.h"
#include "lib/format/snap_size.h"
#include "lib/report/report_int.h"

#define LEVEL_STEP	5u
#define LEVEL_MAX	95u

#define FORMAT(array, ...) (void)snprintf(array, sizeof(array), __VA_ARGS__)

double report_snapshot_percent(const struct report_snapshot *snapshot)
{
	uint64_t hundredths = snapshot->store_bytes ?
			      snapshot->used_bytes * 10000 / snapshot->store_bytes : 0;

	return (double)hundredths / 100;
}

unsigned int report_snapshot_fill_level(const struct report_snapshot *snapshot)
{
	unsigned int percent = (unsigned int)report_snapshot_percent(snapshot);
	uint32_t chunk_sect = (uint32_t)(snapshot->chunk_bytes / 512);
	uint64_t origin_sect = snapshot->size_bytes / 512;

	if (percent < CSNAPD_WARN_PERCENT || snapshot->cause != SNAP_CAUSE_NONE ||
	    snapshot->is_merging ||
	    snapshot->store_bytes / 512 >= snap_full_store_sect(chunk_sect, origin_sect))
		return 0;
	return percent < LEVEL_MAX ? percent - percent % LEVEL_STEP : LEVEL_MAX;
}

static void health_set(struct report_snapshot *snapshot, const struct csnapd_status *status)
{
	const char *problem = "";

	if (status->health != SNAP_VALID) {
		snapshot->health = status->health == SNAP_INVALID ? SNAPSHOT_HEALTH_INVALID :
								    SNAPSHOT_HEALTH_STORE_FAILED;
		snapshot->cause = status->cause;
		problem = snap_cause_text(status->cause);
	} else if (status->is_hung || status->is_unreadable) {
		snapshot->health = SNAPSHOT_HEALTH_STORE_FAILED;
		problem = status->is_hung ? "I/O to its store hangs on this node" :
					    "this node cannot read its store";
	} else if (!status->is_starting && (!status->server || !status->is_connected)) {
		snapshot->health = SNAPSHOT_HEALTH_NO_SERVER;
		problem = status->problem;
	} else if (status->is_full || report_snapshot_fill_level(snapshot)) {
		snapshot->health = SNAPSHOT_HEALTH_FILLING;
		problem = status->is_full ? "its store is full" : "";
	}
	report_text(snapshot->problem, sizeof(snapshot->problem), problem);
}

static void name_set(char name[REPORT_TEXT_BYTES], const char *vg, const char *lv)
{
	char text[2 * CSNAPD_NAME_BYTES];

	FORMAT(text, "%s/%s", vg, lv);
	report_text(name, REPORT_TEXT_BYTES, text);
}

void report_snapshot_fill(struct report_snapshot *snapshot, const struct csnapd_status *status)
{
	const struct csnapd_store *store = &status->store;
	uint64_t chunk_bytes = (uint64_t)store->chunk_sect * 512;

	*snapshot = (struct report_snapshot){
		.uuid = "LVM-", .size_bytes = store->origin_sect * 512, .chunk_bytes = chunk_bytes,
		.store_bytes = status->store_chunks * chunk_bytes,
		.used_bytes = status->used_chunks * chunk_bytes,
		.exceptions = status->exceptions, .server = status->server,
		.member_count = status->member_count, .port = status->port,
		.memory_bytes = status->memory_bytes, .requests = status->requests,
		.copies = status->copies, .commits = status->commits,
	};
	if (snapshot->used_bytes > snapshot->store_bytes)
		snapshot->used_bytes = snapshot->store_bytes;
	report_text(snapshot->uuid + 4, sizeof(snapshot->uuid) - 4, store->id);
	name_set(snapshot->name, store->vg, store->lv);
	name_set(snapshot->origin, store->vg, store->origin);
	report_text(snapshot->server_name, sizeof(snapshot->server_name),
		    status->server ? status->server_name : "");
	memcpy(snapshot->member, status->member, sizeof(snapshot->member));
	health_set(snapshot, status);
}

void report_snapshot_fill_local(struct report_snapshot *snapshot, const struct local_store *store)
{
	const char *problem = "";

	*snapshot = (struct report_snapshot){
		.size_bytes = store->size_sect * 512, .chunk_bytes = store->chunk_sect * 512ULL,
		.store_bytes = store->store_sect * 512,
		.used_bytes = MIN(store->used_sect, store->store_sect) * 512,
		.is_local = true, .is_merging = store->is_merging,
		.has_merge_failed = store->has_merge_failed,
	};
	if (store->chunk_sect)
		snapshot->exceptions = (store->used_sect - store->metadata_sect) /
				       store->chunk_sect;
	report_text(snapshot->uuid, sizeof(snapshot->uuid), store->dm_uuid);
	name_set(snapshot->name, store->vg, store->lv);
	name_set(snapshot->origin, store->vg, store->origin);
	if (store->is_invalid) {
		snapshot->health = SNAPSHOT_HEALTH_INVALID;
		snapshot->cause = SNAP_CAUSE_HEADER_FLAG;
		problem = "its store is full or has failed";
	} else if (store->is_held || store->has_merge_failed) {
		snapshot->health = SNAPSHOT_HEALTH_STORE_FAILED;
		problem = store->has_merge_failed ?
			  "its merge waits until the origin works and is closed" :
			  store->is_merging ? "its merge waits for the store" : "its store fails";
	} else if (store->is_full || report_snapshot_fill_level(snapshot)) {
		snapshot->health = SNAPSHOT_HEALTH_FILLING;
		problem = store->is_full ? "its store is nearly full" : "";
	}
	report_text(snapshot->problem, sizeof(snapshot->problem), problem);
}

const struct report_snapshot *report_snapshot_find(const struct report *report, const char *uuid)
{
	REPORT_EACH_SNAPSHOT(snapshot, report)
		if (!strcmp(snapshot->uuid, uuid))
			return snapshot;
	return NULL;
}

const char *report_snapshot_health_word(enum snapshot_health health)
{
	static const char *const words[SNAPSHOT_HEALTH_COUNT] = {
		"ok", "filling", "no-server", "store-failed", "invalid", "unknown",
	};

	return words[health];
}

const char *report_snapshot_cause_word(const struct report_snapshot *snapshot)
{
	return snapshot->cause == SNAP_CAUSE_NONE ? "" : snap_cause_name(snapshot->cause);
}

bool report_snapshot_advice(const struct report_snapshot *snapshot, struct advice *advice)
{
	static const enum finding_id ids[SNAPSHOT_HEALTH_COUNT] = {
		FINDING_NONE, FINDING_SNAPSHOT_FILLING, FINDING_SNAPSHOT_NO_SERVER,
		FINDING_SNAPSHOT_STORE_FAILED, FINDING_SNAPSHOT_INVALID, FINDING_SNAPSHOT_UNKNOWN,
	};
	const char *origin = snapshot->origin, *problem = snapshot->problem;

	*advice = advice_of(ids[snapshot->health], snapshot->name,
			    snapshot->is_local ? "clvmd" : "csnapd");
	switch (snapshot->health) {
	case SNAPSHOT_HEALTH_FILLING:
		if (*problem)
			FORMAT(advice->text, "%s; writes to %s wait for its extension", problem,
			       origin);
		else
			FORMAT(advice->text, "the snapshot is %u%% full, and becomes invalid at "
			       "100%%", (unsigned int)report_snapshot_percent(snapshot));
		return true;
	case SNAPSHOT_HEALTH_NO_SERVER:
		FORMAT(advice->text, "no connection to a snapshot server, so writes to %s may "
		       "wait%s%s", origin, *problem ? ": " : "", problem);
		return true;
	case SNAPSHOT_HEALTH_STORE_FAILED:
		FORMAT(advice->text, "%s; writes to %s may wait", problem, origin);
		return true;
	case SNAPSHOT_HEALTH_INVALID:
		FORMAT(advice->text, "the snapshot is invalid: %s", problem);
		return true;
	case SNAPSHOT_HEALTH_UNKNOWN:
		FORMAT(advice->text, "%s, so writes to %s may wait", problem, origin);
		return true;
	default:
		return false;
	}
}
