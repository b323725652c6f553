/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/device_filter.h"

#include <errno.h>
#include <fts.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include <libdevmapper.h>

#include "base/block_path.h"
#include "lib/device/devices_file.h"
#include "lib/lvm/lvm_cmd.h"

#define CONFIG_TIMEOUT_S 30

struct pattern {
	struct pattern *next;
	struct dm_regex *regex;
	bool accepts;
};

struct alias {
	struct alias *next;
	dev_t dev;
	char path[];
};

struct device_filter {
	struct dm_pool *mem;
	struct pattern *local, *global;
	struct alias *aliases;
	FILE *devices_file;	/* if there is one, LVM ignores the patterns */
};

static const struct dm_config_value *values_find(const struct dm_config_tree *tree, const char *key)
{
	const struct dm_config_node *node = dm_config_tree_find_node(tree, key);

	return node && node->v && node->v->type != DM_CFG_EMPTY_ARRAY ? node->v : NULL;
}

/* Each value is "a" or "r", followed by a regular expression between two delimiters. */
static bool patterns_compile(struct dm_pool *mem, const struct dm_config_value *value,
			     struct pattern **tail)
{
	for (; value; value = value->next) {
		const char *regex;

		if (value->type != DM_CFG_STRING || strlen(value->v.str) < 3)
			return false;
		regex = dm_pool_strndup(mem, value->v.str + 2, strlen(value->v.str) - 3);
		*tail = dm_pool_zalloc(mem, sizeof(**tail));
		if (!regex || !*tail)
			return false;
		(*tail)->accepts = *value->v.str == 'a';
		(*tail)->regex = dm_regex_create(mem, &regex, 1);
		if (!(*tail)->regex)
			return false;
		tail = &(*tail)->next;
	}
	return true;
}

static bool alias_add(struct device_filter *filter, const char *path)
{
	struct alias *alias;
	struct stat st;

	if (stat(path, &st) || !S_ISBLK(st.st_mode))
		return true;
	alias = dm_pool_alloc(filter->mem, sizeof(*alias) + strlen(path) + 1);
	if (!alias)
		return false;
	memcpy(alias->path, path, strlen(path) + 1);
	alias->dev = st.st_rdev;
	alias->next = filter->aliases;
	filter->aliases = alias;
	return true;
}

static bool aliases_scan(struct device_filter *filter, const char *dir)
{
	char *const roots[] = { dm_pool_strdup(filter->mem, dir), NULL };
	FTS *walk = fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR | FTS_XDEV, NULL);
	bool is_complete = true;

	if (!walk)
		return false;
	for (FTSENT *entry = fts_read(walk); entry && is_complete; entry = fts_read(walk))
		is_complete = alias_add(filter, entry->fts_path);
	(void)fts_close(walk);
	return is_complete;
}

static bool devices_file_open(struct device_filter *filter, const struct dm_config_tree *tree)
{
	const char *name = dm_config_tree_find_str_allow_empty(tree, "devices/devicesfile", "");
	const char *dir = getenv("LVM_SYSTEM_DIR");
	char path[PATH_MAX];

	if (!*name || !dm_config_tree_find_bool(tree, "devices/use_devicesfile", 0))
		return true;
	(void)snprintf(path, sizeof(path), "%s/devices/%s", dir ? dir : "/etc/lvm", name);
	filter->devices_file = fopen(path, "re");
	return filter->devices_file || errno == ENOENT;
}

static bool filter_fill(struct device_filter *filter, const struct dm_config_tree *tree)
{
	struct dm_pool *mem = dm_pool_create("device_filter", 4096);

	filter->mem = mem;
	if (!mem)
		return false;
	for (const struct dm_config_value *v = values_find(tree, "devices/scan"); v; v = v->next)
		if (v->type != DM_CFG_STRING || !aliases_scan(filter, v->v.str))
			return false;
	return patterns_compile(mem, values_find(tree, "devices/filter"), &filter->local) &&
	       patterns_compile(mem, values_find(tree, "devices/global_filter"), &filter->global) &&
	       devices_file_open(filter, tree);
}

struct device_filter *device_filter_load(void)
{
	char *const argv[] = { (char *)"lvm", (char *)"lvmconfig", (char *)"--typeconfig=full",
			       (char *)"devices", NULL };
	struct device_filter *filter;
	struct dm_config_tree *tree;
	struct cm_errmsg ignored;
	char *text = NULL;

	if (lvm_cmd_run(argv, CONFIG_TIMEOUT_S, &text, &ignored))
		return NULL;
	tree = dm_config_from_string(text);
	free(text);
	if (!tree)
		return NULL;
	filter = calloc(1, sizeof(*filter));
	if (filter && !filter_fill(filter, tree)) {
		device_filter_free(filter);
		filter = NULL;
	}
	dm_config_destroy(tree);
	return filter;
}

void device_filter_free(struct device_filter *filter)
{
	if (!filter)
		return;
	if (filter->devices_file)
		(void)fclose(filter->devices_file);
	if (filter->mem)
		dm_pool_destroy(filter->mem);
	free(filter);
}

/* The first matching pattern decides for a name. One accepted name outweighs rejected ones. */
static bool patterns_accept(const struct pattern *first, const struct alias *alias, dev_t dev)
{
	bool has_name = false, is_rejected = false;

	for (; alias; alias = alias->next) {
		const struct pattern *pattern = first;

		if (alias->dev != dev)
			continue;
		while (pattern && dm_regex_match(pattern->regex, alias->path) < 0)
			pattern = pattern->next;
		if (pattern && pattern->accepts)
			return true;
		has_name = true;
		is_rejected |= pattern != NULL;
	}
	return has_name && !is_rejected;
}

bool device_filter_accepts(const struct device_filter *filter, const char *path)
{
	struct stat st;

	if (!filter || stat(path, &st) || !S_ISBLK(st.st_mode))
		return false;
	if (!filter->devices_file)
		return patterns_accept(filter->global, filter->aliases, st.st_rdev) &&
		       patterns_accept(filter->local, filter->aliases, st.st_rdev);
	return devices_file_lists(filter->devices_file, st.st_rdev, block_dir(st.st_rdev).text);
}

const char *device_filter_name(const struct device_filter *filter, const char *path)
{
	const char *name = path;
	struct stat st;

	for (const struct alias *at = stat(path, &st) ? NULL : filter->aliases; at; at = at->next) {
		if (!strcmp(at->path, path))
			return path;
		if (at->dev == st.st_rdev && !strpbrk(at->path, ", "))
			name = at->path;
	}
	return name;
}
