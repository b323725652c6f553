/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * baseline.h - the known differences of a mirror created with --nosync, in a local file
 * (doc/internals/scrub.md). Writes only remove differences, so a file of any age is valid.
 * If the file is unusable, no difference counts as new.
 *
 * Ranges are in bytes of the mirror, and begin at a cell.
 */
#ifndef CM_MIRROR_BASELINE_H
#define CM_MIRROR_BASELINE_H

#include "lib/mirror/compare.h"

struct baseline {
	/* The caller's; the rest is zero at first. */
	const char *path;
	uint64_t legs_hash, cell_bytes;	/* a file with other values is emptied */
	bool ignores_contents;

	uint64_t first_cell, cell_count;
	struct baseline_cell {
		uint16_t count;		/* of the differing sectors, plus 1; 0 = unknown */
		uint16_t checksum;	/* of their positions and contents */
	} *known, *found;
};

/* It divides both a region and COMPARE_CHUNK_BYTES. */
uint64_t baseline_cell_bytes(uint64_t size_bytes, uint64_t region_bytes);

/* Begins a range, with nothing found. The functions below ignore the rest. 0 or -ENOMEM. */
int baseline_load(struct baseline *baseline, uint64_t off, uint64_t len_bytes) CM_MUST_CHECK;
/* A differing sector, as compare_count_each() reports it. */
void baseline_add(struct baseline *baseline, uint64_t off, uint32_t checksum);
/* For a range that was not compared. Returns how many of its sectors may differ. */
uint64_t baseline_skip(struct baseline *baseline, uint64_t off, uint64_t len_bytes);
/* At least this many of the sectors found are new differences. */
uint64_t baseline_new_sect(const struct baseline *baseline, uint64_t off, uint64_t len_bytes);
/* Stores what was found, except in cells with new differences. */
void baseline_store(struct baseline *baseline);
void baseline_free(struct baseline *baseline);

#endif
