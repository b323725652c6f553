/* SPDX-License-Identifier: GPL-2.0-only */
/* verdict.c - tells damage from writes in flight and from unused blocks. */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <sys/param.h>
#include <time.h>

#include "daemons/clvmd/scrub/scrub.h"
#include "lib/daemon/ctl.h"

#define REFRESH_S	600
#define REFRESH_TRIES	3U
#define RETRY_MS	10000
#define LOGGED_MAX	20U
#define BAD_BLOCKS_MAX	256U	/* that are counted one by one; each may take a disk seconds */

struct tally {
	struct scrub_counts counts;
	uint64_t unwritten_sect;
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
	uint64_t *unreadable_sect = ctx;

	*unreadable_sect += block->len_bytes / 512;
	return *unreadable_sect < BAD_BLOCKS_MAX * 8ULL;
}

static int tally_make(struct scrub *scrub, struct tally *tally)
{
	uint64_t allowed = scrub->repairs ? 0 : scrub_unwritten_left(&scrub->record.state), excused;
	struct scrub_counts *counts = &tally->counts;

	*tally = (struct tally){ .unwritten_sect = 0 };
	COMPARE_EACH(suspect, &scrub->compare) {
		struct compare_sectors sectors = { 0 };

		if (suspect->verdict == COMPARE_EQUAL)
			continue;
		if (suspect->verdict == COMPARE_DIFFER || allowed)
			sectors = compare_count(&scrub->compare, suspect);
		tally->unwritten_sect += sectors.differing;
		if (suspect->verdict == COMPARE_DIFFER) {
			counts->differing_sect += sectors.differing;
			counts->unused_sect += sectors.zeroed;
		} else if (suspect->verdict == COMPARE_UNREADABLE) {
			compare_bad_blocks(&scrub->compare, suspect, bad_block_count,
					   &counts->unreadable_sect);
		} else {
			counts->skipped_sect += scrub->mir->region_size_sect;
		}
	}
	excused = MIN(counts->differing_sect, allowed);
	counts->differing_sect -= excused;
	counts->unused_sect += excused;
	tally->unwritten_sect = MIN(tally->unwritten_sect, allowed);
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

static int differences_confirm(struct scrub *scrub, struct tally *tally)
{
	int r;

	writes_drain(scrub);
	COMPARE_EACH(suspect, &scrub->compare) {
		if (suspect->verdict != COMPARE_DIFFER)
			continue;
		suspect->verdict = COMPARE_OPEN;
		suspect->same_count = 0;
	}
	r = scrub_await(scrub);
	if (!r)
		r = rounds_run(scrub);
	return r ? r : tally_make(scrub, tally);
}

static void damage_log(struct scrub *scrub, const struct scrub_counts *counts)
{
	const struct mir *mir = scrub->mir;

	COMPARE_EACH(suspect, &scrub->compare) {
		if (suspect->verdict == COMPARE_DIFFER && counts->differing_sect &&
		    scrub->logged_count++ < LOGGED_MAX)
			work_say("log %s/%s: the legs differ at byte %" PRIu64, mir->vg_name,
				 mir->lv_name, suspect->off);
		if (suspect->verdict == COMPARE_UNREADABLE && scrub->logged_count++ < LOGGED_MAX)
			work_say("log %s/%s: region %u has unreadable sectors", mir->vg_name,
				 mir->leg[leg_next(suspect->unread, 0)].lv_name,
				 suspect->region_nr);
	}
}

int scrub_judge(struct scrub *scrub)
{
	struct scrub_counts *found = &scrub->record.state.found;
	struct tally tally;
	int r = excuse(scrub);

	if (!r)
		r = scrub_rewrite_unreadable(scrub, &found->repaired_sect);
	if (!r)
		r = rounds_run(scrub);
	if (!r && scrub->repairs) {
		r = scrub_resync_differing(scrub, &found->repaired_sect);
		if (!r)
			r = rounds_run(scrub);
	}
	if (!r)
		r = tally_make(scrub, &tally);
	/* One certain difference decides the result, so later ones are not worth a pause. */
	if (!r && tally.counts.differing_sect && !found->differing_sect)
		r = differences_confirm(scrub, &tally);
	if (r)
		return r;
	damage_log(scrub, &tally.counts);
	found->differing_sect += tally.counts.differing_sect;
	found->unreadable_sect += tally.counts.unreadable_sect;
	found->unused_sect += tally.counts.unused_sect;
	found->skipped_sect += tally.counts.skipped_sect;
	scrub_advance(&scrub->record.state, scrub->compare.done_bytes / 512, tally.unwritten_sect,
		      (uint64_t)time(NULL));
	return 0;
}
