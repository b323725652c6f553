/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_screen.h - where people read: colours, widths, and numbers in words.
 *
 * Only the eight colours of ECMA-48, which each theme makes readable on its own ground; and no
 * colour says what no word or sign says too.
 */
#ifndef CM_TOOLS_CTL_SCREEN_H
#define CM_TOOLS_CTL_SCREEN_H

#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>

#include "base/assert.h"

struct screen {
	FILE *out;
	bool is_terminal;	/* else no line is broken */
	bool has_colour, has_utf8;
	unsigned int columns, rows;	/* 80 and 24 when nobody says */
};

enum ink { INK_PLAIN, INK_HEAD, INK_GOOD, INK_BUSY, INK_BAD, INK_COPY, INK_DIRTY };

/* Of stdout, by the environment. @colour: "auto", "always" or "never"; else false. */
bool screen_open(struct screen *screen, const char *colour);
void screen_measure(struct screen *screen);	/* again */

void screen_ink(const struct screen *screen, enum ink ink, const char *fmt, ...) CM_PRINTF(3, 4);
/* A line that is indented by @indent, and on a terminal broken between words. */
void screen_note(const struct screen *screen, unsigned int indent, enum ink ink, const char *fmt,
		 ...) CM_PRINTF(4, 5);
/* @width cells, filled for @done of @all > 0. */
void screen_bar(const struct screen *screen, unsigned int width, uint64_t done, uint64_t all);

/* To be used in the expression that makes it: size_text(n).text */
struct word {
	char text[24];
};
struct word size_text(uint64_t bytes);	/* "512 B", "1.5 MiB", "120 GiB" */
struct word time_text(uint64_t seconds);	/* "45 s", "8 min", "3 h 20 min", "2 days" */
/* The local time in this @format of strftime(), or "" if it cannot be shown. */
struct word date_text(const char *format, int64_t time_s) __attribute__((format(strftime, 1, 0)));

/* "50M", "1.5g", "800KiB/s" in bytes; without a unit MiB, as in LVM; "0", "unlimited": 0.
 * False: it is none of these, or not from 1 KiB to 1 TiB. */
bool rate_parse(const char *text, uint64_t *bytes_s);

#endif
