/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_map_text.c - the picture of a mirror, in a terminal. */
#include "tools/ctl/ctl_map.h"

#define MARGIN	10u	/* where a row says at which byte it begins */

uint32_t map_columns(const struct screen *screen)
{
	uint32_t columns = 16;

	while (MARGIN + 2 * columns <= screen->columns && columns < 256)
		columns *= 2;
	return columns;
}

static void sign_print(const struct screen *screen, struct map_sign sign)
{
	static const struct {
		enum ink ink;
		const char *ascii, *utf8;
	} look[] = {
		[MAP_IN_SYNC] = {INK_GOOD, "#", "■"},
		[MAP_PARTLY] = {INK_BUSY, "+", "□"},
		[MAP_OUT_OF_SYNC] = {INK_BAD, ".", "·"},
		[MAP_DIRTY] = {INK_DIRTY, "", ""},
		[MAP_COPIED] = {INK_COPY, "", ""},
	};

	if (sign.letter)
		screen_ink(screen, look[sign.kind].ink, "%c", sign.letter);
	else
		screen_ink(screen, look[sign.kind].ink, "%s",
			   screen->has_utf8 ? look[sign.kind].utf8 : look[sign.kind].ascii);
}

void map_print_cells(const struct screen *screen, const struct map *map,
		     const struct report_mirror *mirror)
{
	for (uint32_t nr = 0; nr < map->cell_count; nr++) {
		if (nr % map->columns == 0)
			fprintf(screen->out, "%*s ", (int)MARGIN - 1,
				nr ? size_text(nr * map->step * mirror->region_bytes).text : "0");
		sign_print(screen, map_sign(map, mirror, nr));
		if ((nr + 1) % map->columns == 0 || nr + 1 == map->cell_count)
			fputc('\n', screen->out);
	}
}

void map_print_signs(const struct screen *screen)
{
	for (size_t i = 0; i < MAP_KEY_COUNT; i++) {
		fputs(i ? "  " : "", screen->out);
		sign_print(screen, map_key[i].sign);
		fprintf(screen->out, " %s", map_key[i].text);
	}
	fputc('\n', screen->out);
}

void map_print_members(const struct screen *screen, const struct map *map,
		       const struct report_mirror *mirror)
{
	char text[256];

	for (uint32_t i = 0; i < mirror->member_count; i++) {
		sign_print(screen, (struct map_sign){MAP_COPIED, map_letter(i, 'A')});
		sign_print(screen, (struct map_sign){MAP_DIRTY, map_letter(i, 'a')});
		map_member_text(map, mirror, i, text, sizeof(text));
		fprintf(screen->out, " %s\n", text);
	}
	screen_note(screen, 0, INK_PLAIN, "%s", map->why_no_marks);
}

void map_print(const struct screen *screen, const struct map *map,
	       const struct report_mirror *mirror)
{
	char text[256];

	screen_ink(screen, INK_HEAD, "%s", mirror->name);
	fputs(": ", screen->out);
	print_health(screen, mirror->health, 0);
	fprintf(screen->out, ", %.2f%% in sync; a cell is %s\n", report_sync_percent(mirror),
		size_text(map->step * mirror->region_bytes).text);
	resync_text(mirror, text, sizeof(text));
	screen_note(screen, 0, INK_PLAIN, "%s", text);
	print_legs(screen, 0, mirror, false);
	fputc('\n', screen->out);
	map_print_cells(screen, map, mirror);
	fputc('\n', screen->out);
	map_print_signs(screen);
	map_print_members(screen, map, mirror);
}
