/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/metadata_search.h"

#include <ctype.h>
#include <string.h>

/* The closing quote, or the end of a text that is cut short. */
static const char *string_end(const char *at)
{
	while (*at && *at != '"')
		at += *at == '\\' && at[1] ? 2 : 1;
	return at;
}

static bool search(const char *text, const char *key, const char *value, bool is_prefix)
{
	size_t key_len = strlen(key), value_len = strlen(value);
	bool is_in_key = false;

	if (!strstr(text, value))	/* the usual answer, and much faster */
		return false;
	for (const char *at = text, *end; *at; at = end) {
		end = at + 1;
		if (*at == '#') {
			end = strchrnul(at, '\n');
		} else if (*at == '"') {
			end = string_end(++at);
			if (is_in_key && !strncmp(at, value, value_len) &&
			    (is_prefix || end == at + value_len))
				return true;
			end += *end != '\0';
		} else if (isalpha((unsigned char)*at)) {
			end = at + strcspn(at, " \t\n={\"#");
			is_in_key = (size_t)(end - at) == key_len && !strncmp(at, key, key_len);
		}
	}
	return false;
}

bool metadata_has_value(const char *text, const char *key, const char *value)
{
	return search(text, key, value, false);
}

bool metadata_has_tag_prefix(const char *text, const char *prefix)
{
	return search(text, "tags", prefix, true);
}
