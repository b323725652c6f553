/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * compare.h - where the legs of a mirror differ, while any node may write to it.
 *
 * A write does not reach all legs at the same moment, nor are they read so. So a first pass only
 * finds suspects, and notes of each region one block that differs: one in which the first leg is
 * outvoted, if there is any. Later rounds read that block again: if it is the same on every leg as
 * before, ROUNDS_SAME times, no write is under way there and the legs do differ. If it is not, the
 * region is compared anew.
 *
 * No clock, no device: the caller reads, and lets time pass between the rounds.
 */
#ifndef CM_MIRROR_COMPARE_H
#define CM_MIRROR_COMPARE_H

#include "lib/metadata/mir.h"

#define COMPARE_CHUNK_BYTES	(4u << 20)
#define COMPARE_ROUNDS_SAME	2u
#define COMPARE_ROUNDS_MAX	20u
#define COMPARE_ROUND_MS	500
#define COMPARE_REQUEST_BYTES	4800u

enum compare_verdict {
	COMPARE_OPEN,		/* for ever, when writes never rest there */
	COMPARE_EQUAL,
	COMPARE_DIFFER,
	COMPARE_UNREADABLE,	/* and it may differ besides */
	COMPARE_EXCUSED,	/* for the caller to say: out of sync */
};

struct compare_suspect {
	uint64_t off;		/* of the first byte that differs in that block */
	uint64_t hash;		/* of the block, on all legs */
	uint32_t region_nr;
	uint8_t verdict;	/* enum compare_verdict */
	uint8_t same_count;
	uint8_t legs;		/* bit i: leg i differs from the first in that block */
	uint8_t unread;		/* bit i: leg i cannot be read, somewhere in the region */
	bool is_outvoted;	/* in a sector of it, two other legs agree against the first */
};

struct compare {
	/* the caller's */
	uint32_t leg_count;			/* 2 to MIR_LEGS_MAX */
	uint64_t size_bytes, region_bytes;	/* multiples of 512; the second a power of two */
	/* @buf is aligned to 4 KiB. Returns 0, or negative errno. */
	int (*read)(void *ctx, uint32_t leg, uint64_t off, uint8_t *buf, size_t len_bytes);
	void *ctx;
	bool never_gives_up;			/* on a leg that seems dead */
	bool trusts_first;			/* it was named, so it is never outvoted */
	uint8_t zeroed_legs;			/* bit i: a discard may have zeroed leg i alone */

	/* zero at first */
	uint64_t done_bytes;			/* by the first pass */
	struct compare_suspect *suspect;	/* by region */
	size_t count, room;
	uint8_t *buf[MIR_LEGS_MAX];
	uint32_t fails[MIR_LEGS_MAX];	/* reads in a row */
};

/* The next chunk of the first pass. Returns 0, -ENOMEM, or -EIO: leg *@leg is dead. */
int compare_next(struct compare *compare, uint32_t *leg) CM_MUST_CHECK;
/* One round of one suspect that is open. */
void compare_again(struct compare *compare, struct compare_suspect *suspect);
/* Compares the region of any suspect anew. */
void compare_region(struct compare *compare, struct compare_suspect *suspect);
void compare_free(struct compare *compare);

#define COMPARE_EACH(at, compare) \
	for (struct compare_suspect *(at) = (compare)->suspect; \
	     (at) && (at) < (compare)->suspect + (compare)->count; (at)++)

struct compare_sectors {
	uint64_t differing;
	uint64_t zeroed;	/* instead, if zeros on zeroed_legs are the only difference */
	uint64_t off;		/* of the first that differs, or else of one that is zeroed */
	bool is_unread;		/* so the counts may be too low */
};

/* The sectors of that region that differ, and do not change over several reads. */
struct compare_sectors compare_count(struct compare *compare,
				     const struct compare_suspect *suspect);
/* Asks @fn, unless NULL, whether a differing sector counts. The CRC is of its data on all legs. */
typedef bool compare_sector_fn(void *ctx, uint64_t off, uint32_t checksum);
struct compare_sectors compare_count_each(struct compare *compare,
					  const struct compare_suspect *suspect,
					  compare_sector_fn *fn, void *ctx);
/* For a region with many writes: notes a block with such a sector, or finds the region equal. */
void compare_skip_writes(struct compare *compare, struct compare_suspect *suspect);

struct compare_bad_block {
	uint64_t off;
	size_t len_bytes;
	uint8_t unread;
	bool has_copy;	/* there are other legs, and they agree */
};

/* Calls @fn for the unreadable blocks of that region, until it returns false. */
void compare_bad_blocks(struct compare *compare, const struct compare_suspect *suspect,
			bool (*fn)(void *ctx, const struct compare_bad_block *block), void *ctx);

/*
 * The next request, without uuid=, that has cmirrord resynchronize the wanted suspects from number
 * *@at on. Returns false if none is left.
 */
bool compare_resync_request(const struct compare *compare,
			    bool (*is_wanted)(const struct compare_suspect *suspect), size_t *at,
			    char request[COMPARE_REQUEST_BYTES]);

#endif
