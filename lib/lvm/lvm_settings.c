/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/lvm_settings.h"

#include <libdevmapper.h>
#include <stdio.h>
#include <string.h>

#include "base/assert.h"
#include "lib/lvm/lvm_config.h"

/* Unlinks from the list *@given each value that the list @ours has too. */
// NOLINTNEXTLINE(misc-no-recursion): no deeper than our own settings
static void overridden_remove(struct dm_config_node **given, const struct dm_config_node *ours)
{
	while (*given) {
		const struct dm_config_node *same = ours;

		while (same && strcmp(same->key, (*given)->key) != 0)
			same = same->sib;
		if (same && same->v) {
			*given = (*given)->sib;
			continue;
		}
		if (same)
			overridden_remove(&(*given)->child, same->child);
		given = &(*given)->sib;
	}
}

static int line_put(const char *line, void *stream)
{
	return fprintf(stream, "%s ", line + strspn(line, "\t")) > 0;
}

static void given_write(const char *given, const char *ours, FILE *stream)
{
	CONFIG_AUTO *tree = dm_config_from_string(given), *overrides = NULL;

	if (!tree) {
		/* The newline ends a comment. */
		(void)fprintf(stream, "%s%s", given, *ours && strchr(given, '#') ? "\n" : " ");
		return;
	}
	overrides = *ours ? dm_config_from_string(ours) : NULL;
	if (overrides)
		overridden_remove(&tree->root, overrides->root);
	if (tree->root)
		(void)dm_config_write_node(tree->root, line_put, stream);
}

char *lvm_settings_merge(const char *given, const char *ours)
{
	char *merged = NULL;
	size_t size;
	FILE *stream = open_memstream(&merged, &size);

	CM_ASSERT(stream);
	if (given && *given)
		given_write(given, ours, stream);
	(void)fputs(ours, stream);
	CM_ASSERT(!fclose(stream));
	return merged;
}
