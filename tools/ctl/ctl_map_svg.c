/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_map_svg.c - the picture of a mirror, as SVG 1.1; dark for who prefers that. */
#include <string.h>

#include "tools/ctl/ctl_map.h"

/* Pixels. */
#define PITCH	14u
#define LINE	20u
#define LEFT	88u
#define TOP	68u
#define EDGE	16u

static const char style[] =
	"<style>\n"
	"text{font:13px sans-serif;fill:#1f2328}.ground{fill:#fff}\n"
	".head{font-size:16px;font-weight:bold}.at{font-size:11px;fill:#59636e;text-anchor:end}\n"
	".letter{font:bold 11px monospace;fill:#000;text-anchor:middle}\n"
	".sync{fill:#2da44e}.part{fill:#b7e4c3;stroke:#cf222e}.oos{fill:none;stroke:#cf222e}\n"
	".dirty{fill:#80ccff}.copy{fill:#ffcf33}\n"
	"@media (prefers-color-scheme:dark){text{fill:#e6edf3}.ground{fill:#0d1117}\n"
	".at{fill:#9198a1}.letter{fill:#000}.part{fill:#1a5c2e}.part,.oos{stroke:#f85149}}\n"
	"</style>\n";

static void text_put(FILE *out, unsigned int x, unsigned int y, const char *class, const char *text)
{
	fprintf(out, "<text x=\"%u\" y=\"%u\" class=\"%s\">", x, y, class);
	for (; *text; text++)
		if (strchr("<>&", *text))
			fprintf(out, "&#%d;", *text);
		else
			fputc(*text, out);
	fputs("</text>\n", out);
}

static void sign_put(FILE *out, unsigned int x, unsigned int y, struct map_sign sign)
{
	static const char *const class[] = {
		[MAP_IN_SYNC] = "sync", [MAP_PARTLY] = "part", [MAP_OUT_OF_SYNC] = "oos",
		[MAP_DIRTY] = "dirty", [MAP_COPIED] = "copy",
	};
	bool has_stroke = sign.kind == MAP_PARTLY || sign.kind == MAP_OUT_OF_SYNC;
	const char letter[] = {sign.letter, 0};

	fprintf(out, "<rect x=\"%u%s\" y=\"%u%s\" width=\"%u\" height=\"%u\" class=\"%s\"/>\n", x,
		has_stroke ? ".5" : "", y, has_stroke ? ".5" : "", PITCH - 2 - has_stroke,
		PITCH - 2 - has_stroke, class[sign.kind]);
	if (sign.letter)
		text_put(out, x + PITCH / 2 - 1, y + PITCH - 4, "letter", letter);
}

static void cells_put(FILE *out, const struct map *map, const struct report_mirror *mirror)
{
	for (uint32_t nr = 0; nr < map->cell_count; nr++) {
		unsigned int y = TOP + nr / map->columns * PITCH;

		if (nr % map->columns == 0)
			text_put(out, LEFT - 8, y + PITCH - 4, "at",
				 nr ? size_text(nr * map->step * mirror->region_bytes).text : "0");
		sign_put(out, LEFT + nr % map->columns * PITCH, y, map_sign(map, mirror, nr));
	}
}

static void key_put(FILE *out, unsigned int y, const struct map *map,
		    const struct report_mirror *mirror)
{
	char text[256];

	for (unsigned int i = 0; i < MAP_KEY_COUNT; i++) {
		sign_put(out, LEFT + i * 140, y, map_key[i].sign);
		text_put(out, LEFT + i * 140 + PITCH + 4, y + 11, "", map_key[i].text);
	}
	for (uint32_t i = 0; i < mirror->member_count; i++) {
		y += LINE;
		sign_put(out, LEFT, y, (struct map_sign){MAP_COPIED, map_letter(i, 'A')});
		sign_put(out, LEFT + PITCH, y, (struct map_sign){MAP_DIRTY, map_letter(i, 'a')});
		map_member_text(map, mirror, i, text, sizeof(text));
		text_put(out, LEFT + 2 * PITCH + 4, y + 11, "", text);
	}
	REPORT_EACH_LEG(leg, mirror) {
		if (!leg->has_state)
			continue;
		y += LINE;
		text_put(out, LEFT, y + 11, "", leg_text(mirror, leg, false).text);
	}
	text_put(out, LEFT, y + LINE + 11, "", map->why_no_marks);
}

void map_print_svg(FILE *out, const struct map *map, const struct report_mirror *mirror)
{
	unsigned int key_y = TOP + ((map->cell_count - 1) / map->columns + 1) * PITCH + EDGE;
	unsigned int width = LEFT + map->columns * PITCH + EDGE;
	unsigned int height = key_y + (mirror->member_count + 1 + !!*map->why_no_marks) * LINE + 8;
	char text[256];

	REPORT_EACH_LEG(leg, mirror)
		height += leg->has_state * LINE;
	fprintf(out, "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%u\" height=\"%u\" "
		"viewBox=\"0 0 %u %u\">\n%s<rect width=\"100%%\" height=\"100%%\" "
		"class=\"ground\"/>\n", width, height, width, height, style);
	(void)snprintf(text, sizeof(text), "%s: %s, %.2f%% in sync; a cell is %s", mirror->name,
		       report_health_word(mirror->health), report_sync_percent(mirror),
		       size_text(map->step * mirror->region_bytes).text);
	text_put(out, LEFT, 30, "head", text);
	resync_text(mirror, text, sizeof(text));
	text_put(out, LEFT, 30 + LINE, "", text);
	cells_put(out, map, mirror);
	key_put(out, key_y, map, mirror);
	fputs("</svg>\n", out);
}
