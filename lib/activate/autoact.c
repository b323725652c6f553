/* SPDX-License-Identifier: GPL-2.0-only */
/* autoact.c - LVM's activation lists. */
#include "lib/activate/autoact.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include <libdevmapper.h>

#include "lib/device/dmdev.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_config.h"

/* One call per key: lvmconfig ends with an error when a key is not set, which is the usual case. */
static int text_read(char **text, struct cm_errmsg *err)
{
	static const char *const key[] = { "activation/" AUTOACT_LIST,
					   "activation/" AUTOACT_AUTO_LIST,
					   "activation/" AUTOACT_READ_ONLY_LIST };
	char *all = strdup(""), *more;

	for (size_t i = 0; all && i < CM_ARRAY_COUNT(key); i++) {
		char *argv[] = { (char *)"lvm", (char *)"lvmconfig", (char *)key[i], NULL };
		char *one = NULL;
		int r = lvm_cmd_run(argv, 30, &one, err);

		if (r && r != -EIO) {
			free(all);
			return r;
		}
		if (asprintf(&more, "%s%s\n", all, one ? one : "") < 0)
			more = NULL;
		free(one);
		free(all);
		all = more;
	}
	*text = all;
	return all ? 0 : -ENOMEM;
}

int autoact_read(struct autoact_lists *lists, struct cm_errmsg *err)
{
	struct utsname host;
	int r;

	if (uname(&host) < 0) {
		r = -errno;
		cm_err_set(err, "cannot read the name of this host: %s", cm_strerror(r));
		return r;
	}
	r = hosttags_read(hosttags_dir(), host.nodename, &lists->host, err);
	if (r)
		return r;
	if (lists->host.has_lists)
		return text_read(&lists->text, err);
	/* The usual case. Two runs of lvmconfig would be half the time of an activation. */
	lists->text = strdup("");
	return lists->text ? 0 : -ENOMEM;
}

void autoact_free(struct autoact_lists *lists)
{
	free(lists->text);
	lists->text = NULL;
}

static bool has_host_tag(const struct mir *mir, const struct hosttags *host)
{
	for (uint32_t i = 0; i < mir->tag_count; i++)
		if (hosttags_has(host, mir->tag[i]))
			return true;
	return false;
}

static bool item_matches(const char *item, const struct mir *mir, const struct hosttags *host)
{
	size_t vg_len = strlen(mir->vg_name);

	if (!strcmp(item, "@*"))
		return has_host_tag(mir, host);
	if (*item == '@') {
		for (uint32_t i = 0; i < mir->tag_count; i++)
			if (!strcmp(item + 1, mir->tag[i]))
				return true;
		return false;
	}
	if (strncmp(item, mir->vg_name, vg_len))
		return false;
	return !item[vg_len] || (item[vg_len] == '/' && !strcmp(item + vg_len + 1, mir->lv_name));
}

/* lvmconfig prints "volume_list=[...]" without its section. NULL: it is not set. */
static const struct dm_config_node *list_find(const struct dm_config_tree *tree, const char *key)
{
	const struct dm_config_node *node = tree ? tree->root : NULL;

	while (node && (strcmp(node->key, key) || !node->v))
		node = node->sib;
	return node;
}

static bool list_matches(const struct dm_config_node *list, const struct mir *mir,
			 const struct hosttags *host)
{
	for (const struct dm_config_value *v = list ? list->v : NULL; v; v = v->next)
		if (v->type == DM_CFG_STRING && item_matches(v->v.str, mir, host))
			return true;
	return false;
}

bool autoact_is_read_only(const struct autoact_lists *lists, const struct mir *mir)
{
	CONFIG_AUTO *tree = dm_config_from_string(lists->text);

	return list_matches(list_find(tree, AUTOACT_READ_ONLY_LIST), mir, &lists->host);
}

int autoact_made_read_only(const struct mir *mir, bool *is_listed, struct cm_errmsg *err)
{
	struct autoact_lists lists;
	int r;

	*is_listed = !mir->is_read_only;
	if (*is_listed)
		return 0;
	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		struct dmdev_info info;

		if (mir->snapshot[i].is_read_only)
			continue;
		r = dmdev_info(mir->snapshot[i].dm_uuid, &info, err);
		*is_listed = !r && info.is_read_only;
		if (r || info.has_live_table)
			return r;
	}
	r = autoact_read(&lists, err);
	if (r)
		return r;
	*is_listed = autoact_is_read_only(&lists, mir);
	autoact_free(&lists);
	return 0;
}

bool autoact_allows(const struct autoact_lists *lists, const char *key, const struct mir *mir,
		    struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = dm_config_from_string(lists->text);
	const struct dm_config_node *node = list_find(tree, key);
	bool is_allowed = !node || list_matches(node, mir, &lists->host);

	if (!is_allowed)
		cm_err_set(err, "activation/%s in lvm.conf does not allow %s/%s here", key,
			   mir->vg_name, mir->lv_name);
	if (!node && lists->host.count && !strcmp(key, AUTOACT_LIST) &&
	    !has_host_tag(mir, &lists->host)) {
		is_allowed = false;
		cm_err_set(err,
			   "%s/%s has none of this host's tags, and there is no activation/%s",
			   mir->vg_name, mir->lv_name, key);
	}
	return is_allowed;
}
