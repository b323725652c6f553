/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/scrub/scrub.h"

#include <errno.h>
#include <string.h>
#include <time.h>

#include "base/clock.h"
#include "daemons/clvmd/scrub/discards.h"
#include "lib/activate/scrub_legs.h"
#include "lib/daemon/scrub_cluster.h"
#include "lib/daemon/scrub_reason.h"
#include "lib/daemon/scrub_summary.h"
#include "lib/mirror/store_read.h"
#include "lib/mirror/sub_read.h"

#define WINDOW_MS	15000U	/* a failure loses this much progress */
#define WINDOW_SUSPECTS	256U
#define LOOK_MS		3000U

bool scrub_must_stop(const struct scrub *scrub)
{
	return cm_clock_ms() >= scrub->end_ms ||
	       scrub_stamp(SCRUB_STAMP_REQUESTS) != scrub->requests_stamp;
}

/* The next serial number could beat the state of another node, even its finished result. */
static bool is_overtaken(const struct scrub *scrub)
{
	struct scrub_record own = { .state = scrub->published };
	struct scrub_record stored = { .state = scrub_store_read(scrub->dm_uuid).state };

	return scrub_record_merge(&own, &stored);
}

static int give_way(struct scrub *scrub, int r)
{
	cm_err_set(&scrub->err, "it was cancelled, or another node continues it");
	return r;
}

int scrub_publish(struct scrub *scrub)
{
	struct scrub_record merged;
	int r;

	if (is_overtaken(scrub))
		return give_way(scrub, -EREMOTE);
	scrub->record.state.serial++;
	scrub->record.state.updated_s = (uint64_t)time(NULL);
	scrub->published = scrub->record.state;
	merged = scrub->record;
	r = scrub_exchange(scrub->dm_uuid, &merged, &scrub->err);
	if (r)
		return r;
	scrub->record.discard_stamp = merged.discard_stamp;
	scrub->compare.zeroed_legs = discards_uneven(scrub->mir, &scrub->record,
						     scrub->vg->nodes.lacks_module);
	if (memcmp(&merged.state, &scrub->record.state, sizeof(merged.state)) != 0)
		return give_way(scrub, -EREMOTE);
	return merged.request.id == scrub->record.request.id ? 0 : give_way(scrub, -ESTALE);
}

static int leg_read(void *ctx, uint32_t leg, uint64_t off, uint8_t *buf, size_t len_bytes)
{
	struct scrub *scrub = ctx;
	int r;

	if (scrub->has_lost_pv)
		return -ENODEV;
	/* A pause between the legs would turn more writes into suspects. */
	if (!leg)
		scrub_pace_rest(scrub->pace);
	scrub_pace_begin(scrub->pace);
	r = off < scrub->used_bytes ? sub_read(&scrub->mir->leg[leg], off, buf, len_bytes) : 0;
	store_mask_unused(scrub->mir, scrub->used_bytes, off, buf, len_bytes);
	scrub_pace_end(scrub->pace);
	scrub->has_lost_pv = r == -ENODEV;
	return r;
}

/* The first pass over some whole regions. */
static int window_read(struct scrub *scrub)
{
	uint64_t begun_ms = cm_clock_ms(), looked_ms = begun_ms;
	struct compare *compare = &scrub->compare;
	uint32_t leg;
	int r = 0;

	compare->count = 0;
	compare->done_bytes = scrub->record.state.done_sect * 512;
	while (!r && compare->done_bytes < scrub_zone_end_sect(&scrub->record.state) * 512) {
		cm_err_set(&scrub->err, "out of memory");
		r = compare_next(compare, &leg);
		if (!r && (scrub->has_lost_pv || cm_clock_ms() >= looked_ms + LOOK_MS)) {
			r = scrub_await(scrub);
			looked_ms = cm_clock_ms();
		}
		if (compare->done_bytes % compare->region_bytes == 0 &&
		    (compare->count >= WINDOW_SUSPECTS || cm_clock_ms() >= begun_ms + WINDOW_MS ||
		     scrub_must_stop(scrub)))
			break;
	}
	return r;
}

static bool may_repair(const struct scrub *scrub)
{
	if (scrub_pending(&scrub->record) != SCRUB_REPAIR)
		return false;
	if ((uint32_t)scrub->record.request.source_id == scrub_source_id(scrub->mir->leg->uuid))
		return true;
	work_say("log %s/%s: the first leg has changed since the repair was requested, so the "
		 "scrub only checks", scrub->mir->vg_name, scrub->mir->lv_name);
	return false;
}

static int begin(struct scrub *scrub)
{
	struct scrub_state *state = &scrub->record.state;
	const struct mir *mir = scrub->mir;

	scrub->compare = (struct compare){
		.leg_count = mir->leg_count, .size_bytes = mir->len_sect * 512,
		.region_bytes = mir->region_size_sect * 512ULL, .read = leg_read, .ctx = scrub,
		.never_gives_up = true,
	};
	scrub->used_bytes = store_used_bytes(mir);
	(void)scrub_reason_set(scrub->dm_uuid, "");
	scrub->repairs = may_repair(scrub);
	scrub->compare.trusts_first = scrub->record.request.source_id & SCRUB_SOURCE_NAMED;
	scrub_legs_update(state, mir);
	if (mir->has_log && mir->is_notsynced && !state->serial)
		scrub_unwritten_init(state, mir->len_sect, mir->region_size_sect);
	scrub_begin(&scrub->record, mir->len_sect);
	state->nodeid = scrub->nodeid;
	state->has_activated &= scrub->active_count != 0;
	if (!state->done_sect)
		work_say("info %s/%s: scrub started", mir->vg_name, mir->lv_name);
	return scrub_publish(scrub);
}

/* A failure leaves the tags to the next scrub. */
static void snapshots_review(const struct scrub *scrub)
{
	struct cm_errmsg ignored;

	if (scrub->mir->snapshot_count && !scrub_differs(&scrub->record) &&
	    !scrub->record.state.last.skipped_sect)
		(void)!scrub_suspects_send(scrub->mir->vg_name, scrub->dm_uuid,
					   SCRUB_SUSPECTS_REVIEW, &ignored);
}

static void end(struct scrub *scrub, int r)
{
	struct cm_errmsg reason = scrub->err;
	struct scrub_summary summary;

	scrub->record.state.nodeid = 0;
	scrub_summarize(&scrub->record, 0, &summary);
	if (r)
		work_say("info %s/%s: scrub stopped at %u%%: %s", scrub->mir->vg_name,
			 scrub->mir->lv_name, summary.percent, scrub->err.text);
	else if (!scrub_pending(&scrub->record))
		work_say("%s %s/%s: scrub finished: %s",
			 scrub_has_damage(&summary) ? "log" : "info", scrub->mir->vg_name,
			 scrub->mir->lv_name, summary.text);
	if (r != -EREMOTE && scrub_pending(&scrub->record))
		(void)!scrub_publish(scrub);
	scrub->err = reason;
}

static int windows_run(struct scrub *scrub)
{
	int r = begin(scrub);

	while (!r && scrub_pending(&scrub->record)) {
		r = window_read(scrub);
		if (!r)
			r = scrub_judge(scrub);
		if (r)
			break;
		scrub_deactivate(scrub);
		r = scrub_publish(scrub);
		if (scrub_must_stop(scrub))
			break;
	}
	if (!r && !scrub_pending(&scrub->record))
		snapshots_review(scrub);
	end(scrub, r);
	return r;
}

int scrub_run(struct scrub *scrub)
{
	int r = scrub_look(scrub);

	scrub->record = scrub_store_read(scrub->dm_uuid);
	scrub->published = scrub->record.state;
	if (!r && scrub_pending(&scrub->record))
		r = windows_run(scrub);
	compare_free(&scrub->compare);
	bits_free(&scrub->oos);
	mir_free(scrub->mir);
	return r;
}
