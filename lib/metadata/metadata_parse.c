/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/metadata_parse.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/store_layer.h"

#define SHORT_TEXT_BYTES 16384U

struct dm_config_tree *metadata_parse(const char *text)
{
	struct dm_config_tree *tree = dm_config_create();

	if (!tree || (dm_config_parse_without_dup_node_check(tree, text, text + strlen(text)) &&
		      (!strstr(text, STORE_LAYER_SUFFIX "\"") || store_layers_remove(tree))))
		return tree;
	dm_config_destroy(tree);
	return NULL;
}

struct dm_config_tree *metadata_parse_head(const char *text)
{
	/* A description could quote any of these words, but without a bare quotation mark. */
	const char *pv = strstr(text, "device = \"");
	const char *lvs = pv ? strstr(pv, "logical_volumes {\n") : NULL;
	struct dm_config_tree *tree = NULL;
	char *head;

	if (lvs && strnlen(lvs, SHORT_TEXT_BYTES + 1) > SHORT_TEXT_BYTES &&
	    asprintf(&head, "%.*s}", (int)(lvs - text), text) > 0) {
		tree = metadata_parse(head);
		free(head);
	}
	return tree ? tree : metadata_parse(text);
}

struct dm_config_node **config_link(struct dm_config_node *parent, const char *key)
{
	struct dm_config_node **at = &parent->child;

	while (*at && strcmp((*at)->key, key) != 0)
		at = &(*at)->sib;
	return at;
}

static int line_put(const char *line, void *file)
{
	return fprintf(file, "%s\n", line) > 0;
}

char *config_print(const struct dm_config_node *first)
{
	char *text = NULL;
	size_t size;
	FILE *file = open_memstream(&text, &size);
	bool is_written = file && dm_config_write_node(first, line_put, file);

	if (file && !fclose(file) && is_written)
		return text;
	free(text);
	return NULL;
}

char *metadata_print(struct dm_config_tree *tree, bool with_layers)
{
	return !with_layers || store_layers_insert(tree) ? config_print(tree->root) : NULL;
}

char *metadata_reprint(const char *text, bool with_layers)
{
	CONFIG_AUTO *tree = metadata_parse(text);

	return tree ? metadata_print(tree, with_layers) : NULL;
}
