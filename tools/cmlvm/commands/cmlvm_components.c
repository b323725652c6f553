/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_components.h"

#include <libdevmapper.h>
#include <stdio.h>
#include <string.h>

#include "lib/device/dmdev.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"

/* "LVM-" and the VG's UUID begin the UUID of each device. */
#define VG_PREFIX_LEN 36

static void name_add(void *names, const char *dm_name, const char *)
{
	char *vg = strdupa(dm_name), *lv, *layer;

	if (dm_split_lvm_name(NULL, NULL, &vg, &lv, &layer) && !*layer)
		args_add(names, lv);
}

/* Tells whether the command has reached the owner of @part through its VG, and has stopped it. */
static bool is_left_over(const struct lv_node *part, const char *vg, const struct vg_lvs *lvs,
			 const struct opts *opts)
{
	const struct lv_node *owner = lv_owner(part);
	const struct vg_lv *lv = owner == part ? NULL : vg_lvs_get(lvs, vg, owner->name);

	return lv && !act_is_named(opts, lv) && vg_lv_mode_here(lv) == VG_LV_INACTIVE;
}

/* Usually no device is left, and the metadata need not be read. */
static int vg_components_deactivate(const struct vg_lv *any, const struct vg_lvs *lvs,
				    const struct opts *opts)
{
	ARGS_AUTO active = {}, left = {};
	const struct vg_model *model = NULL;
	struct vg_lv part = *any;
	struct cm_errmsg ignored;
	int code = STOCK_OK;

	if (!dmdev_each_named("", strndupa(any->dm_uuid, VG_PREFIX_LEN), name_add, &active,
			      &ignored) && active.count)
		model = metadata_model_quietly(any->vg, opts);
	for (size_t i = 0; i < active.count; i++)
		if (is_left_over(vg_model_lv(model, active.word[i]), any->vg, lvs, opts))
			args_add(&left, active.word[i]);
	for (size_t i = 0; i < left.count; i++) {
		(void)snprintf(part.lv, sizeof(part.lv), "%s", left.word[i]);
		code = act_stock("lvchange", "-an", &part, opts) ?: code;
	}
	return code;
}

int components_deactivate(const struct vg_lvs *lvs, const struct opts *opts)
{
	ARGS_AUTO done = {};
	int code = STOCK_OK;

	if (opts_has(opts, "test"))
		return STOCK_OK;
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++) {
		if (act_is_named(opts, lv) || args_hold(&done, lv->vg))
			continue;
		args_add(&done, lv->vg);
		code = vg_components_deactivate(lv, lvs, opts) ?: code;
	}
	return code;
}
