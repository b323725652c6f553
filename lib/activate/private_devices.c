/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/private_devices.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/device/dmdev.h"
#include "lib/device/private_name.h"

/* A line for each LV, or NULL with @err; free() it. */
static char *names_of(const struct mir *mir, struct cm_errmsg *err)
{
	char *names = NULL;
	size_t size;
	FILE *out = open_memstream(&names, &size);

	if (out) {
		(void)fprintf(out, "%s\n", mir->dm_name);
		for (uint32_t i = 0; i < mir->snapshot_count; i++)
			(void)fprintf(out, "%s\n", mir->snapshot[i].dm_name);
		if (!fclose(out))
			return names;
	}
	free(names);
	cm_err_set(err, "out of memory");
	return NULL;
}

int private_devices_plan(const struct mir *mir, struct cm_errmsg *err)
{
	char *names = names_of(mir, err);
	int r;

	if (!names)
		return -ENOMEM;
	r = private_names_set(mir->dm_uuid, names);
	if (r)
		cm_err_set(err, "cannot note the names of its devices: %s", cm_strerror(r));
	free(names);
	return r;
}

static bool is_private(const struct dmdev_info *info)
{
	return strcmp(info->name, info->kernel_name) != 0;
}

bool private_devices_exist(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	return *dm_uuid && !dmdev_info(dm_uuid, &info, &ignored) && is_private(&info);
}

/* A store is in the list of its origin. A name is not worth holding the writers for. */
void private_devices_follow(const struct mir *mir)
{
	struct cm_errmsg ignored;

	if (!mir->is_store && private_devices_exist(mir->dm_uuid))
		(void)!private_devices_plan(mir, &ignored);
}

int private_device_publish(const char *dm_uuid, struct cm_errmsg *err)
{
	struct dmdev_info info;
	uint32_t cookie = 0;
	int r = dmdev_info(dm_uuid, &info, err);

	if (r || !is_private(&info))
		return r;
	private_names_forget(dm_uuid);
	r = dmdev_rename(&info, info.name, dm_uuid, false, &cookie, err);
	dmdev_udev_wait(&cookie);
	return r;
}

struct publication {
	char *names;
	const char *last;	/* the dm uuid whose name shows that all is done */
	uint32_t cookie;
	int result;
	struct cm_errmsg *err;
};

static void device_publish(void *ctx, const char *dm_name, const char *dm_uuid)
{
	struct publication *p = ctx;
	enum private_match match = private_names_match(p->names, dm_name);
	struct dmdev_info info;

	if (match == PRIVATE_NO || p->result || !strcmp(dm_uuid, p->last))
		return;
	p->result = dmdev_info(dm_uuid, &info, p->err);
	if (!p->result && info.exists)
		p->result = dmdev_rename(&info, dm_name, dm_uuid, match == PRIVATE_PART, &p->cookie,
					 p->err);
}

int private_devices_publish(const struct mir *mir, struct cm_errmsg *err)
{
	struct publication p = { .err = err };
	struct dmdev_info info;
	int r = dmdev_info(mir->dm_uuid, &info, err);

	if (r || !is_private(&info))
		return r;
	p.names = names_of(mir, err);
	if (!p.names)
		return -ENOMEM;
	private_names_forget(mir->dm_uuid);
	p.last = mir->dm_uuid;
	r = dmdev_each("LVM-", device_publish, &p, err) ?: p.result;
	dmdev_udev_wait(&p.cookie);
	free(p.names);
	return r ? r : private_device_publish(mir->dm_uuid, err);
}
