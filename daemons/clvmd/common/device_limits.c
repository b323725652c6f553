/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/common/device_limits.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/common/client_obstacle.h"
#include "daemons/clvmd/common/store_memory.h"
#include "lib/daemon/lv_change.h"

struct entry {
	char kind[16], pv_uuid[40], path[256], node[128];
	uint64_t value;
};

bool device_limits_add(char list[DEVICE_LIMITS_BYTES], const char *node, const char *entry)
{
	size_t len = strlen(list), room = DEVICE_LIMITS_BYTES - len;

	if (strstr(list, entry) ||
	    (size_t)snprintf(list + len, room, "%s %s\n", entry, node) < room)
		return true;
	list[len] = '\0';
	return false;
}

static bool entry_next(const char **list, struct entry *e)
{
	char line[640], value[24];

	while (**list) {
		size_t len = strcspn(*list, "\n");

		(void)snprintf(line, sizeof(line), "%.*s", (int)len, *list);
		*list += len + ((*list)[len] == '\n');
		if (sscanf(line, "%15s %39s %23s %255s %127[^\n]", e->kind, e->pv_uuid, value,
			   e->path, e->node) != 5)
			continue;
		e->value = strtoull(value, NULL, 10);
		return true;
	}
	return false;
}

static bool entry_refuses(const struct entry *e, const struct device_use *use,
			  struct cm_errmsg *err)
{
	if (use->is_deferred && strcmp(e->kind, "sector") != 0)
		return false;
	if (!strcmp(e->kind, "size") && e->value < use->end_sect)
		cm_err_set(err, "%s: %s has %" PRIu64 " sectors there, but the change needs %"
			   PRIu64 ". Rescan the device on that node (with multipath, also run "
			   "multipathd resize map), then retry", e->node, e->path, e->value,
			   use->end_sect);
	else if (!strcmp(e->kind, "sector") && !use->is_log)
		cm_err_set(err, "%s: %s has %" PRIu64 "-byte sectors, which would increase the "
			   "sector size of the active LV and make smaller I/O fail. Name PVs that "
			   "have the sector size of the LV", e->node,
			   *e->path == '/' ? e->path : e->pv_uuid, e->value);
	else if (!strcmp(e->kind, "cache") && e->value && !use->is_log && !use->is_store)
		cm_err_set(err, "%s: %s has a write cache, and a map on top of the LV would drop "
			   "its flushes. Close that map first, or turn the cache off", e->node,
			   e->path);
	else if (!strcmp(e->kind, "cache") && !e->value && !use->is_log)
		cm_err_set(err, "%s: %s has a write cache, which the LV cannot flush while a "
			   "snapshot is being merged into it. Retry after the merge", e->node,
			   e->path);
	else if (!strcmp(e->kind, "read-only"))
		cm_err_set(err, "%s: %s is read-only there. Make it writable on that node, or name "
			   "other PVs", e->node, e->path);
	else if (!strcmp(e->kind, "busy"))
		cm_err_set(err, "%s: %s is in use there, for example by an MD array or a mount. "
			   "Release it on that node (lsblk shows its user), or name other PVs",
			   e->node, e->path);
	else if (!strcmp(e->kind, "missing"))
		cm_err_set(err, "%s does not see the disk %s. Make it visible on that node, or "
			   "name other PVs. A devices file there must list it (lvm lvmdevices "
			   "--adddev)", e->node, use->path);
	else
		return false;
	return true;
}

int device_limits_check(const char *list, const struct device_use *use, struct cm_errmsg *err)
{
	struct entry e;

	while (entry_next(&list, &e))
		if (!strcmp(e.pv_uuid, use->pv_uuid) && entry_refuses(&e, use, err))
			return -ENODEV;
	return 0;
}

int device_limits_check_current(const char *list, uint64_t pvs_hash, struct cm_errmsg *err)
{
	struct entry e;

	while (entry_next(&list, &e)) {
		if (strcmp(e.kind, "pvs") != 0 || e.value == pvs_hash)
			continue;
		cm_err_set(err, "the PVs of the VG changed after %s had checked them. Retry",
			   e.node);
		return LV_CHANGE_E_REPEAT;
	}
	return 0;
}

int device_limits_check_memory(const char *list, uint64_t bytes, struct cm_errmsg *err)
{
	struct entry e;

	while (entry_next(&list, &e)) {
		if (strcmp(e.kind, "memory") != 0 || !store_memory_check(bytes, e.value, err))
			continue;
		cm_err_wrap(err, "%s", e.node);
		return -ENOMEM;
	}
	return 0;
}

int device_limits_check_client(const char *list, bool starts_mirror, bool has_core_log,
			       struct cm_errmsg *err)
{
	struct entry e;

	while (entry_next(&list, &e)) {
		if (strcmp(e.kind, "client") != 0 ||
		    !(e.value == CLIENT_OLD_MODULE ? has_core_log : starts_mirror) ||
		    !client_obstacle_explain(e.value, err))
			continue;
		cm_err_wrap(err, "%s", e.node);
		return -ENOTSUP;
	}
	return 0;
}
