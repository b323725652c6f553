/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/thin/cmlvm_pool.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/private_devices.h"
#include "lib/edit/thin_edit.h"
#include "lib/metadata/pool_layer.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_change.h"

int pool_verdict(const struct open_pool *p, int r)
{
	if (r)
		(void)fprintf(stderr, "  %s/%s: %s.\n", p->lv->vg, p->lv->lv, p->err.text);
	return r ? STOCK_FAILED : STOCK_OK;
}

static int find(const struct vg_lv *lv, const char *name, const struct opts *opts,
		struct vg_lv *found)
{
	if (change_find_in(opts, lv->vg, name, found))
		return STOCK_OK;
	stock_messages_print(STOCK_SHOW_ERRORS);
	return STOCK_FAILED;
}

int pool_find(const struct vg_lv *lv, const struct opts *opts, struct vg_lv *pool)
{
	*pool = *lv;
	return lv->thin == VG_THIN_POOL ? STOCK_OK : find(lv, lv->pool, opts, pool);
}

int pool_find_mirror(const struct vg_lv *lv, const char *suffix, const struct opts *opts,
		     struct vg_lv *mirror)
{
	char name[VG_NAME_MAX + 8];

	(void)snprintf(name, sizeof(name), "%s%s", lv->pool, suffix);
	return find(lv, name, opts, mirror);
}

/* ---- the description and the mirrors ---- */

static int description_read(struct open_pool *p)
{
	const struct vg_model *model = metadata_model(p->lv->vg, p->opts);
	struct thin_pool *pool = NULL;
	int r;

	if (!model)
		return STOCK_FAILED;
	r = thin_pool_from_tree(model->tree, p->lv->vg, p->lv->pool, &pool, &p->err);
	if (!r && strcmp(pool->dm_uuid, p->lv->pool_dm_uuid) != 0) {
		cm_err_set(&p->err, "its pool has been replaced meanwhile");
		r = -ESTALE;
	}
	thin_pool_cleanup(r ? &pool : &p->pool);
	if (!r)
		p->pool = pool;
	return pool_verdict(p, r);
}

int pool_reread(struct open_pool *p)
{
	struct autoextend_policy growth = pool_growth_policy_of(settings_tree());

	return description_read(p) ?:
	       DEVICES(p, pool_task_describe(&p->task, p->pool, &growth, &p->err));
}

static struct vg_lv mirror_of(const struct open_pool *p, const char *name, const char *dm_uuid)
{
	struct vg_lv mirror = { .lock = VG_LOCK_DLM, .is_mirror = true };

	memcpy(mirror.vg, p->lv->vg, sizeof(mirror.vg));
	(void)snprintf(mirror.lv, sizeof(mirror.lv), "%s", name);
	(void)snprintf(mirror.dm_uuid, sizeof(mirror.dm_uuid), "%s", dm_uuid);
	vg_dm_name(&mirror);
	return mirror;
}

/*
 * The activation lists apply to the volume, and not to what lies below it. A mirror that is active
 * only for healing gets an activation too, so that it stays, and a template becomes shared.
 */
int pool_mirror_start(struct open_pool *p, const char *name, const char *dm_uuid)
{
	const struct vg_lv mirror = mirror_of(p, name, dm_uuid);

	if (vg_lv_mode_here(&mirror) == VG_LV_CLUSTERED && !private_devices_exist(dm_uuid) &&
	    (pool_layer_may_cover(name) || !clvmd_is_exclusive(mirror.vg, name)))
		return STOCK_OK;
	return clvmd_activate(&mirror, CLVMD_LOCAL, CLVMD_READ_WRITE, act_mode(p->opts)) ?
	       STOCK_FAILED : STOCK_OK;
}

static bool mirror_is_active(const struct open_pool *p, const struct mir *mir)
{
	const struct vg_lv mirror = mirror_of(p, mir->lv_name, mir->dm_uuid);

	return vg_lv_mode_here(&mirror) == VG_LV_CLUSTERED && !private_devices_exist(mir->dm_uuid);
}

static int mirror_stop(const struct open_pool *p, const struct mir *mir)
{
	return mirror_is_active(p, mir) &&
	       clvmd_deactivate(mir->vg_name, mir->lv_name, CLVMD_LOCAL) ? STOCK_FAILED : STOCK_OK;
}

/* The pool's lock comes with its mirrors, and until then plain LVM may have changed it. */
int pool_start(struct open_pool *p)
{
	const struct mir *data = &p->pool->data, *metadata = &p->pool->metadata;

	return pool_mirror_start(p, metadata->lv_name, metadata->dm_uuid) ?:
	       pool_mirror_start(p, data->lv_name, data->dm_uuid) ?: pool_reread(p);
}

static int pool_open(struct open_pool *p)
{
	int code = settings_tree() ? STOCK_OK : settings_load(p->opts);

	code = code ?: DEVICES(p, pool_task_begin(&p->task, p->lv->pool_dm_uuid, &p->err));
	p->is_open = code == STOCK_OK;
	code = code ?: description_read(p);
	p->keeps_mirrors = p->pool && mirror_is_active(p, &p->pool->data);
	return code;
}

static int pool_close(struct open_pool *p)
{
	bool is_in_use = p->task.record.volume_count;
	int code;

	if (!p->is_open)
		return STOCK_OK;
	code = DEVICES(p, pool_task_settle(&p->task, &p->err));
	if (code == STOCK_OK && p->pool && !is_in_use && !p->keeps_mirrors)
		code = mirror_stop(p, &p->pool->data) ?: mirror_stop(p, &p->pool->metadata);
	pool_task_end(&p->task);
	thin_pool_cleanup(&p->pool);
	return code;
}

int pool_work(const struct vg_lv *lv, const struct opts *opts, pool_work_fn *work, const void *ctx)
{
	struct open_pool p = { .lv = lv, .opts = opts };
	int code = pool_open(&p) ?: work(&p, ctx);

	return stock_worst(code, pool_close(&p));
}

static int uuid_order(const void *a, const void *b)
{
	return strcmp(((const struct open_pool *)a)->lv->pool_dm_uuid,
		      ((const struct open_pool *)b)->lv->pool_dm_uuid);
}

struct open_pool *pools_find(struct open_pools *pools, const struct vg_lv *lv)
{
	for_each_pool(p, pools)
		if (!strcmp(p->lv->pool_dm_uuid, lv->pool_dm_uuid))
			return p;
	return NULL;
}

/* All commands lock pools in the order of their UUIDs. */
int pools_open(struct open_pools *pools, const struct vg_lv *lvs, size_t count,
	       const struct opts *opts)
{
	int code = STOCK_OK;

	CM_ASSERT(count <= POOL_TASKS_MAX);
	pools->count = 0;
	for (const struct vg_lv *lv = lvs; lv < lvs + count; lv++)
		if (!pools_find(pools, lv))
			pools->at[pools->count++] = (struct open_pool){ .lv = lv, .opts = opts };
	qsort(pools->at, pools->count, sizeof(*pools->at), uuid_order);
	for_each_pool(p, pools)
		code = code ?: pool_open(p);
	return code;
}

int pools_close(struct open_pools *pools, int code)
{
	for_each_pool(p, pools)
		code = stock_worst(code, pool_close(p));
	return code;
}

/* ---- transactions ---- */

/* One commit for all of these pools. */
struct change {
	struct open_pool *first;
	size_t count;
	pool_edit_fn *edit;
	const void *ctx;
};

static int change_edit(const void *ctx, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct change *c = ctx;
	char *done = NULL;
	int r = 0;

	dmdev_log_to(NULL);
	for (struct open_pool *p = c->first; !r && p < c->first + c->count; p++) {
		char *next = NULL;

		r = c->edit(p, c->ctx, done ?: text, &next, err);
		free(done);
		done = next;
	}
	*edited = done;
	return r;
}

static int change_commit(const struct change *c)
{
	int code = metadata_edit(c->first->lv->vg, c->first->opts, change_edit, c);

	for (struct open_pool *p = c->first; p < c->first + c->count; p++)
		code = code ?: pool_reread(p);
	return code;
}

static int transaction_end(struct open_pool *p, const void *tag, const char *text, char **edited,
			   struct cm_errmsg *err)
{
	return thin_edit_end_transaction(text, p->lv->vg, p->pool->name, tag, edited, err);
}

static int creations_abandon(const void *pool, const char *text, char **edited,
			     struct cm_errmsg *err)
{
	const struct thin_pool *refusing = pool;

	return thin_edit_abandon_creations(text, refusing->data.vg_name, refusing->name, edited,
					   err);
}

static bool creates_volume(const struct thin_pool *pool)
{
	for (size_t i = 0; i < pool->message_count; i++)
		if (pool->message[i].created)
			return true;
	return false;
}

static int messages_send(struct open_pool *first, size_t count)
{
	struct pool_commit commit[POOL_TASKS_MAX];

	for (size_t i = 0; i < count; i++)
		commit[i] = (struct pool_commit){ &first[i].task, first[i].pool };
	dmdev_log_to(NULL);
	return pool_tasks_finish(commit, count, &first->err);
}

/* A pool that can commit, but refuses a new volume, would otherwise take no change ever again. */
static int transaction_finish(struct open_pool *p)
{
	int r = messages_send(p, 1), code = pool_verdict(p, r);

	if (r && (r == -ESTALE || r == -EROFS || !creates_volume(p->pool) ||
		  metadata_edit(p->lv->vg, p->opts, creations_abandon, p->pool) ||
		  description_read(p) || pool_verdict(p, messages_send(p, 1))))
		return code;
	if (!p->pool->message_count)
		return code;
	return change_commit(&(struct change){ p, 1, transaction_end, NULL }) ?: code;
}

int pool_claim(struct open_pool *p)
{
	if (p->task.pin_fd >= 0)
		return STOCK_OK;
	/* Another node may have changed the pool until the pin was granted. */
	return pool_start(p) ?: DEVICES(p, pool_task_pin(&p->task, &p->err)) ?: pool_reread(p) ?:
	       transaction_finish(p);
}

int pool_hold(struct open_pool *p)
{
	int code;

	p->task.record.is_held = true;
	code = pool_start(p) ?: DEVICES(p, pool_task_pin(&p->task, &p->err)) ?: pool_reread(p);
	cm_err_set(&p->err, "it is still stopping here: repeat the command");
	return code ?: pool_verdict(p, pool_device_exists(p->pool->dm_uuid));
}

static int transaction_begin(struct open_pool *p, const void *ctx, const char *text, char **edited,
			     struct cm_errmsg *err)
{
	const struct change *c = ctx;
	THIN_POOL_AUTO *next = NULL;

	return c->edit(p, c->ctx, text, edited, err) ?:
	       thin_pool_from_text(*edited, p->lv->vg, p->pool->name, &next, err) ?:
	       pool_task_prepare(&p->task, next, err);
}

static int transactions_begin(const struct change *c)
{
	int code = STOCK_OK;

	for (struct open_pool *p = c->first; p < c->first + c->count; p++)
		code = code ?: pool_claim(p);
	if (code != STOCK_OK)
		return code;
	interrupts_defer();
	return change_commit(&(struct change){ c->first, c->count, transaction_begin, c });
}

int pool_change(struct open_pool *p, pool_edit_fn *edit, const void *ctx)
{
	return transactions_begin(&(struct change){ p, 1, edit, ctx }) ?: transaction_finish(p);
}

int pools_change(struct open_pools *pools, pool_edit_fn *edit, const void *ctx, const char *tag)
{
	int code = transactions_begin(&(struct change){ pools->at, pools->count, edit, ctx });

	if (code != STOCK_OK)
		return code;
	if (!pool_verdict(pools->at, messages_send(pools->at, pools->count)))
		return change_commit(&(struct change){ pools->at, pools->count, transaction_end,
						       tag });
	for_each_pool(p, pools)
		(void)transaction_finish(p);
	return STOCK_FAILED;
}
