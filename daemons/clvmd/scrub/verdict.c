/* SPDX-License-Identifier: GPL-2.0-only */
/* verdict.c - tells damage from writes in flight and from unused blocks. */
#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>
#include <time.h>

#include "base/clock.h"
#include "daemons/clvmd/scrub/scrub.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/scrub_cluster.h"
#include "lib/mirror/baseline.h"

#define REFRESH_S	600
#define REFRESH_TRIES	3U
#define RETRY_MS	10000
#define LOGGED_MAX	20U
#define BAD_BLOCKS_MAX	256U	/* that are counted one by one */

struct tally {
	struct scrub_counts counts;
	struct baseline *baseline;	/* loaded only where unwritten sectors may differ */
	uint64_t unwritten_sect;
	uint64_t new_sect;		/* of the differing ones, according to the baseline */
	uint64_t search_end_ms;
	uint16_t *noted;		/* NULL, or a fingerprint for each sector of each suspect */
};

/* The context for the differing sectors of one suspect. */
struct region {
	uint64_t off;
	uint16_t *noted;
	struct tally *tally;
};

static int excuse(struct scrub *scrub)
{
	int r = scrub_await(scrub);

	COMPARE_EACH(suspect, &scrub->compare)
		if (!r && !scrub->active_count && suspect->verdict != COMPARE_EQUAL &&
		    suspect->verdict != COMPARE_UNREADABLE &&
		    bits_test(&scrub->oos, suspect->region_nr))
			suspect->verdict = COMPARE_EXCUSED;
	return r;
}

static int rounds_run(struct scrub *scrub)
{
	bool is_any = true;

	for (uint32_t round = 0; is_any && round < COMPARE_ROUNDS_MAX; round++) {
		is_any = false;
		COMPARE_EACH(suspect, &scrub->compare) {
			if (suspect->verdict != COMPARE_OPEN)
				continue;
			if (!is_any)
				(void)poll(NULL, 0, COMPARE_ROUND_MS);
			is_any = true;
			compare_again(&scrub->compare, suspect);
			if (suspect->verdict == COMPARE_OPEN && !suspect->same_count)
				compare_skip_writes(&scrub->compare, suspect);
		}
	}
	return excuse(scrub);
}

static bool bad_block_count(void *ctx, const struct compare_bad_block *block)
{
	struct tally *tally = ctx;

	tally->counts.unreadable_sect += block->len_bytes / 512;
	return tally->counts.unreadable_sect < BAD_BLOCKS_MAX * 8ULL &&
	       cm_clock_ms() < tally->search_end_ms;
}

static struct region region_of(const struct compare *compare, const struct compare_suspect *suspect,
			       struct tally *tally)
{
	uint64_t first = (uint64_t)(suspect - compare->suspect) * compare->region_bytes / 512;

	return (struct region){ suspect->region_nr * compare->region_bytes,
				tally->noted ? tally->noted + first : NULL, tally };
}

/* Never 0, which stands for a sector that did not differ. */
static uint16_t fingerprint(uint32_t checksum)
{
	return (uint16_t)(checksum % UINT16_MAX + 1);
}

static bool sector_note(void *ctx, uint64_t off, uint32_t checksum)
{
	const struct region *region = ctx;

	region->noted[(off - region->off) / 512] = fingerprint(checksum);
	return true;
}

static bool sector_count(void *ctx, uint64_t off, uint32_t checksum)
{
	const struct region *region = ctx;
	uint16_t now = fingerprint(checksum);
	uint16_t noted = region->noted ? region->noted[(off - region->off) / 512] : now;

	if (noted != now) {
		/* If it has differed twice, a leg may also be losing its writes. */
		region->tally->counts.skipped_sect += noted != 0;
		return false;
	}
	baseline_add(region->tally->baseline, off, checksum);
	return true;
}

static void region_tally(struct compare *compare, const struct compare_suspect *suspect,
			 struct tally *tally)
{
	uint64_t len_bytes = compare->region_bytes, off = suspect->region_nr * len_bytes;
	struct compare_sectors sectors = { .is_unread = suspect->verdict == COMPARE_UNREADABLE };
	uint64_t unreadable_before = tally->counts.unreadable_sect, known_sect;
	struct region region = region_of(compare, suspect, tally);
	bool has_baseline = tally->baseline->cell_count;

	if (suspect->verdict == COMPARE_DIFFER || (has_baseline && !sectors.is_unread))
		sectors = compare_count_each(compare, suspect, sector_count, &region);
	if (suspect->verdict == COMPARE_DIFFER && !sectors.is_unread) {
		tally->counts.differing_sect += sectors.differing;
		tally->counts.unused_sect += sectors.zeroed;
		tally->unwritten_sect += sectors.differing;
		tally->new_sect += baseline_new_sect(tally->baseline, off, len_bytes);
		return;
	}
	known_sect = baseline_skip(tally->baseline, off, len_bytes);
	tally->unwritten_sect += sectors.is_unread ? known_sect :
						     MIN(known_sect, sectors.differing);
	if (sectors.is_unread)
		compare_bad_blocks(compare, suspect, bad_block_count, tally);
	/* Also if a read error does not recur: the region has not been compared. */
	if (tally->counts.unreadable_sect == unreadable_before)
		tally->counts.skipped_sect += len_bytes / 512;
}

static int tally_make(struct scrub *scrub, struct tally *tally)
{
	uint64_t allowed = scrub_unwritten_left(&scrub->record.state), excused;
	uint64_t off = scrub->record.state.done_sect * 512;
	struct compare *compare = &scrub->compare;

	*tally = (struct tally){ .baseline = tally->baseline, .noted = tally->noted,
				 .search_end_ms = cm_clock_ms() + SCRUB_SEARCH_MS };
	if (allowed && baseline_load(tally->baseline, off, compare->done_bytes - off)) {
		cm_err_set(&scrub->err, "out of memory");
		return -ENOMEM;
	}
	COMPARE_EACH(suspect, compare)
		if (suspect->verdict != COMPARE_EQUAL)
			region_tally(compare, suspect, tally);
	excused = MIN(tally->counts.differing_sect - tally->new_sect, allowed);
	tally->counts.differing_sect -= excused;
	tally->counts.unused_sect += excused;
	tally->unwritten_sect = MIN(tally->unwritten_sect - tally->new_sect, allowed);
	return scrub_await(scrub);
}

/*
 * A write can hang on one leg for minutes, or its node may have failed unnoticed. A refresh ends
 * only when every node has completed its writes. Plain LVM's are covered by its bitmap.
 * If the refresh keeps failing, a false alarm is better than none.
 */
static void writes_drain(struct scrub *scrub)
{
	char request[CTL_REQ_MAX];

	if (!scrub->active_count)
		return;
	(void)snprintf(request, sizeof(request), "refresh scope=%s vg=%s lv=%s",
		       scrub->active_count > 1 ? "all" : "local", scrub->mir->vg_name,
		       scrub->mir->lv_name);
	for (uint32_t i = 0; i < REFRESH_TRIES; i++) {
		if (!ctl_client_call(CLVMD_SOCKET, request, REFRESH_S, NULL, NULL, &scrub->err))
			return;
		work_say("log %s/%s: the scrub cannot rule out a write in flight: %s",
			 scrub->mir->vg_name, scrub->mir->lv_name, scrub->err.text);
		(void)poll(NULL, 0, RETRY_MS);
	}
}

static int differences_note(struct scrub *scrub, struct tally *tally)
{
	struct compare *compare = &scrub->compare;

	tally->noted = calloc(compare->count * compare->region_bytes / 512, sizeof(*tally->noted));
	if (!tally->noted) {
		cm_err_set(&scrub->err, "out of memory");
		return -ENOMEM;
	}
	COMPARE_EACH(suspect, compare) {
		struct region region = region_of(compare, suspect, tally);

		if (suspect->verdict == COMPARE_EQUAL || suspect->verdict == COMPARE_UNREADABLE)
			continue;
		if (compare_count_each(compare, suspect, sector_note, &region).is_unread)
			suspect->verdict = COMPARE_EXCUSED;
	}
	return 0;
}

/* Only a sector that is the same before and after the refresh counts: new writes can lag, too. */
static int differences_confirm(struct scrub *scrub, struct tally *tally)
{
	int r = differences_note(scrub, tally);

	if (r)
		return r;
	writes_drain(scrub);
	COMPARE_EACH(suspect, &scrub->compare) {
		if (suspect->verdict != COMPARE_DIFFER)
			continue;
		suspect->verdict = COMPARE_OPEN;
		suspect->same_count = 0;
	}
	r = scrub_await(scrub);
	if (!r)	/* another node may just have reported discards */
		r = scrub_publish(scrub);
	if (!r)
		r = rounds_run(scrub);
	return r ? r : tally_make(scrub, tally);
}

static void damage_log(struct scrub *scrub, const struct tally *tally)
{
	uint64_t bytes = scrub->compare.region_bytes;
	const struct mir *mir = scrub->mir;

	COMPARE_EACH(suspect, &scrub->compare) {
		uint64_t off = suspect->region_nr * bytes;
		bool is_old = tally->new_sect && !baseline_new_sect(tally->baseline, off, bytes);

		if (suspect->verdict == COMPARE_DIFFER && tally->counts.differing_sect && !is_old &&
		    scrub->logged_count++ < LOGGED_MAX)
			work_say("log %s/%s: the legs differ at byte %" PRIu64, mir->vg_name,
				 mir->lv_name, suspect->off);
		if (suspect->verdict == COMPARE_UNREADABLE && scrub->logged_count++ < LOGGED_MAX)
			work_say("log %s/%s: region %u has unreadable sectors", mir->vg_name,
				 mir->leg[leg_next(suspect->unread, 0)].lv_name,
				 suspect->region_nr);
	}
}

static bool has_snapshots(const struct scrub *scrub)
{
	return scrub->mir->snapshot_count || scrub->mir->is_store;
}

static int snapshots_tag(struct scrub *scrub)
{
	int r;

	if (!has_snapshots(scrub) || scrub->tagged_seqno == scrub->mir->seqno)
		return 0;
	r = scrub_suspects_send(scrub->mir->vg_name, scrub->dm_uuid, SCRUB_SUSPECTS_TAG,
				&scrub->err);
	if (!r)
		scrub->tagged_seqno = scrub->mir->seqno;
	return r;
}

/* A repair also rewrites unused blocks, which harm no snapshot. */
static int repair_prepare(struct scrub *scrub, struct baseline *baseline)
{
	struct tally tally = { .baseline = baseline };
	int r = has_snapshots(scrub) ? tally_make(scrub, &tally) : 0;

	if (!r && tally.counts.differing_sect && !scrub->tagged_seqno)
		r = differences_confirm(scrub, &tally);
	free(tally.noted);
	return r || !tally.counts.differing_sect ? r : snapshots_tag(scrub);
}

static int window_repair(struct scrub *scrub, struct baseline *baseline)
{
	return repair_prepare(scrub, baseline) ?: scrub_rewrite_outvoted(scrub) ?:
	       rounds_run(scrub) ?: scrub_resync_differing(scrub) ?: rounds_run(scrub);
}

static int window_judge(struct scrub *scrub, struct baseline *baseline)
{
	struct scrub_counts *found = &scrub->record.state.found;
	struct tally tally = { .baseline = baseline };
	uint64_t repaired_before = found->repaired_sect;
	int r = excuse(scrub);

	/* This scrub may end the alarm. */
	if (!r && scrub_differs(&scrub->record))
		r = snapshots_tag(scrub);
	if (!r && !scrub->record.state.done_sect)
		r = scrub_rewrite_headers(scrub);
	if (!r)
		r = scrub_rewrite_unreadable(scrub);
	if (!r)
		r = rounds_run(scrub);
	if (!r && scrub->repairs)
		r = window_repair(scrub, baseline);
	if (!r)
		r = tally_make(scrub, &tally);
	/* One certain difference decides the result, so later ones are not worth a pause. */
	if (!r && tally.counts.differing_sect && !found->differing_sect)
		r = differences_confirm(scrub, &tally);
	free(tally.noted);
	if (r)
		return r;
	/* Also for a snapshot that was taken during the repair. The alarm must not wait for it. */
	if ((tally.counts.differing_sect ||
	     (scrub->tagged_seqno && found->repaired_sect != repaired_before)) &&
	    snapshots_tag(scrub))
		work_say("log %s/%s: %s", scrub->mir->vg_name, scrub->mir->lv_name,
			 scrub->err.text);
	damage_log(scrub, &tally);
	baseline_store(baseline);
	found->differing_sect += tally.counts.differing_sect;
	found->unreadable_sect += tally.counts.unreadable_sect;
	found->unused_sect += tally.counts.unused_sect;
	found->skipped_sect += tally.counts.skipped_sect;
	scrub_advance(&scrub->record, scrub->compare.done_bytes / 512, tally.unwritten_sect,
		      (uint64_t)time(NULL));
	return 0;
}

int scrub_judge(struct scrub *scrub)
{
	uint64_t created_bytes = scrub->record.state.zone_sect * SCRUB_ZONES * 512;
	char path[PATH_MAX];
	struct baseline baseline = {
		.path = path, .legs_hash = mir_legs_hash(scrub->mir),
		.cell_bytes = baseline_cell_bytes(created_bytes, scrub->compare.region_bytes),
		/* A discard or a pvmove can change one leg while two others still differ. */
		.ignores_contents = scrub->mir->leg_count > 2,
	};
	int r;

	(void)snprintf(path, sizeof(path), SCRUB_BASELINE_FILE, scrub->dm_uuid);
	r = window_judge(scrub, &baseline);
	baseline_free(&baseline);
	return r;
}
