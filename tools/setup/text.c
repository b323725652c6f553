/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/text.h"

#include <ctype.h>
#include <netdb.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* The list keeps every block reachable for leak checkers. */
static struct block {
	struct block *next;
	max_align_t data[];
} *blocks;

void *text_alloc(size_t bytes)
{
	struct block *block = calloc(1, sizeof(*block) + bytes);

	CM_ASSERT(block);
	block->next = blocks;
	blocks = block;
	return block->data;
}

const char *text_part(const char *text, size_t len)
{
	return memcpy(text_alloc(len + 1), text, len);
}

const char *text_vprintf(const char *fmt, va_list args)
{
	char *made;
	int len = vasprintf(&made, fmt, args);
	const char *kept;

	CM_ASSERT(len >= 0);
	kept = text_part(made, (size_t)len);
	free(made);
	return kept;
}

const char *text_printf(const char *fmt, ...)
{
	const char *text;
	va_list args;

	va_start(args, fmt);
	text = text_vprintf(fmt, args);
	va_end(args);
	return text;
}

void text_add(const char **text, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	*text = text_printf("%s%s", *text ?: "", text_vprintf(fmt, args));
	va_end(args);
}

void text_join(const char **text, const char *separator, const char *item)
{
	text_add(text, "%s%s", *text && **text ? separator : "", item);
}

const char *text_short_host(const char *name)
{
	return text_part(name, strcspn(name, "."));
}

const char *text_trim(const char *text, const char *set)
{
	size_t len;

	text += strspn(text, set);
	for (len = strlen(text); len && strchr(set, text[len - 1]);)
		len--;
	return text_part(text, len);
}

const char *text_quote(const char *text)
{
	char *quoted = text_alloc(4 * strlen(text) + 3), *at = quoted;
	bool is_plain = *text;

	*at++ = '\'';
	for (const char *c = text; *c; c++) {
		is_plain &= isalnum((unsigned char)*c) || strchr("_+.,:/@-", *c);
		at = *c == '\'' ? mempcpy(at, "'\\''", 4) : mempcpy(at, c, 1);
	}
	*at = '\'';
	return is_plain ? text : quoted;
}

const char *text_of_address(const struct sockaddr *address)
{
	char text[NI_MAXHOST];

	if (!address || (address->sa_family != AF_INET && address->sa_family != AF_INET6) ||
	    getnameinfo(address, address->sa_family == AF_INET ? sizeof(struct sockaddr_in) :
			sizeof(struct sockaddr_in6), text, sizeof(text), NULL, 0, NI_NUMERICHOST))
		return "";
	return text_printf("%s", text);
}

const char *text_next_line(const char **rest)
{
	const char *line = *rest ?: "";
	size_t len = strcspn(line, "\n");

	*rest = line + len + (line[len] != '\0');
	return *line ? text_part(line, len) : NULL;
}

const char *text_next_word(const char **rest, const char *separators)
{
	const char *word = *rest ? *rest + strspn(*rest, separators) : "";
	size_t len = strcspn(word, separators);

	*rest = word + len;
	return len ? text_part(word, len) : NULL;
}

const char *text_last_line(const char *text)
{
	const char *trimmed = text_trim(text, TEXT_BLANKS "\r\n"), *end = strrchr(trimmed, '\n');

	return end ? end + 1 : trimmed;
}

bool text_equal(const char *one, const char *other)
{
	return one && other ? !strcmp(one, other) : one == other;
}

bool text_starts(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

bool text_has_word(const char *words, const char *word)
{
	TEXT_EACH_WORD(each, words, TEXT_BLANKS)
		if (text_equal(each, word))
			return true;
	return false;
}

const char *text_escape(const char *text)
{
	char *escaped = text_alloc(3 * strlen(text) + 1), *at = escaped;

	for (const unsigned char *c = (const unsigned char *)text; *c; c++)
		at += snprintf(at, 4, *c > '~' || *c == '%' ? "%%%02x" : "%c", *c);
	return escaped;
}

const char *text_unescape(const char *text)
{
	char *plain = text_alloc(strlen(text) + 1), *at = plain;

	for (; *text; text++) {
		if (*text != '%' || !text[1] || !text[2]) {
			*at++ = *text;
			continue;
		}
		*at++ = (char)strtoul((char[]){ text[1], text[2], '\0' }, NULL, 16);
		text += 2;
	}
	return plain;
}

struct lines {
	const char **line;
	size_t count;
};

static struct lines lines_of(const char *text)
{
	struct lines lines = { text_alloc((strlen(text) + 1) * sizeof(*lines.line)), 0 };

	TEXT_EACH_LINE(line, text)
		lines.line[lines.count++] = line;
	return lines;
}

/* Where the two texts agree again after the fewest lines. */
static void agreement_find(struct lines old, struct lines new, size_t *removed, size_t *added)
{
	for (size_t sum = 0; sum < old.count + new.count; sum++)
		for (*removed = 0; *removed <= sum && *removed < old.count; ++*removed) {
			*added = sum - *removed;
			if (*added < new.count && !strcmp(old.line[*removed], new.line[*added]))
				return;
		}
	*removed = old.count;
	*added = new.count;
}

const char *text_diff(const char *old_text, const char *new_text)
{
	struct lines old = lines_of(old_text), new = lines_of(new_text);
	const char *diff = "";

	while (old.count || new.count) {
		size_t removed, added;

		agreement_find(old, new, &removed, &added);
		for (size_t i = 0; i < removed; i++)
			if (!strchr("#", *text_trim(old.line[i], TEXT_BLANKS)))
				text_add(&diff, "- %s\n", old.line[i]);
		for (size_t i = 0; i < added; i++)
			if (*new.line[i])
				text_add(&diff, "+ %s\n", new.line[i]);
		if (!removed && !added)
			removed = added = 1;
		old = (struct lines){ old.line + removed, old.count - removed };
		new = (struct lines){ new.line + added, new.count - added };
	}
	return diff;
}
