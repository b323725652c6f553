/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/conf_syntax.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define BLANKS " \t\v\f\r\n"
#define BYTE_ORDER_MARK "\xef\xbb\xbf"

/* Skip blanks and comments, and return the next character. */
static char peek(const char **at)
{
	for (;;) {
		*at += strspn(*at, BLANKS);
		if (**at != '#')
			return **at;
		*at += strcspn(*at, "\r\n");
	}
}

static bool consume(const char **at, char wanted)
{
	if (peek(at) != wanted)
		return false;
	(*at)++;
	return true;
}

static void token_set(struct conf_token *token, const char *text, size_t len)
{
	size_t room = sizeof(token->text) - sizeof("...");

	(void)snprintf(token->text, sizeof(token->text), "%.*s%s", (int)(len < room ? len : room),
		       text, len > room ? "..." : "");
}

static int quoted_read(const char **at, struct conf_token *token, struct cm_errmsg *err)
{
	const char *start = *at + 1, *end = start;
	char quote = **at;

	while (*end && *end != quote)
		end += quote == '"' && *end == '\\' && end[1] ? 2 : 1;
	if (!*end) {
		cm_err_set(err, "the closing %c is missing", quote);
		return -EINVAL;
	}
	token_set(token, start, (size_t)(end - start));
	*at = end + 1;
	return 0;
}

/* An unquoted token ends before a character of @stops. @what names it in a message. */
static int token_read(const char **at, const char *stops, const char *what,
		      struct conf_token *token, struct cm_errmsg *err)
{
	char first = peek(at);
	size_t len = strcspn(*at, stops);

	token->is_quoted = first == '"' || first == '\'';
	if (token->is_quoted)
		return quoted_read(at, token, err);
	if (!len) {
		cm_err_set(err, "%s is missing", what);
		return -EINVAL;
	}
	for (size_t i = 0; i < len; i++) {
		unsigned char byte = (unsigned char)(*at)[i];

		if (byte >= ' ' && byte <= '~')
			continue;
		cm_err_set(err, "byte 0x%02x is not printable ASCII: use plain spaces and quotes",
			   byte);
		return -EINVAL;
	}
	token_set(token, *at, len);
	*at += len;
	return 0;
}

static int section_skip(const char **at, struct cm_errmsg *err)
{
	struct conf_token skipped;
	unsigned int depth = 1;
	int r = 0;

	while (!r && depth) {
		char next = peek(at);

		if (!next) {
			cm_err_set(err, "the closing } is missing");
			return -EINVAL;
		}
		depth += next == '{';
		depth -= next == '}';
		if (next == '"' || next == '\'')
			r = quoted_read(at, &skipped, err);
		else
			(*at)++;
	}
	return r;
}

static int list_read(const char **at, struct conf_token *value, struct cm_errmsg *err)
{
	unsigned int count = 0;
	int r = 0;

	for (; !r && !consume(at, ']'); count++) {
		r = token_read(at, BLANKS "#={},]", "the closing ]", value, err);
		(void)consume(at, ',');
	}
	if (count != 1)
		*value = (struct conf_token){ .is_quoted = false };
	return r;
}

static int setting_read(const char **at, struct conf_setting *setting, struct cm_errmsg *err)
{
	int r = token_read(at, BLANKS "#={}", "a key", &setting->key, err);

	if (r)
		return r;
	if (consume(at, '{'))
		return section_skip(at, err);
	if (!consume(at, '=')) {
		cm_err_set(err, "%s: expected key = value", setting->key.text);
		return -EINVAL;
	}
	if (consume(at, '['))
		return list_read(at, &setting->value, err);
	return token_read(at, BLANKS "#={}", "the value", &setting->value, err);
}

/* A line ends with LF, CR LF or CR. */
static unsigned int line_number(const char *text, const char *at)
{
	unsigned int line = 1;

	for (; text < at; text++)
		line += *text == '\n' || (*text == '\r' && text[1] != '\n');
	return line;
}

int conf_syntax_parse(const char *text, conf_setting_fn *apply, void *ctx, struct cm_errmsg *err)
{
	const char *at = text;
	int r = 0;

	if (!strncmp(at, BYTE_ORDER_MARK, strlen(BYTE_ORDER_MARK)))
		at += strlen(BYTE_ORDER_MARK);
	while (!r && peek(&at)) {
		struct conf_setting setting = { 0 };
		const char *start = at;

		r = setting_read(&at, &setting, err);
		if (!r)
			r = apply(ctx, &setting, err);
		if (r)
			cm_err_wrap(err, "line %u", line_number(text, start));
	}
	return r;
}
