/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * repair.c - has bad sectors rewritten and differing regions resynchronized. The scrub never writes
 * to a leg itself, because it cannot exclude the writes of other nodes.
 */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "daemons/clvmd/scrub/scrub.h"
#include "daemons/clvmd/worker/bad_ranges.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/temporary.h"
#include "lib/format/disk.h"
#include "lib/mirror/sub_read.h"
#include "lib/mirror/vote.h"

#define CHANGE_S	600
#define CHANGE_TRIES	3U
#define CHANGE_RETRY_MS	3000
#define BAD_BLOCKS_MAX	1024U	/* in one pause of all writers */
#define REWRITE_MS	600000U	/* for all pauses of one window */
#define SENT_STEP_MS	50
#define SENT_STEPS	600U

static void give_up(struct scrub *scrub)
{
	work_say("log %s/%s: the scrub cannot repair it: %s", scrub->mir->vg_name,
		 scrub->mir->lv_name, scrub->err.text);
	scrub->cannot_write = true;
}

/* Publishing notices a cancellation, and makes commands on all nodes end the activation first. */
static int writing_prepare(struct scrub *scrub)
{
	int r = scrub_await(scrub);

	if (r)
		return r;
	scrub->record.state.has_activated |= !scrub->active_count;
	r = scrub_publish(scrub);
	if (r || scrub->active_count)
		return r;
	r = scrub->activate(scrub, &scrub->err);
	if (r && r != -EAGAIN)
		give_up(scrub);
	return r == -EAGAIN ? r : scrub_await(scrub);
}

void scrub_deactivate(struct scrub *scrub)
{
	/* If this fails, the monitor tries again. */
	if (scrub->record.state.has_activated && temporary_mark_get(scrub->mir->top_dm_uuid) &&
	    !temporary_is_leased(scrub->mir->top_dm_uuid))
		(void)!temporary_end(scrub->mir->vg_name, scrub->mir->top_name, &scrub->err);
	scrub->record.state.has_activated = false;
}

/*
 * Another node may take over at any moment. It would find no damage, and report none. A failure
 * shows again at the end of the window, which must first tag the snapshots that are suspect.
 */
static void repairs_publish(struct scrub *scrub, uint64_t repaired_sect)
{
	struct cm_errmsg reason = scrub->err;

	scrub->record.state.found.repaired_sect += repaired_sect;
	if (repaired_sect)
		(void)!scrub_publish(scrub);
	scrub->err = reason;
}

/* ---- unreadable sectors ---- */

struct batch {
	struct bad_ranges ranges;
	uint64_t end_ms;
	uint32_t wanted_legs, block_count;
	bool is_full;
};

static bool block_add(void *ctx, const struct compare_bad_block *block)
{
	struct batch *batch = ctx;
	uint32_t legs = block->has_copy ? block->unread & batch->wanted_legs : 0;

	for_each_leg(leg, legs)
		batch->is_full |= !bad_ranges_add(&batch->ranges, leg, block->off / 512,
						  block->len_bytes / 512);
	batch->block_count += legs != 0;
	batch->is_full |= batch->block_count == BAD_BLOCKS_MAX || cm_clock_ms() >= batch->end_ms;
	return !batch->is_full;
}

static int change_run(struct scrub *scrub, const char *request, const struct bad_ranges *ranges)
{
	int r = ranges ? bad_ranges_put(scrub->mir, ranges, &scrub->err) : 0;

	if (!r)
		r = ctl_client_call(CLVMD_SOCKET, request, CHANGE_S, NULL, NULL, &scrub->err);
	bad_ranges_drop();
	return r;
}

static int change_retry(struct scrub *scrub, const char *request, const struct bad_ranges *ranges)
{
	for (uint32_t tries = 1;; tries++) {
		int r = writing_prepare(scrub);

		if (r || scrub->cannot_write || !change_run(scrub, request, ranges))
			return r;
		if (tries == CHANGE_TRIES) {
			give_up(scrub);
			return 0;
		}
		(void)poll(NULL, 0, CHANGE_RETRY_MS);
	}
}

static int ranges_rewrite(struct scrub *scrub, const struct bad_ranges *ranges)
{
	char request[CTL_REQ_MAX];

	(void)snprintf(request, sizeof(request), "change empty=1 vg=%s lv=%s", scrub->mir->vg_name,
		       scrub->mir->lv_name);
	return change_retry(scrub, request, ranges);
}

/* Returns how many sectors are readable now. A disk that remaps none gets no further rewrites. */
static uint64_t ranges_verify(struct scrub *scrub, const struct bad_ranges *ranges, bool is_late)
{
	const struct leg_range *end = ranges->range + ranges->count;
	struct compare *compare = &scrub->compare;
	uint32_t tried = 0, cured = 0;
	uint64_t sum = 0;

	for (const struct leg_range *at = ranges->range; at < end; at++) {
		tried |= leg_bit(at->leg);
		if (compare->read(compare->ctx, at->leg, at->start_sect * 512, compare->buf[0],
				  at->len_sect * 512))
			continue;
		cured |= leg_bit(at->leg);
		sum += at->len_sect;
	}
	scrub->incurable_legs |= is_late ? tried : tried & ~cured;
	return sum;
}

static void suspects_renew(struct compare *compare, enum compare_verdict verdict)
{
	COMPARE_EACH(suspect, compare)
		if (suspect->verdict == verdict)
			compare_region(compare, suspect);
}

int scrub_rewrite_unreadable(struct scrub *scrub)
{
	uint64_t end_ms = cm_clock_ms() + REWRITE_MS;
	struct batch batch = { .is_full = true };

	while (batch.is_full && !scrub->cannot_write) {
		int r;

		batch = (struct batch){ .end_ms = cm_clock_ms() + SCRUB_SEARCH_MS,
					.wanted_legs = ~scrub->incurable_legs };
		COMPARE_EACH(suspect, &scrub->compare)
			if (suspect->verdict == COMPARE_UNREADABLE && !batch.is_full &&
			    suspect->unread & batch.wanted_legs)
				compare_bad_blocks(&scrub->compare, suspect, block_add, &batch);
		if (!batch.ranges.count)
			break;
		r = ranges_rewrite(scrub, &batch.ranges);
		if (r)
			return r;
		repairs_publish(scrub,
				ranges_verify(scrub, &batch.ranges, cm_clock_ms() >= end_ms));
	}
	suspects_renew(&scrub->compare, COMPARE_UNREADABLE);
	return 0;
}

static uint32_t bad_header_count(const struct mir *mir)
{
	_Alignas(DISK_PAGE_BYTES) uint8_t page[DISK_PAGE_BYTES];
	uint32_t count = 0;

	for (uint32_t i = 0; i < mir->log_count; i++)
		count += sub_read(&mir->log_copy[i], 0, page, sizeof(page)) == -EIO;
	return count;
}

/* Any change rewrites the headers. It could not resume if that failed on the only copy. */
int scrub_rewrite_headers(struct scrub *scrub)
{
	uint64_t before = bad_header_count(scrub->mir), after;
	int r = before && before < scrub->mir->log_count ? ranges_rewrite(scrub, NULL) : 0;

	if (r || !before)
		return r;
	after = bad_header_count(scrub->mir);
	scrub->record.state.found.unreadable_sect += after * DISK_PAGE_BYTES / 512;
	if (after)
		work_say("log %s/%s: the header of a log copy is unreadable, replace its disk",
			 scrub->mir->vg_name, scrub->mir->lv_name);
	repairs_publish(scrub, (before - MIN(before, after)) * DISK_PAGE_BYTES / 512);
	return 0;
}

/* ---- differing regions ---- */

static uint64_t differing_count(struct scrub *scrub,
				bool (*is_wanted)(const struct compare_suspect *suspect))
{
	uint64_t sum = 0;

	COMPARE_EACH(suspect, &scrub->compare) {
		struct compare_sectors sectors;

		if (!is_wanted(suspect))
			continue;
		sectors = compare_count(&scrub->compare, suspect);
		sum += sectors.differing + sectors.zeroed;
	}
	return sum;
}

/* A resync would copy from the first leg, and other legs may be wrong elsewhere in the region. */
int scrub_rewrite_outvoted(struct scrub *scrub)
{
	uint64_t before = differing_count(scrub, vote_is_needed), after, at_sect = 0;
	char request[VOTE_REQUEST_BYTES];
	int r = 0;

	while (!r && !scrub->cannot_write && vote_request(&scrub->compare, scrub->mir->vg_name,
							  scrub->mir->lv_name, &at_sect, request))
		r = change_retry(scrub, request, NULL);
	if (r || !at_sect)
		return r;
	after = differing_count(scrub, vote_is_needed);
	repairs_publish(scrub, before - MIN(before, after));
	suspects_renew(&scrub->compare, COMPARE_DIFFER);
	return 0;
}

static bool needs_resync(const struct compare_suspect *suspect)
{
	return suspect->verdict == COMPARE_DIFFER && !suspect->is_outvoted;
}

static void level_line(void *is_sent, const char *key, const char *value)
{
	*(bool *)is_sent |= !strcmp(key, "suspect_sent") && strcmp(value, "0") != 0;
}

static int cmirrord_ask(struct scrub *scrub, const char *text, bool *is_sent)
{
	char request[CTL_REQ_MAX];

	(void)snprintf(request, sizeof(request), "%s uuid=%s", text, scrub->mir->log_uuid);
	*is_sent = false;
	return ctl_client_call(CMIRRORD_SOCKET, request, CMQ_TIMEOUT_S, level_line, is_sent,
			       &scrub->err);
}

/* Returns when all nodes have these regions out of sync. Sets *@is_begun if they may have. */
static int regions_mark(struct scrub *scrub, const char *request, bool *is_begun)
{
	bool is_sent;
	int r = cmirrord_ask(scrub, request, &is_sent);

	*is_begun |= !r;
	for (uint32_t i = 0; !r && i < SENT_STEPS; i++) {
		(void)poll(NULL, 0, SENT_STEP_MS);
		r = cmirrord_ask(scrub, "levels", &is_sent);
		if (!is_sent)
			return r;
		cm_err_set(&scrub->err, "the cluster has not confirmed the repair");
	}
	return -EAGAIN;
}

int scrub_resync_differing(struct scrub *scrub)
{
	char request[COMPARE_REQUEST_BYTES];
	uint64_t differing = scrub->cannot_write ? 0 : differing_count(scrub, needs_resync);
	bool is_begun = false;
	size_t at = 0;
	int r;

	if (!differing)
		return 0;
	r = writing_prepare(scrub);
	if (r || scrub->cannot_write)
		return r;
	while (!r && compare_resync_request(&scrub->compare, needs_resync, &at, request))
		r = regions_mark(scrub, request, &is_begun);
	if (is_begun)
		repairs_publish(scrub, differing);
	if (!r)
		r = scrub_await(scrub);
	if (!r)
		suspects_renew(&scrub->compare, COMPARE_DIFFER);
	return r;
}
