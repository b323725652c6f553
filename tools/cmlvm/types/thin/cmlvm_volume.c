/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/thin/cmlvm_volume.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"

const struct thin_volume *pool_volume(const struct open_pool *p, const char *dm_uuid)
{
	const struct thin_volume *volume = thin_volume_find_uuid(p->pool, dm_uuid);

	if (!volume)
		(void)fprintf(stderr, "  A volume of %s/%s has been removed meanwhile.\n",
			      p->lv->vg, p->pool->name);
	return volume;
}

int pool_volume_lock(struct open_pool *p, const char *dm_uuid, bool is_exclusive)
{
	const struct thin_volume *volume;
	int r, code = *p->task.record.name ? STOCK_OK : pool_reread(p);

	volume = code == STOCK_OK ? pool_volume(p, dm_uuid) : NULL;
	if (!volume)
		return STOCK_FAILED;
	r = pool_task_lock(&p->task, volume, is_exclusive, &p->err);
	if (r != -EAGAIN)
		return pool_verdict(p, r) ?: pool_reread(p);
	(void)fprintf(stderr, "  LV locked by other host: %s/%s\n", p->lv->vg, volume->name);
	return STOCK_FAILED;
}

int pool_volume_release(struct open_pool *p, const char *dm_uuid)
{
	return DEVICES(p, pool_task_release(&p->task, dm_uuid, &p->err));
}

static int volume_start(struct open_pool *p, const char *dm_uuid, bool stands_by)
{
	const struct thin_volume *volume;
	int code = stands_by ? pool_start(p) : pool_claim(p);

	volume = code == STOCK_OK ? pool_volume(p, dm_uuid) : NULL;
	if (!volume)
		return STOCK_FAILED;
	if (volume->template_name)
		code = pool_mirror_start(p, volume->template_name, volume->template_dm_uuid);
	return code ?: DEVICES(p, pool_task_start(&p->task, volume, &p->err));
}

int pool_volume_activate(struct open_pool *p, const char *dm_uuid, bool is_exclusive,
			 bool stands_by)
{
	struct dmdev_info info;
	int code = DEVICES(p, dmdev_info(dm_uuid, &info, &p->err));

	if (code != STOCK_OK)
		return code;
	/* A change of the mode leaves the pool where it is. */
	if (info.has_live_table)
		return pool_volume_lock(p, dm_uuid, is_exclusive);
	code = pool_volume_lock(p, dm_uuid, is_exclusive) ?: volume_start(p, dm_uuid, stands_by);
	if (code != STOCK_OK)
		(void)pool_volume_release(p, dm_uuid);
	return code;
}

int pool_volume_stop(struct open_pool *p, const char *dm_uuid)
{
	return pool_volume_lock(p, dm_uuid, true) ?:
	       DEVICES(p, pool_task_stop(&p->task, dm_uuid, &p->err));
}

struct pool_volume pool_volume_state(const struct open_pool *p, const char *dm_uuid)
{
	const struct pool_volume *entry = pool_record_volume(&p->task.record, dm_uuid);

	return entry ? *entry : (struct pool_volume){};
}

int pool_volume_restore(struct open_pool *p, const char *dm_uuid, const struct pool_volume *before)
{
	if (!*before->dm_uuid || !thin_volume_find_uuid(p->pool, dm_uuid))
		return pool_volume_release(p, dm_uuid);
	return pool_volume_activate(p, dm_uuid, before->is_exclusive, false);
}

int pool_volume_name(const struct open_pool *p, const char *dm_uuid, const char *text,
		     char name[VG_NAME_MAX], struct cm_errmsg *err)
{
	const struct thin_volume *volume = thin_volume_find_uuid(p->pool, dm_uuid);

	cm_err_set(err, "a volume has been removed meanwhile");
	return volume ? mir_name_from_text(text, p->lv->vg, volume->uuid, name, VG_NAME_MAX) :
			-ENOENT;
}

/* ---- other nodes ---- */

int volume_change_on(const struct lv_user *node, const struct vg_lv *lv, const char *option)
{
	ARGS_AUTO words = args_of("lvchange", option, lv->lv,
				  strchr(option, 'y') ? "--ignoreactivationskip" : NULL);
	struct opts opts;
	int code;

	opts_parse(opt_defs_of("lvchange"), words.word, &opts);
	code = forward_run_on(node, "lvchange", lv, 1, &opts);
	opts_free(&opts);
	return code;
}

int volume_others_list(const struct vg_lv *lv, bool takes_all, struct lv_users *others)
{
	if (users_list(lv->dm_uuid, takes_all, others))
		return STOCK_OK;
	(void)fprintf(stderr, "  Cannot ask the other nodes about %s/%s: see cmirrorctl status.\n",
		      lv->vg, lv->lv);
	return STOCK_FAILED;
}

int volume_others_change(const struct vg_lv *lv, bool on_all, const char *option)
{
	struct lv_users others;
	int code = volume_others_list(lv, on_all, &others);

	for (size_t i = 0; i < others.count; i++)
		code = stock_worst(code, volume_change_on(&others.node[i], lv, option));
	return code;
}

/* No other node can have a volume that is exclusive here. */
int volume_others_stop(const struct vg_lv *lv)
{
	POOL_RECORD_AUTO record = {};
	const struct pool_volume *here = pool_record_read(lv->pool_dm_uuid, &record) ? NULL :
					 pool_record_volume(&record, lv->dm_uuid);

	return here && here->is_exclusive ? STOCK_OK :
	       volume_others_change(lv, false, "--activate=ln");
}

bool volume_is_asked_exclusive(struct vg_policy policy, const char *activate)
{
	return strchr(activate, 'e') || (!strpbrk(activate, "sl") && !policy.is_thin);
}

int volume_share(const struct vg_lv *lv, const char *activate)
{
	if (lv->policy.is_local || strchr(activate, 'l') ||
	    volume_is_asked_exclusive(lv->policy, activate))
		return STOCK_OK;
	return volume_others_change(lv, true, "--activate=ly");
}
