/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_join.h"

#include <errno.h>
#include <fcntl.h>
#include <libdevmapper.h>
#include <stdio.h>
#include <unistd.h>

#include "lib/daemon/temporary.h"
#include "lib/device/dmdev.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/lv_ops.h"

static struct joined {
	struct vg_lv lv;
	int lease;
	bool is_temporary;	/* clvmd would end this activation by itself */
} joined[LV_SET_MAX];
static size_t joined_count;

static void joined_add(const struct vg_lv *lv, int lease, bool is_temporary)
{
	CM_ASSERT(joined_count < LV_SET_MAX);
	joined[joined_count++] = (struct joined){ *lv, lease, is_temporary };
}

static int permanent_begin(const struct vg_lv *lv, bool is_exclusive, int *lease)
{
	is_exclusive |= lv_ops_of(lv)->join_mode(lv) == JOIN_EXCLUSIVE;
	*lease = temporary_lease(lv->dm_uuid);
	if (!clvmd_activate(lv, is_exclusive ? CLVMD_PRIVATE_EXCLUSIVE : CLVMD_PRIVATE,
			    CLVMD_READ_WRITE, "degraded"))
		return STOCK_OK;
	(void)close(*lease);
	return STOCK_FAILED;
}

int join_permanently(const struct vg_lv *lv, const struct opts *opts, int *lease)
{
	struct vg_lv top;

	return change_find_top(lv, opts, &top) ?: permanent_begin(&top, false, lease);
}

static int until_end(const struct vg_lv *lv, bool is_exclusive)
{
	int lease = -1;

	interrupts_defer();
	if (permanent_begin(lv, is_exclusive, &lease) != STOCK_OK)
		return STOCK_FAILED;
	joined_add(lv, lease, false);
	return STOCK_OK;
}

int join_exclusively(const struct vg_lv *lv)
{
	return vg_lv_mode_here(lv) == VG_LV_INACTIVE ? until_end(lv, true) : STOCK_OK;
}

int join_leave(const struct vg_lv *lv, const struct opts *opts)
{
	if (vg_lv_mode_here(lv) != VG_LV_CLUSTERED)
		return act_stock("lvchange", "-an", lv, opts);
	return clvmd_deactivate(lv->vg, vg_lv_top(lv), CLVMD_LOCAL) ? STOCK_FAILED : STOCK_OK;
}

static bool may_be_temporary(const struct vg_lv *lv)
{
	return !vg_lv_has_parent(lv) && lv_ops_of(lv)->join_mode(lv) == JOIN_TEMPORARY;
}

static int temporary_begin(const struct vg_lv *lv, struct cm_errmsg *err)
{
	int r, lease = temporary_lease(lv->dm_uuid);

	r = temporary_activate_for_change(lv->vg, lv->lv, err);
	if (r || !temporary_mark_get(lv->dm_uuid)) {	/* a user may have come first */
		(void)close(lease);
		return r;
	}
	joined_add(lv, lease, true);
	return 0;
}

int join_also(const struct vg_lv *lv, const struct opts *opts)
{
	struct cm_errmsg err;
	struct vg_lv top;
	int r = -EINVAL;

	if (vg_lv_mode_here(lv) != VG_LV_INACTIVE)
		return STOCK_OK;
	if (change_find_top(lv, opts, &top))
		return STOCK_FAILED;
	if (may_be_temporary(&top) && clvmd_is_running())
		r = temporary_begin(&top, &err);
	if (!r)
		return STOCK_OK;
	if (r != -EINVAL) {
		(void)fprintf(stderr, "  %s\n", err.text);
		return STOCK_FAILED;
	}
	return until_end(&top, false);
}

int join_begin(const struct vg_lv *lv, const struct opts *opts)
{
	if (vg_lv_mode_here(lv) != VG_LV_INACTIVE)
		return STOCK_OK;
	return join_end(opts, STOCK_OK) ? STOCK_FAILED : join_also(lv, opts);
}

bool join_is_allowed(const struct opts *opts)
{
	return !opts_has_any(opts, "test nolocking lockopt") && settings_load(opts) == STOCK_OK &&
	       !settings_bool("global/test", false) && !precheck_dm_disabled_by(opts);
}

bool join_try(const struct vg_lv *lv, const struct opts *opts)
{
	struct cm_errmsg ignored;

	return may_be_temporary(lv) && !join_end(opts, STOCK_OK) && !temporary_begin(lv, &ignored);
}

/* The change may have renamed the LV. */
static bool name_update(struct vg_lv *lv)
{
	struct dmdev_info info;
	char *vg = info.name, *name, *layer;
	struct cm_errmsg ignored;

	if (dmdev_info(lv->dm_uuid, &info, &ignored) || !info.exists ||
	    !dm_split_lvm_name(NULL, NULL, &vg, &name, &layer))
		return false;
	(void)snprintf(lv->lv, sizeof(lv->lv), "%s", name);
	vg_dm_name(lv);
	return true;
}

static int joined_end(struct joined *one, const struct opts *opts)
{
	struct vg_lv *lv = &one->lv;
	/* Without a mark, only the lease tells other nodes to wait for the deactivation. */
	int kept = one->is_temporary ? -1 : fcntl(one->lease, F_DUPFD_CLOEXEC, 0);
	struct cm_errmsg err;
	int code = STOCK_OK;

	if (temporary_lease_end(one->lease) && name_update(lv)) {
		lv->is_cow_origin = true;	/* it may have become one */
		if (!one->is_temporary || vg_lv_mode_here(lv) != VG_LV_CLUSTERED)
			code = join_leave(lv, opts);
		else if (temporary_end(lv->vg, lv->lv, &err))
			(void)fprintf(stderr, "  WARNING: %s/%s stays active for now: %s\n", lv->vg,
				      lv->lv, err.text);
	}
	(void)close(kept);
	return code;
}

int join_end(const struct opts *opts, int code)
{
	while (joined_count) {
		int own = joined_end(&joined[--joined_count], opts);

		code = code != STOCK_OK ? code : own;
	}
	return code;
}
