/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * command_stream.h - the lines between cmlvm and the worker that runs its command on another node
 * (doc/internals/exclusive.md). A line is a word, which a blank and bytes in hex may follow. Pure.
 */
#ifndef CM_COMMAND_STREAM_H
#define CM_COMMAND_STREAM_H

#include <stddef.h>
#include <sys/types.h>

#define COMMAND_FORWARDED	"forwarded"	/* cmlvm's name on that node */
#define COMMAND_WORDS_BYTES	16384U
#define COMMAND_ORDER_DATA	56U		/* bytes in a line to the worker */
#define COMMAND_OUTPUT_DATA	224U		/* and in one from it */

struct command_line {
	char text[2 * COMMAND_OUTPUT_DATA + 16];
};

struct command_line command_line_encode(const char *word, const char *data, size_t len);
/* The number of bytes, or -1 unless @line is a valid line of @word. */
ssize_t command_line_decode(const char *line, const char *word, char data[COMMAND_OUTPUT_DATA]);

#endif
