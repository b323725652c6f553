/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_settings.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/lvm/lvm_config.h"
#include "lib/lvm/lvm_settings.h"
#include "lib/metadata/metadata_parse.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define KEPT_NAME "lvm-settings"

static struct dm_config_tree *effective, *overrides;

static void settings_free(void)
{
	if (effective)
		dm_config_destroy(effective);
	if (overrides)
		dm_config_destroy(overrides);
}

/* The first line of the kept file. The host's name selects its tags, and those their files. */
static void key_make(char *key, size_t size)
{
	char host[HOST_NAME_MAX + 1] = "";

	(void)gethostname(host, sizeof(host) - 1);
	(void)snprintf(key, size, "# %llx %s\n", (unsigned long long)lvm_config_hash(), host);
}

/* Starting lvm would cost about half as much as a whole plain command. NULL on any error. */
static struct dm_config_tree *read_in_process(const char *key)
{
	struct memory_file file = memory_file_create("");
	ARGS_AUTO words = args_of("lvmconfig", "--typeconfig=full");
	struct dm_config_tree *tree;
	char *text;

	args_addf(&words, "--file=%s", file.path);
	text = stock_run_quietly(&words) == STOCK_OK ? file_text(file.path) : NULL;
	tree = text ? dm_config_from_string(text) : NULL;
	if (tree && key)
		(void)file_printf(CM_RUN_DIR, KEPT_NAME, FILE_CACHED, "%s%s", key, text);
	free(text);
	(void)close(file.fd);
	return tree;
}

/* The node's usual settings are kept in /run, so that an activation need not load LVM at all. */
static struct dm_config_tree *read_usual(void)
{
	struct dm_config_tree *tree;
	char key[HOST_NAME_MAX + 32], *text;

	if (getenv("LVM_COMMAND_PROFILE") || getenv("LVM_SYSTEM_DIR"))
		return read_in_process(NULL);
	key_make(key, sizeof(key));
	text = file_text(CM_RUN_DIR "/" KEPT_NAME);
	tree = text && !strncmp(text, key, strlen(key)) ? dm_config_from_string(text) : NULL;
	free(text);
	return tree ? tree : read_in_process(key);
}

int settings_load(const struct opts *opts)
{
	const char *config = opts_value(opts, "config");
	struct dm_config_tree *tree;
	struct cm_errmsg err;

	if (opts_has(opts, "commandprofile")) /* every LVM command of ours gets the option too */
		(void)setenv("LVM_COMMAND_PROFILE", opts_value(opts, "commandprofile"), 1);
	tree = config ? NULL : read_usual(); /* the library cannot take every quoting */
	if (!tree && lvm_config_read(config, &tree, &err)) {
		(void)fprintf(stderr, "  Cannot read LVM's configuration: %s\n", err.text);
		return STOCK_FAILED;
	}
	if (!effective) /* libdevmapper reports pools that are left at exit */
		(void)atexit(settings_free);
	settings_free();
	effective = tree;
	overrides = config ? dm_config_from_string(config) : NULL;
	return STOCK_OK;
}

static const struct dm_config_node *node_find(const struct dm_config_tree *tree, const char *path)
{
	return tree ? dm_config_find_node(tree->root, path) : NULL;
}

const struct dm_config_tree *settings_tree(void)
{
	return effective;
}

bool settings_bool(const char *path, bool unset)
{
	return effective ? dm_config_find_bool(effective->root, path, unset) : unset;
}

int64_t settings_int(const char *path, int64_t unset)
{
	return effective ? dm_config_find_int64(effective->root, path, unset) : unset;
}

const char *settings_string(const char *path, const char *unset)
{
	return effective ? dm_config_find_str(effective->root, path, unset) : unset;
}

void settings_list(const char *path, struct args *items)
{
	const struct dm_config_node *node = node_find(effective, path);

	for (const struct dm_config_value *item = node ? node->v : NULL; item; item = item->next)
		if (item->type == DM_CFG_STRING)
			args_add(items, item->v.str);
}

bool settings_is_overridden(const char *path)
{
	return node_find(overrides, path) != NULL;
}

char *settings_section_text(const char *section)
{
	const struct dm_config_node *node = node_find(effective, section);
	char *text = node && node->child ? config_print(node->child) : cmlvm_strdup("");

	CM_ASSERT(text);
	return text;
}

void settings_emit(const struct opts *opts, const char *more, struct args *words)
{
	char *merged = lvm_settings_merge(opts_value(opts, "config"), more);

	args_addf(words, "--config=%s", merged);
	free(merged);
}

void settings_override(struct opts *opts, const char *more)
{
	char *merged = lvm_settings_merge(opts_value(opts, "config"), more);

	opts_set(opts, "config", merged);
	free(merged);
}

bool hand_over_is_requested(void)
{
	const char *value = getenv("CMIRROR_EXCLUSIVE");

	return value && !strcmp(value, "plain");
}
