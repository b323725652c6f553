/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/write_filter.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/sysfs.h"

#define NAME_PREFIX	"%.108s_mimage-"	/* LVM takes no such device for a PV */
#define UUID_PREFIX	"%.68s-filter-"
#define RETRY_MS	2000U

static uint64_t size_sect(struct mir_dev dev)
{
	return cm_sysfs_number("/sys/dev/block/%u:%u/size", dev.major, dev.minor);
}

int write_filter_get(const struct mir *mir, const char *pv_uuid, struct mir_dev *dev,
		     uint32_t *cookie, struct cm_errmsg *err)
{
	char name[DMDEV_NAME_BYTES], uuid[DMDEV_UUID_BYTES], params[64];
	struct dmdev_target target = { 0, size_sect(*dev), "flakey", params };
	struct dmdev_create create = {
		.dm_name = name, .dm_uuid = uuid, .is_hidden = true, .target_count = 1,
		.target = &target, .cookie = cookie,
	};
	struct dmdev_info info;
	int r;

	(void)snprintf(name, sizeof(name), NAME_PREFIX "%u_%u", mir->dm_name, dev->major % 1000,
		       dev->minor % (1U << 20));
	(void)snprintf(uuid, sizeof(uuid), UUID_PREFIX "%.38s", mir->dm_uuid, pv_uuid);
	/* An up interval of 0 s keeps the feature on. */
	(void)snprintf(params, sizeof(params), "%u:%u 0 0 1 1 drop_writes", dev->major, dev->minor);
	r = dmdev_info(uuid, &info, err);
	if (!r && info.exists) {
		*dev = info.dev;
		return dmdev_renew(uuid, &target, 1, false, cookie, err);
	}
	if (!r)
		r = dmdev_name_free(name, uuid, cookie, err);
	return r ? r : dmdev_create(&create, dev, err);
}

static void filter_note(void *found, const char *name, const char *uuid)
{
	(void)name;
	(void)snprintf(found, DMDEV_UUID_BYTES, "%s", uuid);
}

void write_filter_tidy(const char *dm_name, const char *dm_uuid)
{
	char name[DMDEV_NAME_BYTES], uuid[DMDEV_UUID_BYTES], found[DMDEV_UUID_BYTES];
	struct cm_errmsg ignored;
	struct dmdev_info leg;
	uint32_t cookie = 0;

	(void)snprintf(uuid, sizeof(uuid), "%.68s-" MIR_LEG_LAYER, dm_uuid);
	if (dmdev_info(uuid, &leg, &ignored) || leg.exists)
		return;
	(void)snprintf(name, sizeof(name), NAME_PREFIX, dm_name);
	(void)snprintf(uuid, sizeof(uuid), UUID_PREFIX, dm_uuid);
	do
		found[0] = '\0';
	while (!dmdev_each_named(name, uuid, filter_note, found, &ignored) && *found &&
	       !dmdev_remove(found, RETRY_MS, &cookie, &ignored));
	dmdev_udev_wait(&cookie);
}

int write_filter_check(struct cm_errmsg *err)
{
	if (dmdev_has_target("flakey"))
		return 0;
	cm_err_set(err, "pvmove needs the kernel module dm-flakey");
	return -ENOTSUP;
}
