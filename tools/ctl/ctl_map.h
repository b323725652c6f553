/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_map.h - the picture of a mirror: rows of cells, each of the same number of regions.
 *
 * What is out of sync and who copies what, cmirrord knows. Which regions another node has marked
 * stands only on the log device, in its slot: that is read, as cmirror-logdump would.
 */
#ifndef CM_TOOLS_CTL_MAP_H
#define CM_TOOLS_CTL_MAP_H

#include "tools/ctl/ctl.h"

#define MAP_CELLS_MAX	4096u
#define MAP_ROWS	16u
#define MAP_SVG_COLUMNS	64u

struct map {
	uint32_t columns, cell_count;
	uint64_t step;			/* regions in a cell; the last may have fewer */
	char why_no_marks[80];		/* "" = those of all nodes are in it */
	uint64_t dirty_count[REPORT_MEMBERS_MAX];	/* regions, by the mirror's members */
	struct map_cell {
		uint32_t oos_count;
		uint32_t dirty;		/* bit i: member i has marked a region of it */
	} cell[MAP_CELLS_MAX];
};

enum map_kind { MAP_IN_SYNC, MAP_PARTLY, MAP_OUT_OF_SYNC, MAP_DIRTY, MAP_COPIED };

/* What a cell shows: the last kind that applies. */
struct map_sign {
	enum map_kind kind;
	char letter;	/* COPIED: 'A' + member; DIRTY: 'a' + member, '*' for several; else 0 */
};

/* ---- ctl_map.c ---- */

#define MAP_KEY_COUNT	6u
extern const struct map_key {
	struct map_sign sign;
	const char *text;
} map_key[MAP_KEY_COUNT];

/* Lay out an empty @map: @columns a power of two, 1 to @rows rows, MAP_CELLS_MAX cells at most. */
void map_init(struct map *map, const struct report_mirror *mirror, uint32_t columns, uint32_t rows);
/*
 * Fill it; with @wants_marks also from the log device, which is given 2 s.
 * Returns 0; with @err -EAGAIN (stopped, or changed just now), or as reply_ask().
 */
int map_get(struct map *map, const struct call *call, const struct report *report,
	    const struct report_mirror *mirror, bool wants_marks,
	    struct cm_errmsg *err) CM_MUST_CHECK;
struct map_sign map_sign(const struct map *map, const struct report_mirror *mirror, uint32_t nr);
char map_letter(uint32_t member, char first);
/* "copies 12 MiB/s, 6 MiB dirty", of a member. */
void map_member_text(const struct map *map, const struct report_mirror *mirror, uint32_t member,
		     char *text, size_t size);

/* ---- ctl_map_text.c, ctl_map_svg.c ---- */

uint32_t map_columns(const struct screen *screen);	/* that fit */
void map_print_cells(const struct screen *screen, const struct map *map,
		     const struct report_mirror *mirror);
void map_print_signs(const struct screen *screen);
void map_print_members(const struct screen *screen, const struct map *map,
		       const struct report_mirror *mirror);
/* All three, below a heading. */
void map_print(const struct screen *screen, const struct map *map,
	       const struct report_mirror *mirror);
void map_print_svg(FILE *out, const struct map *map, const struct report_mirror *mirror);

#endif
