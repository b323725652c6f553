/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/new_tag.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/mir.h"

#define TAGS_START	"\ntags = ["
#define QUOTED_TAG	"\"" MIR_TAG_NEW "\""

/* The position behind @word, if that comes before the next of the characters @stops. */
static const char *find_before(const char *text, const char *word, const char *stops)
{
	const char *at = text ? memmem(text, strcspn(text, stops), word, strlen(word)) : NULL;

	return at ? at + strlen(word) : NULL;
}

/* Widens the tag's range by one separator, or to the whole line if it is the only tag. */
static bool cut_widen(const char **start, const char **end)
{
	if (!strncmp(*end, ", ", 2)) {
		*end += 2;
	} else if (!strncmp(*start - 2, ", ", 2)) {
		*start -= 2;
	} else if ((*start)[-1] == '[' && **end == ']') {
		*start -= strlen(TAGS_START);
		*end += 1;
	} else {
		return false;
	}
	return true;
}

char *new_tag_remove(const char *text, const char *lv_uuid, bool skips_autoactivation)
{
	const char *seqno = find_before(strchr(text, '\n'), "\nseqno = ", "{}");
	const char *flags, *start, *end, *flag = "";
	char id[MIR_UUID_BYTES + 16], *rest, *out;
	unsigned long long next;

	if (!seqno)
		return NULL;
	next = strtoull(seqno, &rest, 10) + 1;
	(void)snprintf(id, sizeof(id), "\nid = \"%s\"\n", lv_uuid);
	flags = find_before(strstr(rest, id), "\nflags = [", "{}");
	end = find_before(find_before(flags, TAGS_START, "{}"), QUOTED_TAG, "\n");
	start = end ? end - strlen(QUOTED_TAG) : NULL;
	if (!end || !cut_widen(&start, &end))
		return NULL;
	if (skips_autoactivation)
		flag = *flags == ']' ? "\"NOAUTOACTIVATE\"" : "\"NOAUTOACTIVATE\", ";
	if (asprintf(&out, "%.*s%llu%.*s%s%.*s%s", (int)(seqno - text), text, next,
		     (int)(flags - rest), rest, flag, (int)(start - flags), flags, end) < 0)
		return NULL;
	return out;
}
