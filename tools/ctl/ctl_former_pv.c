/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_former_pv.h"

#include <errno.h>
#include <sys/stat.h>

#include "lib/device/dmdev.h"
#include "lib/device/pv_binding.h"
#include "lib/device/pvdev.h"
#include "lib/mirror/extent_map.h"

static void device_strike(void *wanted, dev_t device)
{
	if (*(dev_t *)wanted == device)
		*(dev_t *)wanted = 0;
}

static bool sub_maps(const struct mir_sub *sub, dev_t lun, struct dmdev_info *info)
{
	struct cm_errmsg ignored;

	if (dmdev_info(sub->dm_uuid, info, &ignored) || !info->exists)
		return false;
	extent_map_each_device(info->dev, device_strike, &lun);
	return !lun;
}

/* Other nodes keep their tables, and must not write through them to extents that are reused. */
static int writes_end(struct call call, const struct inventory_pv *pv, struct cm_errmsg *err)
{
	if (pv->plain_lv) {
		cm_err_set(err, "%s/%s was on it and is not mirrored; remove that LV first",
			   call.names[0], pv->plain_lv);
		return -EBUSY;
	}
	call.devices = pv->id.pv_uuid;
	call.names = (char *[]){ NULL };
	return verb_leg_offline(&call, err);
}

static bool pv_was_on(const struct inventory *inventory, const struct inventory_pv *pv, dev_t lun)
{
	struct dmdev_info info;

	if (pv_binding_was_on(pv->id.pv_uuid, lun))	/* an idle node has no table of it */
		return true;
	INVENTORY_EACH(mirror, inventory->mirrors)
		for (uint32_t i = 0; i < mir_sub_count(mirror->mir); i++)
			if (mir_sub_uses_pv(mir_sub_at(mirror->mir, i), pv->id.pv_uuid) &&
			    sub_maps(mir_sub_at(mirror->mir, i), lun, &info))
				return true;
	return false;
}

static int subs_unmap(const struct mir *mir, dev_t lun, struct cm_errmsg *err)
{
	uint32_t cookie = 0;
	int r = 0;

	for (uint32_t i = 0; !r && i < mir_sub_count(mir); i++) {
		const struct mir_sub *sub = mir_sub_at(mir, i);
		const struct dmdev_target error = { 0, sub->len_sect, "error", "" };
		struct dmdev_info info;

		if (!mir_sub_is_complete(sub) && sub_maps(sub, lun, &info))
			r = dmdev_swap(&(struct dmdev_create){
				info.name, sub->dm_uuid, .is_hidden = true, .cookie = &cookie,
				.is_read_only = info.is_read_only, .target_count = 1,
				.target = &error }, err);
	}
	dmdev_udev_wait(&cookie);
	return r;
}

int former_pv_release(const struct call *call, const struct inventory *inventory,
		      const char *device, struct cm_errmsg *err)
{
	char uuid[MIR_UUID_BYTES];
	int r = pvdev_uuid(device, uuid);
	struct stat st;

	if ((r && r != -EBADMSG) || stat(device, &st))
		return 0;
	/* A PV that LVM only filters out still has its data. */
	INVENTORY_EACH(pv, inventory->pvs)
		if (!r && inventory_pv_is_named(uuid, pv))
			return 0;
	r = 0;
	INVENTORY_EACH(pv, inventory->pvs)
		if (!r && pv->is_used && inventory_pv_is_absent(pv) &&
		    pv_was_on(inventory, pv, st.st_rdev))
			r = writes_end(*call, pv, err);
	INVENTORY_EACH(mirror, inventory->mirrors)
		r = r ?: subs_unmap(mirror->mir, st.st_rdev, err);
	if (r)
		cm_err_wrap(err, "cannot reuse %s", device);
	return r;
}
