/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * text.h - strings that live until the program ends, so that setup never has to free one.
 * Running out of memory ends the process. One thread.
 */
#ifndef CM_SETUP_TEXT_H
#define CM_SETUP_TEXT_H

#include <stdarg.h>
#include <stddef.h>

#include "base/assert.h"

#define TEXT_BLANKS " \t"

/* Each line of @text, without its newline. */
#define TEXT_EACH_LINE(line, text) \
	for (const char *line##_rest = (text), *(line); ((line) = text_next_line(&line##_rest));)
/* Each word of @text, between any of the characters in @separators. */
#define TEXT_EACH_WORD(word, text, separators) \
	for (const char *word##_rest = (text), *(word); \
	     ((word) = text_next_word(&word##_rest, separators));)

/* Zeroed memory with the same lifetime. */
void *text_alloc(size_t bytes);

const char *text_printf(const char *fmt, ...) CM_PRINTF(1, 2);
const char *text_vprintf(const char *fmt, va_list args) CM_PRINTF(1, 0);
/* Appends to *@text, which may be NULL. */
void text_add(const char **text, const char *fmt, ...) CM_PRINTF(2, 3);
#define text_add_line(text, fmt, ...) text_add(text, fmt "\n" __VA_OPT__(,) __VA_ARGS__)
/* Appends @item, after @separator unless *@text is NULL or empty. */
void text_join(const char **text, const char *separator, const char *item);
const char *text_part(const char *text, size_t len);
/* Without the characters of @set at both ends. */
const char *text_trim(const char *text, const char *set);
/* A host's name without its domain. */
const char *text_short_host(const char *name);
/* As one word for the shell. */
const char *text_quote(const char *text);
/* An IP address in numbers, or "" for anything else. */
struct sockaddr;
const char *text_of_address(const struct sockaddr *address);

/* These advance *@rest, and return NULL at the end. */
const char *text_next_line(const char **rest);
const char *text_next_word(const char **rest, const char *separators);
/* The last line that is not empty, or "". */
const char *text_last_line(const char *text);

/* Either may be NULL, which equals only NULL. */
bool text_equal(const char *one, const char *other);
bool text_starts(const char *text, const char *prefix);
/* Is @word one of the blank-separated @words? */
bool text_has_word(const char *words, const char *word);

/* Any file as ASCII for JSON, with %XX for other bytes; and back. */
const char *text_escape(const char *text);
const char *text_unescape(const char *text);

/* The lines that turn @old into @new, each after "- " or "+ ". Removed comments are left out. */
const char *text_diff(const char *old, const char *new);

#endif
