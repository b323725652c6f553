/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/metadata_excerpt.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/mir.h"

#define LV_START " {\nid = \""

struct names {
	uint32_t count;
	struct name {
		const char *text;
		size_t len;
	} at[1 + MIR_SNAPSHOTS_MAX];
};

/* The line after a snapshot's origin names its store. */
static void stores_add(const char *text, const char *lv, struct names *names)
{
	char origin[MIR_DM_NAME_BYTES + 16];

	(void)snprintf(origin, sizeof(origin), "\norigin = \"%s\"\n", lv);
	while (names->count < CM_ARRAY_COUNT(names->at) && (text = strstr(text, origin))) {
		text = strchr(text + strlen(origin), '"');
		if (!text++)
			return;
		names->at[names->count++] = (struct name){ text, strcspn(text, "\"") };
	}
}

static bool mentions(const char *at, const char *end, const struct name *name)
{
	for (; at < end && (at = memmem(at, (size_t)(end - at), name->text, name->len)); at++)
		if (strchr("\n\"", at[-1]) && strchr(" \"_", at[name->len]))
			return true;
	return false;
}

/* The first line of the next LV after the line at @at, or NULL. */
static const char *lv_next(const char *at)
{
	at = strstr(strchrnul(at, '\n'), LV_START);
	while (at && at[-1] != '\n')
		at--;
	return at;
}

char *metadata_excerpt(const char *text, const char *lv)
{
	const char *lvs = strstr(text, "\nlogical_volumes {\n"), *at = lvs ? lv_next(lvs) : NULL;
	struct names names = { 1, { { lv, strlen(lv) } } };
	char *excerpt, *end;

	if (!at || strstr(at, "\nhistorical_logical_volumes {"))
		return strdup(text);
	excerpt = malloc(strlen(text) + 1);
	if (!excerpt)
		return NULL;
	stores_add(at, lv, &names);
	end = mempcpy(excerpt, text, (size_t)(at - text));
	for (const char *next; (next = lv_next(at)); at = next) {
		bool is_kept = false;

		for (uint32_t i = 0; !is_kept && i < names.count; i++)
			is_kept = mentions(at, next, &names.at[i]);
		if (is_kept)
			end = mempcpy(end, at, (size_t)(next - at));
	}
	(void)stpcpy(end, at);	/* the last LV, with the end of the VG */
	return excerpt;
}
