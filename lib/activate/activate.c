/* SPDX-License-Identifier: GPL-2.0-only */
/* activate.c - see activate.h. */
#include "lib/activate/activate.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "lib/activate/guard.h"
#include "lib/activate/leg_limits.h"
#include "lib/activate/leg_luns.h"
#include "lib/activate/sparse_leg.h"
#include "lib/activate/write_filter.h"
#include "lib/device/pvdev.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/short_lun.h"
#include "lib/mirror/vg_policy.h"

#define SEG_PARAMS_BYTES	4096u		/* 128 stripes of at most 30 characters */
#define GUARD_PARAMS_BYTES	(SEG_PARAMS_BYTES + GUARD_PREFIX_BYTES)
#define PART_RETRY_MS 10000u /* udev's probes, and cmirrord's last flush of a leg */
#define VG_PREFIX_BYTES		36u		/* "LVM-" and the VG's 32 characters */

static int part_up(struct act *act, uint32_t index, struct cm_errmsg *err);
static int part_down(struct mir_dev dev, const char *mirror_uuid, uint32_t *cookie,
		     struct cm_errmsg *err);
static int plain_load(const struct act *act, struct cm_errmsg *err);

static void read_ahead_set(const struct mir *mir, struct mir_dev dev)
{
	if (mir->read_ahead_sect >= 0)
		dmdev_read_ahead(dev, (uint32_t)mir->read_ahead_sect);
}

void act_init(struct act *act, const struct mir *mir)
{
	memset(act, 0, sizeof(*act));
	act->mir = mir;
	if (!mir->is_plain && guard_is_available())
		act->deadline_s = vg_policy_of(mir_vg_tags(mir)).io_deadline_s;
}

static struct mir_dev *sub_dev(struct act *act, uint32_t index)
{
	uint32_t legs = act->mir->leg_count;

	return index < legs ? &act->devs.leg[index] : &act->devs.log_copy[index - legs];
}

int act_log_up(struct act *act, struct cm_errmsg *err)
{
	int r = 0;

	while (!r && act->logs_up < act->mir->log_count) {
		r = part_up(act, act->mir->leg_count + act->logs_up, err);
		if (!r)
			act->logs_up++;
	}
	return r;
}

int act_legs_up(struct act *act, struct cm_errmsg *err)
{
	int r = 0;

	while (!r && act->legs_up < act->mir->leg_count) {
		r = part_up(act, act->legs_up, err);
		if (!r)
			act->legs_up++;
	}
	return r;
}

/* A merging origin cannot be reloaded, so it needs a write cache before a leg returns with one. */
static void legs_pad(struct act *act, enum mir_client client)
{
	uint32_t sector_bytes = leg_limits_sector_bytes(act);
	bool needs_cache = client == MIR_CLIENT_STOCK && act->mir->snapshot_count &&
			   leg_limits_may_cache(act);

	for (uint32_t i = 0; i < mir_real_leg_count(act->mir); i++)
		if (!(act->missing & 1u << i))
			act_leg_pad(act, i, sector_bytes, needs_cache);
}

static int table_load(struct act *act, enum mir_client client, struct cm_errmsg *err)
{
	act->table.dm_uuid = act->mir->dm_uuid;
	act->table.len_sect = act->mir->len_sect;
	act->table.is_read_only = act->mir->is_read_only;
	mir_live_describe(act->mir, &act->devs, client, &act->table.live);
	legs_pad(act, client);
	return mirror_table_load(&act->table, &act->cookie, err);
}

int act_mirror_load(struct act *act, enum mir_client client, struct cm_errmsg *err)
{
	struct dmdev_create create = { .dm_name = act->mir->dm_name, .dm_uuid = act->mir->dm_uuid,
				       .has_minor = act->mir->has_minor, .minor = act->mir->minor };
	int r = act->mir->snapshot_count || act->mir->is_store ? data_layer_create(act->mir, err) :
								 dmdev_create_empty(&create, err);

	act->table.device = data_device_for(act->mir);
	act->is_mirror_up = !r;
	if (!r && act->mir->is_plain)
		return plain_load(act, err);
	return r ? r : table_load(act, client, err);
}

int act_mirror_start(struct act *act, struct cm_errmsg *err)
{
	struct dmdev_create create = {
		.dm_name = act->mir->dm_name, .is_hidden = !act->mir->is_visible,
		.cookie = &act->cookie,
	};
	struct mir_dev dev;
	int r;

	if (data_device_is_layer(&act->table.device))
		return dmdev_resume(act->table.device.uuid, &act->cookie, err);
	r = dmdev_start(&create, &dev, err);
	if (!r)
		read_ahead_set(act->mir, dev);
	return r;
}

uint32_t act_missing_legs(const struct act *act)
{
	struct leg_change lost = {};

	leg_change_of_subs(act->mir, act->missing, &lost);
	return lost.dropped | lost.dropped_logs;
}

/* Each holds its leg and the source leg open. */
static void write_only_down(const struct mir_dev *leg, uint32_t count, uint32_t *cookie)
{
	struct cm_errmsg ignored;	/* the removal of the leg reports it */

	for (uint32_t i = 0; i < count; i++)
		if (leg[i].major)
			(void)!leg_write_only_remove(leg[i], PART_RETRY_MS, cookie, &ignored);
}

void act_settle(struct act *act)
{
	dmdev_udev_wait(&act->cookie);
	for (uint32_t i = 0; act->awaits_links && i < act->logs_up; i++)
		dmdev_link_wait(act->mir->log_copy[i].dm_name, act->devs.log_copy[i]);
	for (uint32_t i = 0; act->awaits_links && i < act->legs_up; i++)
		dmdev_link_wait(act->mir->leg[i].dm_name, act->devs.leg[i]);
}

static void keep_first(int *first, int r)
{
	if (!*first)
		*first = r;
}

int act_undo(struct act *act, struct cm_errmsg *err)
{
	const struct mir *mir = act->mir;
	struct cm_errmsg ignored;
	int first = 0;

	act_settle(act);
	if (act->is_mirror_up)
		keep_first(&first, dmdev_remove(act->table.device.uuid, PART_RETRY_MS,
						&act->cookie, err));
	if (first) {	/* udev may hang with it open: it runs on, and needs its failed legs too */
		act_settle(act);
		return first;
	}
	act->is_mirror_up = false;
	write_only_down(act->devs.leg, act->legs_up, &act->cookie);
	for (; act->legs_up; act->legs_up--)
		keep_first(&first, dmdev_remove(mir->leg[act->legs_up - 1].dm_uuid, PART_RETRY_MS,
						&act->cookie, first ? &ignored : err));
	for (; act->logs_up; act->logs_up--) {
		struct data_device log = data_device_of_sub(mir, &mir->log_copy[act->logs_up - 1]);

		keep_first(&first, dmdev_remove(log.uuid, PART_RETRY_MS, &act->cookie,
						first ? &ignored : err));
	}
	act_settle(act);
	if (mir && mir->has_temporary_leg)
		write_filter_tidy(mir->dm_name, mir->dm_uuid);
	return first;
}

/* ---- one part ---- */

/*
 * Without @act, no write filter is set up, and the line of a temporary leg must not be loaded.
 * Clears @is_sparse, which may be NULL, if a PV needs its zeros written.
 */
static int seg_resolve(struct act *act, const struct mir_seg *seg, char *params, bool *is_sparse,
		       struct cm_errmsg *err)
{
	struct mir_dev *dev = calloc(seg->area_count, sizeof(*dev));
	int r = dev ? 0 : -ENOMEM;

	for (uint32_t i = 0; !r && i < seg->area_count; i++) {
		const struct mir_area *area = &seg->area[i];

		r = pvdev_find(area->pv_device, area->pv_uuid, &dev[i], err);
		if (!r)
			r = short_lun_check(seg, area, err);
		if (is_sparse && *is_sparse)
			*is_sparse = !r && sparse_area_is_safe(area, dev[i]);
		if (!r && act && act->deadline_s)
			guard_pv_uuid_set(makedev(dev[i].major, dev[i].minor), area->pv_uuid);
		if (!r && act && area->is_staying)
			r = write_filter_get(act->mir, area->pv_uuid, &dev[i], &act->cookie, err);
	}
	if (!r)
		r = mir_seg_line_build(seg, dev, params, SEG_PARAMS_BYTES);
	free(dev);
	return r;
}

/* Tables of a part, or of a plain LV. */
struct tables {
	struct dmdev_target *target;	/* as the kernel prints them */
	struct dmdev_target *guarded;	/* NULL, or as they are loaded */
	char *params, *guard_params;
	uint32_t count;
	bool is_sparse;		/* of a leg */
};

static void tables_free(struct tables *t)
{
	free(t->guard_params);
	free(t->guarded);
	free(t->params);
	free(t->target);
}

static const struct dmdev_target *tables_loaded(const struct tables *t)
{
	return t->guarded ?: t->target;
}

/* The extents that stay in a move lie behind write filters. */
static bool maps_a_pv(const struct mir_seg *seg)
{
	for (uint32_t i = 0; i < seg->area_count; i++)
		if (!seg->area[i].is_staying)
			return true;
	return false;
}

/* A guard that came later could not take over I/O that already hangs. 0 or -ENOMEM. */
static int tables_guard(const struct act *act, const struct mir_sub *sub, struct tables *t)
{
	if (!act->deadline_s)
		return 0;
	t->guarded = calloc(t->count, sizeof(*t->guarded));
	t->guard_params = calloc(sub->seg_count, GUARD_PARAMS_BYTES);
	if (!t->guarded || !t->guard_params)
		return -ENOMEM;
	memcpy(t->guarded, t->target, t->count * sizeof(*t->guarded));
	for (size_t i = 0; i < sub->seg_count; i++)
		if (maps_a_pv(&sub->seg[i]))
			guard_target_wrap(&t->guarded[i], act->deadline_s,
					  t->guard_params + i * GUARD_PARAMS_BYTES,
					  GUARD_PARAMS_BYTES);
	return 0;
}

/* 0, or as seg_resolve(); to be freed in any case. */
static int tables_build(struct act *act, const struct mir_sub *sub, struct tables *t,
			struct cm_errmsg *err)
{
	int r;

	t->count = sub->seg_count;
	t->guarded = NULL;
	t->guard_params = NULL;
	t->target = calloc(sub->seg_count + 1, sizeof(*t->target));	/* room for a pad */
	t->params = calloc(sub->seg_count, SEG_PARAMS_BYTES);
	r = t->target && t->params ? 0 : -ENOMEM;
	for (uint32_t i = 0; !r && i < sub->seg_count; i++) {
		char *p = t->params + (size_t)i * SEG_PARAMS_BYTES;

		t->target[i] = (struct dmdev_target){
			.start_sect = sub->seg[i].start_sect, .len_sect = sub->seg[i].len_sect,
			.type = mir_seg_target(&sub->seg[i]), .params = p,
		};
		r = seg_resolve(act, &sub->seg[i], p, act ? &t->is_sparse : NULL, err);
	}
	return r;
}

static int sub_tables_build(struct act *act, uint32_t index, struct tables *t,
			    struct cm_errmsg *err)
{
	const struct mir_sub *sub = mir_sub_at(act->mir, index);
	int r;

	t->is_sparse = index < act->mir->leg_count;
	r = tables_build(act, sub, t, err);
	act->missing &= ~(1u << index);
	if (!r)
		return tables_guard(act, sub, t);
	if (r == -ENOMEM || r == -ENOSPC || !act->allows_missing)
		return r;
	if (r == -ERANGE && !*act->warning.text)
		act->warning = *err;
	act->missing |= 1u << index;
	t->target[0] = (struct dmdev_target){ 0, sub->len_sect, "error", "" };
	t->count = 1;
	return 0;
}

static int part_make(struct act *act, const struct mir_sub *sub, const struct tables *t,
		     struct mir_dev *dev, struct cm_errmsg *err)
{
	struct data_device device = data_device_of_sub(act->mir, sub);
	struct dmdev_create create = {
		.dm_name = sub->dm_name, .dm_uuid = device.uuid, .is_hidden = true,
		.is_read_only = sub->is_read_only, .target_count = t->count,
		.target = tables_loaded(t), .cookie = act->awaits_links ? NULL : &act->cookie,
	};
	int r = dmdev_create(&create, dev, err);

	if (r)
		return r;
	sparse_leg_set(*dev, t->is_sparse);
	leg_luns_set(*dev, sub);
	return 0;
}

/* A part left by somebody who died half way is not trusted: its table may be of older metadata. */
static int part_remove_stale(struct act *act, const struct mir_sub *sub, struct cm_errmsg *err)
{
	struct data_device device = data_device_of_sub(act->mir, sub);
	struct dmdev_info info;
	int r = dmdev_info(device.uuid, &info, err);

	if (r || !info.exists)
		return r;
	return dmdev_remove(device.uuid, PART_RETRY_MS, &act->cookie, err);
}

static int part_up(struct act *act, uint32_t index, struct cm_errmsg *err)
{
	const struct mir_sub *sub = mir_sub_at(act->mir, index);
	struct tables t = { .count = 0 };
	int r = part_remove_stale(act, sub, err);

	if (!r)
		r = sub_tables_build(act, index, &t, err);
	if (!r)
		r = part_make(act, sub, &t, sub_dev(act, index), err);
	tables_free(&t);
	return r;
}

int act_store_up(const struct mir_sub *store, uint32_t *cookie, struct cm_errmsg *err)
{
	struct dmdev_target error = { 0, store->len_sect, "error", "" };
	struct dmdev_create create = { .dm_name = store->dm_name, .dm_uuid = store->dm_uuid,
				       .is_hidden = true, .cookie = cookie };
	struct dmdev_info info;
	struct tables t;
	int r = tables_build(NULL, store, &t, err) ?: store->seg_count ? 0 : -ENODEV;
	/* A short LUN may only need a rescan, which must not cost the snapshot. */
	bool is_missing = r && r != -ENOMEM && r != -ENOSPC && r != -ERANGE;

	create.target = is_missing ? &error : t.target;
	create.target_count = is_missing ? 1 : t.count;
	if (!r || is_missing)
		r = dmdev_info(store->dm_uuid, &info, err);
	if (!r && !info.exists)
		r = dmdev_create(&create, &info.dev, err);
	else if (!r && (!is_missing || !info.has_live_table || info.is_suspended))
		r = dmdev_renew(store->dm_uuid, create.target, create.target_count, false, cookie,
				err);
	tables_free(&t);
	return r;
}

int act_plain_renew(const struct mir *mir, uint32_t *cookie, struct cm_errmsg *err)
{
	struct data_device device = data_device_of(mir->dm_uuid);
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct dmdev_info info;
	uint64_t len_sect;
	struct tables t;
	int r = tables_build(NULL, &mir->self, &t, err) ?: dmdev_info(device.uuid, &info, err) ?:
		dmdev_table(device.uuid, type, params, &len_sect, err);

	if (!r && (!strcmp(type, "mirror") || len_sect != mir->len_sect)) {
		cm_err_set(err, "the metadata of %s/%s does not match its table", mir->vg_name,
			   mir->lv_name);
		r = -ESTALE;
	}
	if (!r)
		r = dmdev_renew(device.uuid, t.target, t.count, info.is_read_only, cookie, err);
	tables_free(&t);
	return r;
}

int act_extents_up(const struct mir_sub *sub, struct dmdev_create create, struct mir_dev *dev,
		   struct cm_errmsg *err)
{
	struct tables t;
	int r = tables_build(NULL, sub, &t, err);

	create.target = t.target;
	create.target_count = t.count;
	if (!r)
		r = dmdev_create(&create, dev, err);
	tables_free(&t);
	return r;
}

bool act_sub_is_visible(const struct mir_sub *sub)
{
	struct cm_errmsg ignored;
	struct tables t;
	int r = tables_build(NULL, sub, &t, &ignored);

	tables_free(&t);
	return !r;
}

bool act_begins_as(struct mir_dev dev, const struct mir_sub *sub)
{
	char uuid[DMDEV_UUID_BYTES], type[32], has[DMDEV_PARAMS_BYTES], wants[SEG_PARAMS_BYTES];
	struct cm_errmsg ignored;
	struct dmdev_info info;
	uint64_t len_sect;

	return !dmdev_info_by_dev(dev, &info, uuid, &ignored) && info.exists &&
	       !dmdev_table(uuid, type, has, &len_sect, &ignored) &&
	       !seg_resolve(NULL, &sub->seg[0], wants, NULL, &ignored) && !strcmp(has, wants);
}

/* ---- another shape ---- */

static void device_rename(struct act *act, const struct dmdev_info *info, const char *dm_name,
			  const char *dm_uuid, bool is_hidden)
{
	struct cm_errmsg err;

	if (dmdev_rename(info, dm_name, dm_uuid, is_hidden, &act->cookie, &err))
		act->warning = err;
}

int act_sub_reshape(struct act *act, uint32_t index, struct cm_errmsg *err)
{
	const struct mir_sub *sub = mir_sub_at(act->mir, index);
	struct mir_dev *dev = sub_dev(act, index);
	struct tables t = { .count = 0 };
	struct data_device device = data_device_of_sub(act->mir, sub);
	struct dmdev_info info;
	int r = dmdev_info(device.uuid, &info, err);

	if (!r)
		r = sub_tables_build(act, index, &t, err);
	if (!r && info.exists) {
		device_rename(act, &info, sub->dm_name, device.uuid, true);
		*dev = info.dev;
		if (!t.is_sparse)
			sparse_leg_set(*dev, false);
		r = dmdev_renew_as(&(struct dmdev_create){
			.dm_uuid = device.uuid, .is_read_only = sub->is_read_only,
			.target_count = t.count, .target = tables_loaded(&t),
			.cookie = &act->cookie }, t.target, err);
		if (!r && t.is_sparse)
			sparse_leg_set(*dev, true);
		if (!r)
			leg_luns_set(*dev, sub);
	} else if (!r) {
		/* What it replaces may have had its name, and is in the old table yet. */
		r = dmdev_name_free(sub->dm_name, device.uuid, &act->cookie, err);
		if (!r)
			r = part_make(act, sub, &t, dev, err);
	}
	tables_free(&t);
	return r;
}

void act_leg_pad(struct act *act, uint32_t nr, uint32_t sector_bytes, bool needs_cache)
{
	const struct mir_sub *leg = &act->mir->leg[nr];
	struct cm_errmsg err = { "out of memory" };
	struct mir_dev dev = act->devs.leg[nr];
	struct leg_pad pad;
	struct tables t;
	int r;

	if (queue_sector_bytes(dev) >= sector_bytes &&
	    (!needs_cache || queue_limits_read(dev).has_cache))
		return;
	r = tables_build(NULL, leg, &t, &err);
	if (!r)
		r = leg_pad_open(&pad, leg->len_sect, sector_bytes, &err);
	if (!r) {
		t.target[t.count++] = pad.target;
		r = tables_guard(act, leg, &t) ?: dmdev_swap(&(struct dmdev_create){
			.dm_name = leg->dm_name, .dm_uuid = leg->dm_uuid, .is_hidden = true,
			.is_read_only = leg->is_read_only, .target_count = t.count,
			.target = tables_loaded(&t), .cookie = &act->cookie }, &err);
		memory_disk_close(&pad.disk);
	}
	if (r)
		cm_err_set(&act->warning, "%s lacks the queue limits of the other legs: %s",
			   leg->dm_name, err.text);
	tables_free(&t);
}

static int plain_load(const struct act *act, struct cm_errmsg *err)
{
	const struct mir *mir = act->mir;
	struct tables t;
	int r = tables_build(NULL, &mir->self, &t, err);

	if (!r)
		r = dmdev_load(act->table.device.uuid, t.target, t.count, mir->is_read_only, err);
	tables_free(&t);
	return r;
}

int act_log_reshape(struct act *act, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < act->mir->log_count; i++)
		r = act_sub_reshape(act, act->mir->leg_count + i, err);
	return r;
}

/* Before its new table: cmirrord asks for the name when that is made. */
static int mirror_rename(struct act *act, struct cm_errmsg *err)
{
	const struct mir *mir = act->mir;
	struct dmdev_info info;
	int r = dmdev_info(mir->dm_uuid, &info, err);

	if (r || !info.exists)
		return r;
	read_ahead_set(mir, info.dev);
	device_rename(act, &info, mir->dm_name, mir->dm_uuid, !mir->is_visible);
	return 0;
}

int act_reshape(struct act *act, enum mir_client client, struct cm_errmsg *err)
{
	const struct mir *mir = act->mir;
	int r = mirror_rename(act, err);

	if (!r && mir->is_plain)
		return plain_load(act, err);
	for (uint32_t i = 0; !r && i < mir->leg_count; i++)
		r = act_sub_reshape(act, i, err);
	return r ? r : table_load(act, client, err);
}

static bool has_part(struct act *act, struct mir_dev dev)
{
	for (uint32_t i = 0; i < mir_sub_count(act->mir); i++)
		if (mir_dev_equal(*sub_dev(act, i), dev))
			return true;
	return false;
}

int act_tidy(struct act *act, const struct mir_live *before, struct cm_errmsg *err)
{
	struct cm_errmsg ignored;
	int first = 0;

	act_settle(act);
	for (uint32_t i = 0; i < before->leg_count; i++)
		if (!has_part(act, before->leg[i]))
			write_only_down(&before->leg[i], 1, &act->cookie);
	for (uint32_t i = 0; i < mir_live_sub_count(before); i++)
		if (!has_part(act, mir_live_sub_at(before, i)))
			keep_first(&first, part_down(mir_live_sub_at(before, i), act->mir->dm_uuid,
						     &act->cookie, first ? &ignored : err));
	act_settle(act);
	return first;
}

/* ---- down ---- */

int act_probe(const char *dm_uuid, struct dmdev_info *info, struct mir_live *live,
	      struct cm_errmsg *err)
{
	struct mirror_table table = { .device = data_device_of(dm_uuid) };
	int r = dmdev_info(table.device.uuid, info, err);

	memset(live, 0, sizeof(*live));
	if (r || !info->exists || !info->has_live_table)
		return r;
	r = mirror_table_fill(dm_uuid, info, &table, err);
	if (!r)
		*live = table.live;
	return r == -EBADMSG && data_device_is_layer(&table.device) ? 0 : r;
}

static int part_down(struct mir_dev dev, const char *mirror_uuid, uint32_t *cookie,
		     struct cm_errmsg *err)
{
	char uuid[DMDEV_UUID_BYTES];
	struct dmdev_info info;
	int r;

	if (!dev.major)
		return 0;
	r = dmdev_info_by_dev(dev, &info, uuid, err);
	if (r || !info.exists || strncmp(uuid, mirror_uuid, VG_PREFIX_BYTES))
		return r;
	return dmdev_remove(uuid, PART_RETRY_MS, cookie, err);
}

int act_subs_down(const char *dm_uuid, const struct mir_live *live, uint32_t *cookie,
		  struct cm_errmsg *err)
{
	struct cm_errmsg ignored;
	int first = 0;

	write_only_down(live->leg, live->leg_count, cookie);
	for (uint32_t i = 0; i < mir_live_sub_count(live); i++)
		keep_first(&first, part_down(mir_live_sub_at(live, i), dm_uuid, cookie,
					     first ? &ignored : err));
	return first;
}

int act_down(const char *dm_uuid, uint32_t retry_ms, struct cm_errmsg *err)
{
	struct dmdev_info info;
	struct mir_live live;
	uint32_t cookie = 0;
	int first;

	first = act_probe(dm_uuid, &info, &live, err);
	if (!first)
		first = dmdev_remove(dm_uuid, retry_ms, &cookie, err);
	if (!first)
		first = data_layer_remove(dm_uuid, &cookie, err);
	if (!first) {
		/* The parts' nodes must not be probed by udev any more when they go. */
		dmdev_udev_wait(&cookie);
		first = act_subs_down(dm_uuid, &live, &cookie, err);
	}
	dmdev_udev_wait(&cookie);
	return first;
}
