/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/compare.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/hash.h"

#define BLOCK_BYTES	4096u
#define FAILS_MAX	64u	/* each may take a disk half a minute */
#define SECTOR_BYTES	512u
#define COUNT_READS	3u
#define BATCH_COUNT	512u	/* regions in one request, */
#define BATCH_SPAN	32760u	/* and no further apart (daemons/cmirrord/host_admin.c) */

/* What one region, or a part of it, is like. */
struct finding {
	struct compare_suspect is;	/* legs 0: equal */
	uint8_t unread;
	uint64_t after;			/* a block behind this one is to be preferred */
};

/* The legs that could not be read. */
static uint8_t legs_read(struct compare *compare, uint64_t off, size_t at, size_t len_bytes,
			 uint8_t legs)
{
	uint8_t unread = 0;

	for (uint32_t leg = 0; leg < compare->leg_count; leg++)
		if (legs >> leg & 1 &&
		    compare->read(compare->ctx, leg, off, compare->buf[leg] + at, len_bytes))
			unread |= (uint8_t)(1u << leg);
	return unread;
}

static uint64_t block_hash(const struct compare *compare, size_t at, size_t len_bytes)
{
	uint64_t hash = 1;

	for (uint32_t leg = 0; leg < compare->leg_count; leg++)
		hash = cm_digest64(hash, compare->buf[leg] + at, len_bytes);
	return hash;
}

/* Whether that block is to be noted instead. */
static bool is_better(const struct finding *found, uint64_t off, bool is_outvoted)
{
	if (!found->is.legs || is_outvoted != found->is.is_outvoted)
		return !found->is.legs || is_outvoted;
	return found->is.off <= found->after && off > found->after;
}

static bool agree_against(const uint8_t *first, const uint8_t *one, const uint8_t *other,
			  size_t len_bytes)
{
	for (size_t at = 0; at < len_bytes; at += SECTOR_BYTES)
		if (!memcmp(one + at, other + at, SECTOR_BYTES) &&
		    memcmp(first + at, one + at, SECTOR_BYTES) != 0)
			return true;
	return false;
}

static void block_compare(const struct compare *compare, uint64_t off, size_t at, size_t len_bytes,
			  struct finding *found)
{
	uint8_t *const *buf = compare->buf, legs = 0;
	bool is_outvoted = false;
	uint32_t other = 0;

	for (uint32_t leg = 1; leg < compare->leg_count; leg++) {
		if (found->unread >> leg & 1 || !memcmp(buf[0] + at, buf[leg] + at, len_bytes))
			continue;
		for (uint32_t before = 1; before < leg && !compare->trusts_first; before++)
			is_outvoted |= legs >> before & 1 &&
				       agree_against(buf[0] + at, buf[before] + at, buf[leg] + at,
						     len_bytes);
		legs |= (uint8_t)(1u << leg);
		other = other ? other : leg;
	}
	if (!legs || !is_better(found, off, is_outvoted))
		return;
	found->is.legs = legs;
	found->is.is_outvoted = is_outvoted;
	found->is.hash = block_hash(compare, at, len_bytes);
	for (found->is.off = off; buf[0][at] == buf[other][at]; at++)
		found->is.off++;
}

/* Of one region, read into the buffers at @at. */
static void piece_compare(const struct compare *compare, uint64_t off, size_t at, size_t len_bytes,
			  struct finding *found)
{
	for (size_t i = 0; !(found->unread & 1) && i < len_bytes; i += BLOCK_BYTES)
		block_compare(compare, off + i, at + i, MIN(BLOCK_BYTES, len_bytes - i), found);
}

/* ---- the first pass ---- */

static int suspect_note(struct compare *compare, uint64_t region_nr, const struct finding *found)
{
	struct compare_suspect *all = compare->suspect, *suspect;
	uint8_t unread;

	if (!found->is.legs && !found->unread)
		return 0;
	if (!compare->count || all[compare->count - 1].region_nr != region_nr) {
		if (compare->count == compare->room) {
			all = reallocarray(all, 2 * compare->room + 64, sizeof(*all));
			if (!all)
				return -ENOMEM;
			compare->suspect = all;
			compare->room = 2 * compare->room + 64;
		}
		all[compare->count++] = (struct compare_suspect){.legs = 0};
	}
	suspect = &all[compare->count - 1];
	unread = suspect->unread | found->unread;
	if (!suspect->legs || (found->is.is_outvoted && !suspect->is_outvoted))
		*suspect = found->is;
	suspect->region_nr = (uint32_t)region_nr;
	suspect->unread = unread;
	suspect->verdict = unread ? COMPARE_UNREADABLE : COMPARE_OPEN;
	return 0;
}

static int fails_count(struct compare *compare, uint8_t unread, uint32_t *leg)
{
	for (*leg = 0; *leg < compare->leg_count; ++*leg) {
		compare->fails[*leg] = unread >> *leg & 1 ? compare->fails[*leg] + 1 : 0;
		if (compare->fails[*leg] == FAILS_MAX)
			return -EIO;
	}
	return 0;
}

int compare_next(struct compare *compare, uint32_t *leg)
{
	uint64_t off = compare->done_bytes;
	size_t len_bytes = MIN(COMPARE_CHUNK_BYTES, compare->size_bytes - off), piece_bytes;
	uint8_t unread;
	int r = 0;

	for (uint32_t i = 0; i < compare->leg_count; i++)
		if (!compare->buf[i] &&
		    !(compare->buf[i] = aligned_alloc(BLOCK_BYTES, COMPARE_CHUNK_BYTES)))
			return -ENOMEM;
	unread = legs_read(compare, off, 0, len_bytes, 0xff);
	for (size_t at = 0; !r && at < len_bytes; at += piece_bytes) {
		struct finding found = {.after = UINT64_MAX};

		piece_bytes = MIN(compare->region_bytes, len_bytes - at);
		found.unread = legs_read(compare, off + at, at, piece_bytes, unread);
		piece_compare(compare, off + at, at, piece_bytes, &found);
		r = suspect_note(compare, (off + at) / compare->region_bytes, &found);
		if (!r && !compare->never_gives_up)
			r = fails_count(compare, found.unread, leg);
	}
	compare->done_bytes += len_bytes;
	return r;
}

/* ---- later rounds ---- */

/* Another block than last time, if there is one: a busy one must not hide those behind it. */
void compare_region(struct compare *compare, struct compare_suspect *suspect)
{
	uint64_t off = suspect->region_nr * compare->region_bytes;
	uint64_t end = MIN(off + compare->region_bytes, compare->size_bytes);
	struct finding found = {.is.region_nr = suspect->region_nr, .after = suspect->off};

	for (size_t len_bytes; off < end && !found.unread; off += len_bytes) {
		len_bytes = MIN(COMPARE_CHUNK_BYTES, end - off);
		found.unread = legs_read(compare, off, 0, len_bytes, 0xff);
		piece_compare(compare, off, 0, len_bytes, &found);
	}
	if (found.unread) {
		suspect->unread = found.unread;
		suspect->verdict = COMPARE_UNREADABLE;
		return;
	}
	*suspect = found.is;
	suspect->verdict = found.is.legs ? COMPARE_OPEN : COMPARE_EQUAL;
}

void compare_again(struct compare *compare, struct compare_suspect *suspect)
{
	uint64_t block_bytes = MIN(BLOCK_BYTES, compare->region_bytes);
	uint64_t off = suspect->off - suspect->off % block_bytes;
	size_t len_bytes = MIN(block_bytes, compare->size_bytes - off);

	CM_ASSERT(suspect->verdict == COMPARE_OPEN);
	if (legs_read(compare, off, 0, len_bytes, 0xff) ||
	    block_hash(compare, 0, len_bytes) != suspect->hash)
		compare_region(compare, suspect);
	else if (++suspect->same_count == COMPARE_ROUNDS_SAME)
		suspect->verdict = COMPARE_DIFFER;
}

/* ---- the extent of the damage ---- */

static bool legs_agree(const struct compare *compare, size_t at, size_t len_bytes, uint8_t ignored)
{
	const uint8_t *first = NULL;

	for (uint32_t leg = 0; leg < compare->leg_count; leg++) {
		if (ignored >> leg & 1)
			continue;
		if (!first)
			first = compare->buf[leg] + at;
		else if (memcmp(first, compare->buf[leg] + at, len_bytes))
			return false;
	}
	return first;
}

static bool is_zeroed(const struct compare *compare, size_t at)
{
	static const uint8_t zeros[SECTOR_BYTES];
	uint8_t legs = 0;

	for (uint32_t leg = 0; leg < compare->leg_count; leg++)
		if (!memcmp(compare->buf[leg] + at, zeros, SECTOR_BYTES))
			legs |= (uint8_t)(1u << leg);
	return legs_agree(compare, at, SECTOR_BYTES, legs & compare->zeroed_legs);
}

static uint32_t sector_checksum(const struct compare *compare, size_t at)
{
	uint32_t crc = 0;

	for (uint32_t leg = 0; leg < compare->leg_count; leg++)
		crc = cm_crc32c(crc, compare->buf[leg] + at, SECTOR_BYTES);
	return crc;
}

static void chunk_count(struct compare *compare, uint64_t off, size_t len_bytes,
			struct compare_sectors *sectors, compare_sector_fn *fn, void *ctx)
{
	uint64_t hash[COMPARE_CHUNK_BYTES / SECTOR_BYTES];	/* 0: equal, or changing */
	size_t count = len_bytes / SECTOR_BYTES;

	for (uint32_t pass = 0; pass < COUNT_READS; pass++) {
		if (legs_read(compare, off, 0, len_bytes, 0xff)) {
			sectors->is_unread = true;
			return;
		}
		for (size_t i = 0; i < count; i++) {
			uint64_t now = legs_agree(compare, i * SECTOR_BYTES, SECTOR_BYTES, 0) ? 0 :
				       block_hash(compare, i * SECTOR_BYTES, SECTOR_BYTES) | 1;

			hash[i] = !pass || hash[i] == now ? now : 0;
		}
	}
	for (size_t i = 0; i < count; i++) {
		size_t at = i * SECTOR_BYTES;

		if (!hash[i])
			continue;
		if (!sectors->differing)
			sectors->off = off + at;
		if (is_zeroed(compare, at))
			sectors->zeroed++;
		else if (!fn || fn(ctx, off + at, sector_checksum(compare, at)))
			sectors->differing++;
	}
}

struct compare_sectors compare_count_each(struct compare *compare,
					  const struct compare_suspect *suspect,
					  compare_sector_fn *fn, void *ctx)
{
	uint64_t off = suspect->region_nr * compare->region_bytes;
	uint64_t end = MIN(off + compare->region_bytes, compare->size_bytes);
	struct compare_sectors sectors = {0};

	for (; off < end; off += COMPARE_CHUNK_BYTES)
		chunk_count(compare, off, MIN(COMPARE_CHUNK_BYTES, end - off), &sectors, fn, ctx);
	return sectors;
}

struct compare_sectors compare_count(struct compare *compare, const struct compare_suspect *suspect)
{
	return compare_count_each(compare, suspect, NULL, NULL);
}

void compare_skip_writes(struct compare *compare, struct compare_suspect *suspect)
{
	struct compare_sectors sectors = compare_count(compare, suspect);

	if (!sectors.differing && !sectors.zeroed && !sectors.is_unread) {
		suspect->verdict = COMPARE_EQUAL;
		return;
	}
	suspect->off = sectors.off - sectors.off % BLOCK_BYTES - 1;	/* the next is preferred */
	compare_region(compare, suspect);
}

void compare_bad_blocks(struct compare *compare, const struct compare_suspect *suspect,
			bool (*fn)(void *ctx, const struct compare_bad_block *block), void *ctx)
{
	struct compare_bad_block block = {.off = suspect->region_nr * compare->region_bytes};
	uint64_t end = MIN(block.off + compare->region_bytes, compare->size_bytes);

	/* The step doubles over good blocks, so that a large region takes few reads. */
	for (uint64_t step = BLOCK_BYTES; block.off < end;) {
		block.len_bytes = MIN(step, end - block.off);
		block.unread = legs_read(compare, block.off, 0, block.len_bytes, 0xff);
		step = block.unread ? BLOCK_BYTES : MIN(2 * step, COMPARE_CHUNK_BYTES);
		if (block.unread && block.len_bytes > BLOCK_BYTES)
			continue;
		block.has_copy = legs_agree(compare, 0, block.len_bytes, block.unread);
		if (block.unread && !fn(ctx, &block))
			return;
		block.off += block.len_bytes;
	}
}

bool compare_resync_request(const struct compare *compare,
			    bool (*is_wanted)(const struct compare_suspect *suspect), size_t *at,
			    char request[COMPARE_REQUEST_BYTES])
{
	int len = snprintf(request, COMPARE_REQUEST_BYTES,
			   "suspect region_size_sect=%" PRIu64 " regions",
			   compare->region_bytes / SECTOR_BYTES);
	uint32_t first = 0, count = 0;

	for (; *at < compare->count; ++*at) {
		uint32_t region_nr = compare->suspect[*at].region_nr;

		if (!is_wanted(&compare->suspect[*at]))
			continue;
		if (!count)
			first = region_nr;
		if (count == BATCH_COUNT || region_nr - first >= BATCH_SPAN)
			break;
		len += snprintf(request + len, COMPARE_REQUEST_BYTES - (size_t)len, "%c%u",
				count++ ? ',' : '=', region_nr);
	}
	return count;
}

void compare_free(struct compare *compare)
{
	for (uint32_t leg = 0; leg < MIR_LEGS_MAX; leg++)
		free(compare->buf[leg]);
	free(compare->suspect);
}
