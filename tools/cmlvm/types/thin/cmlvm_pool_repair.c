/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_pool_repair.c - rebuilds the metadata of a thin pool with thin-provisioning-tools.
 *
 * This node holds the pool's lock throughout, without a device of the pool. The damaged metadata is
 * only read, and stays as an LV. One commit puts the new mirror in its place.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/thin_edit.h"
#include "lib/lvm/lvm_cmd.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"

#define TOOL(name)	"/usr/sbin/" name
#define PATH_BYTES	(2 * VG_NAME_MAX + 16)
#define LIST_S		3600

struct repair {
	struct open_pool *p;
	struct vg_lv spare;
	char old_path[PATH_BYTES], new_path[PATH_BYTES];
};

static bool is_consistent(const char *path)
{
	ARGS_AUTO words = args_of("thin_check", "--quiet", "--clear-needs-check-flag", path);

	return !spawn_wait(TOOL("thin_check"), &words);
}

static int spare_create(struct repair *r)
{
	const struct thin_pool *pool = r->p->pool;
	const struct vg_model *model = metadata_model(r->spare.vg, r->p->opts);
	ARGS_AUTO words = args_of("lvcreate", "-qq", "--yes", "--activate=ey", "--type=mirror",
				  "--mirrorlog=mirrored", r->spare.vg);
	unsigned int nr = 0;

	if (!model)
		return STOCK_FAILED;
	do
		(void)snprintf(r->spare.lv, sizeof(r->spare.lv), "%.110s_meta%u", pool->name, nr++);
	while (vg_model_lv(model, r->spare.lv));
	vg_dm_name(&r->spare);
	(void)snprintf(r->new_path, sizeof(r->new_path), "/dev/mapper/%s", r->spare.dm_name);
	args_addf(&words, "--name=%s", r->spare.lv);
	args_addf(&words, "--mirrors=%u", pool->metadata.leg_count - 1);
	args_addf(&words, "--size=%" PRIu64 "s", pool->metadata.len_sect);
	return spawn_wait("/proc/self/exe", &words);
}

/* The VG's metadata knows what a damaged superblock has lost. Queued messages are sent again. */
static int rebuild(const struct repair *r)
{
	const struct thin_pool *pool = r->p->pool;
	ARGS_AUTO words = args_of("thin_repair", "--input", r->old_path, "--output", r->new_path);

	args_addf(&words, "--transaction-id=%" PRIu64,
		  pool->transaction_id - (pool->message_count != 0));
	args_addf(&words, "--data-block-size=%" PRIu32, pool->chunk_sect);
	args_addf(&words, "--nr-data-blocks=%" PRIu64, pool->data.len_sect / pool->chunk_sect);
	if (!spawn_wait(TOOL("thin_repair"), &words) && is_consistent(r->new_path))
		return STOCK_OK;
	(void)fprintf(stderr, "  thin_repair cannot rebuild the metadata of %s/%s.\n", r->spare.vg,
		      pool->name);
	return STOCK_FAILED;
}

static bool lists_device(char *list, uint32_t device_id)
{
	for (char *end;; list = end) {
		uint64_t id = strtoull(list, &end, 10);

		if (end == list || id == device_id)
			return end != list;
	}
}

/* thin_repair also succeeds if it has found nothing at all. */
static int volumes_check(const struct repair *r)
{
	const char *const argv[] = { "thin_ls", "--no-headers", "--format=DEV", r->new_path, NULL };
	const struct thin_pool *pool = r->p->pool;
	char *list = NULL;
	size_t lost = 0;

	if (pool_verdict(r->p, lvm_cmd_run_at(TOOL("thin_ls"), (char *const *)argv, LIST_S, &list,
					      &r->p->err)))
		return STOCK_FAILED;
	for (size_t i = 0; i < pool->volume_count; i++) {
		if (lists_device(list, pool->volume[i].device_id))
			continue;
		(void)fprintf(stderr, "  WARNING: thin_repair has not found %s/%s.\n", r->spare.vg,
			      pool->volume[i].name);
		lost++;
	}
	free(list);
	if (!lost || lost < pool->volume_count)
		return STOCK_OK;
	(void)fputs("  No volume can be recovered, so the pool is unchanged.\n", stderr);
	return STOCK_FAILED;
}

static int swap_edit(const void *ctx, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct repair *r = ctx;

	return thin_edit_swap_metadata(text, r->spare.vg, r->p->pool->name, r->spare.lv, edited,
				       err);
}

static int swap(const struct repair *r)
{
	const char *vg = r->spare.vg;

	interrupts_defer();
	if (clvmd_deactivate(vg, r->spare.lv, CLVMD_ALL) ||
	    clvmd_deactivate(vg, r->p->pool->metadata.lv_name, CLVMD_ALL))
		return STOCK_FAILED;
	r->p->keeps_mirrors = false;
	return metadata_edit(vg, r->p->opts, swap_edit, r);
}

static int repair(struct open_pool *p, const void *)
{
	struct repair r = { .p = p, .spare = *p->lv };
	const char *vg = p->lv->vg, *name = p->lv->lv;
	int code;

	if (p->task.record.volume_count || users_find_any(p->lv->dm_uuid, &(struct lv_user){})) {
		(void)printf("  The thin metadata of %s/%s is checked only while none of its "
			     "volumes is active.\n", vg, name);
		return STOCK_OK;
	}
	code = pool_hold(p);
	if (code != STOCK_OK)
		return code;
	(void)snprintf(r.old_path, sizeof(r.old_path), "/dev/mapper/%s", p->pool->metadata.dm_name);
	if (!p->pool->transaction_id || is_consistent(r.old_path)) {
		(void)printf("  The thin metadata of %s/%s is consistent.\n", vg, name);
		return STOCK_OK;
	}
	code = spare_create(&r);
	if (code != STOCK_OK)
		return code;
	code = rebuild(&r) ?: volumes_check(&r);
	if (code != STOCK_OK) {
		(void)act_self(vg, r.spare.lv, p->opts, "lvremove", "-qq", "--yes");
		return code;
	}
	code = swap(&r);
	if (code == STOCK_OK)
		(void)printf("  The thin metadata of %s/%s is repaired. Check the data of its "
			     "volumes, and then remove the old metadata, %s/%s.\n",
			     vg, name, vg, r.spare.lv);
	return code;
}

int pool_repair(const struct vg_lv *pool, const struct opts *opts)
{
	return pool_work(pool, opts, repair, NULL);
}
