/* SPDX-License-Identifier: GPL-2.0-only */
/* activate.c - see activate.h. */
#include "lib/mirror/activate.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/mirror/pvdev.h"
#include "lib/mirror/target.h"

#define SEG_PARAMS_BYTES	4096u		/* 128 stripes of at most 30 characters */
#define PART_RETRY_MS 10000u /* udev's probes, and cmirrord's last flush of a leg */
#define VG_PREFIX_BYTES		36u		/* "LVM-" and the VG's 32 characters */

static int part_up(struct act *act, const struct mir_sub *sub, struct mir_dev *dev,
		   struct cm_errmsg *err);
static int part_down(struct mir_dev dev, const char *mirror_uuid, uint32_t *cookie,
		     struct cm_errmsg *err);

static void read_ahead_set(const struct mir *mir, struct mir_dev dev)
{
	if (mir->read_ahead_sect >= 0)
		dmdev_read_ahead(dev, (uint32_t)mir->read_ahead_sect);
}

void act_init(struct act *act, const struct mir *mir)
{
	memset(act, 0, sizeof(*act));
	act->mir = mir;
}

int act_log_up(struct act *act, struct cm_errmsg *err)
{
	int r;

	if (!act->mir->has_log)
		return 0;
	r = part_up(act, &act->mir->log, &act->devs.log, err);
	act->is_log_up = !r;
	return r;
}

int act_legs_up(struct act *act, struct cm_errmsg *err)
{
	int r = 0;

	while (!r && act->legs_up < act->mir->leg_count) {
		r = part_up(act, &act->mir->leg[act->legs_up], &act->devs.leg[act->legs_up], err);
		if (!r)
			act->legs_up++;
	}
	return r;
}

int act_mirror_up(struct act *act, uint32_t gen, enum mir_client client, struct cm_errmsg *err)
{
	char params[MIR_LINE_BYTES];
	struct dmdev_target target = { .len_sect = act->mir->len_sect, .params = params };
	struct dmdev_create create = {
		.dm_name = act->mir->dm_name, .dm_uuid = act->mir->dm_uuid,
		.is_hidden = !act->mir->is_visible, .is_read_only = act->mir->is_read_only,
		.target_count = 1, .target = &target, .cookie = &act->cookie,
	};
	struct mir_dev dev;
	int r;

	mir_line_build(act->mir, &act->devs, gen, client, params);
	target.type = target_type_for(params);
	r = dmdev_create(&create, &dev, err);
	act->is_mirror_up = !r;
	if (!r)
		read_ahead_set(act->mir, dev);
	return r;
}

void act_settle(struct act *act)
{
	dmdev_udev_wait(&act->cookie);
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
		keep_first(&first, dmdev_remove(mir->dm_uuid, PART_RETRY_MS, &act->cookie, err));
	act->is_mirror_up = false;
	for (; act->legs_up; act->legs_up--)
		keep_first(&first, dmdev_remove(mir->leg[act->legs_up - 1].dm_uuid, PART_RETRY_MS,
						&act->cookie, first ? &ignored : err));
	if (act->is_log_up)
		keep_first(&first, dmdev_remove(mir->log.dm_uuid, PART_RETRY_MS, &act->cookie,
						first ? &ignored : err));
	act->is_log_up = false;
	act_settle(act);
	return first;
}

/* ---- one part ---- */

static int seg_resolve(const struct mir_seg *seg, char *params, struct cm_errmsg *err)
{
	struct mir_dev *dev = calloc(seg->area_count, sizeof(*dev));
	int r = dev ? 0 : -ENOMEM;

	for (uint32_t i = 0; !r && i < seg->area_count; i++)
		r = pvdev_find(seg->area[i].pv_device, seg->area[i].pv_uuid, &dev[i], err);
	if (!r)
		r = mir_seg_line_build(seg, dev, params, SEG_PARAMS_BYTES);
	free(dev);
	return r;
}

/* Tables of a part, or of a plain LV. */
struct tables {
	struct dmdev_target *target;
	char *params;
};

static void tables_free(struct tables *t)
{
	free(t->params);
	free(t->target);
}

/* 0, or as seg_resolve(); to be freed in any case. */
static int tables_build(const struct mir_sub *sub, struct tables *t, struct cm_errmsg *err)
{
	int r;

	t->target = calloc(sub->seg_count, sizeof(*t->target));
	t->params = calloc(sub->seg_count, SEG_PARAMS_BYTES);
	r = t->target && t->params ? 0 : -ENOMEM;
	for (uint32_t i = 0; !r && i < sub->seg_count; i++) {
		char *p = t->params + (size_t)i * SEG_PARAMS_BYTES;

		t->target[i] = (struct dmdev_target){
			.start_sect = sub->seg[i].start_sect, .len_sect = sub->seg[i].len_sect,
			.type = mir_seg_target(&sub->seg[i]), .params = p,
		};
		r = seg_resolve(&sub->seg[i], p, err);
	}
	return r;
}

static int part_make(struct act *act, const struct mir_sub *sub, const struct tables *t,
		     struct mir_dev *dev, struct cm_errmsg *err)
{
	struct dmdev_create create = {
		.dm_name = sub->dm_name, .dm_uuid = sub->dm_uuid, .is_hidden = true,
		.is_read_only = sub->is_read_only, .target_count = sub->seg_count,
		.target = t->target, .cookie = &act->cookie,
	};

	return dmdev_create(&create, dev, err);
}

/* A part left by somebody who died half way is not trusted: its table may be of older metadata. */
static int part_remove_stale(struct act *act, const struct mir_sub *sub, struct cm_errmsg *err)
{
	struct dmdev_info info;
	int r = dmdev_info(sub->dm_uuid, &info, err);

	if (r || !info.exists)
		return r;
	return dmdev_remove(sub->dm_uuid, PART_RETRY_MS, &act->cookie, err);
}

static int part_up(struct act *act, const struct mir_sub *sub, struct mir_dev *dev,
		   struct cm_errmsg *err)
{
	struct tables t = { NULL, NULL };
	int r = part_remove_stale(act, sub, err);

	if (!r)
		r = tables_build(sub, &t, err);
	if (!r)
		r = part_make(act, sub, &t, dev, err);
	tables_free(&t);
	return r;
}

bool act_begins_as(struct mir_dev dev, const struct mir_sub *sub)
{
	char uuid[DMDEV_UUID_BYTES], type[32], has[DMDEV_PARAMS_BYTES], wants[SEG_PARAMS_BYTES];
	struct cm_errmsg ignored;
	struct dmdev_info info;
	uint64_t len_sect;

	return !dmdev_info_by_dev(dev, &info, uuid, &ignored) && info.exists &&
	       !dmdev_table(uuid, type, has, &len_sect, &ignored) &&
	       !seg_resolve(&sub->seg[0], wants, &ignored) && !strcmp(has, wants);
}

/* ---- another shape ---- */

static void device_rename(struct act *act, const struct dmdev_info *info, const char *dm_name,
			  const char *dm_uuid, bool is_hidden)
{
	struct cm_errmsg err;

	if (dmdev_rename(info, dm_name, dm_uuid, is_hidden, &act->cookie, &err))
		act->old_name = err;
}

static int part_reshape(struct act *act, const struct mir_sub *sub, struct mir_dev *dev,
			struct cm_errmsg *err)
{
	struct tables t = { NULL, NULL };
	struct dmdev_info info;
	int r = dmdev_info(sub->dm_uuid, &info, err);

	if (!r && act->keeps_lost && !mir_sub_is_complete(sub) && info.exists &&
	    info.has_live_table && !info.is_suspended) {
		*dev = info.dev;
		return 0;
	}
	if (!r)
		r = tables_build(sub, &t, err);
	if (!r && info.exists) {
		device_rename(act, &info, sub->dm_name, sub->dm_uuid, true);
		*dev = info.dev;
		r = dmdev_renew(sub->dm_uuid, t.target, sub->seg_count, sub->is_read_only,
				&act->cookie, err);
	} else if (!r) {
		/* What it replaces may have had its name, and is in the old table yet. */
		r = dmdev_name_free(sub->dm_name, sub->dm_uuid, &act->cookie, err);
		if (!r)
			r = part_make(act, sub, &t, dev, err);
	}
	tables_free(&t);
	return r;
}

static int plain_load(const struct mir *mir, struct cm_errmsg *err)
{
	struct tables t;
	int r = tables_build(&mir->self, &t, err);

	if (!r)
		r = dmdev_load(mir->dm_uuid, t.target, mir->self.seg_count, mir->is_read_only, err);
	tables_free(&t);
	return r;
}

int act_log_reshape(struct act *act, struct cm_errmsg *err)
{
	return part_reshape(act, &act->mir->log, &act->devs.log, err);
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

int act_reshape(struct act *act, uint32_t gen, enum mir_client client, struct cm_errmsg *err)
{
	const struct mir *mir = act->mir;
	char params[MIR_LINE_BYTES];
	struct dmdev_target target = { .len_sect = mir->len_sect, .params = params };
	int r = mirror_rename(act, err);

	if (!r && mir->is_plain)
		return plain_load(mir, err);
	if (!r && mir->has_log)
		r = act_log_reshape(act, err);
	for (uint32_t i = 0; !r && i < mir->leg_count; i++)
		r = part_reshape(act, &mir->leg[i], &act->devs.leg[i], err);
	if (r)
		return r;
	mir_line_build(mir, &act->devs, gen, client, params);
	target.type = target_type_for(params);
	return dmdev_load(mir->dm_uuid, &target, 1, mir->is_read_only, err);
}

static bool has_part(const struct act *act, struct mir_dev dev)
{
	const struct mir *mir = act->mir;

	if (mir->has_log && act->devs.log.major == dev.major && act->devs.log.minor == dev.minor)
		return true;
	for (uint32_t i = 0; i < mir->leg_count; i++)
		if (act->devs.leg[i].major == dev.major && act->devs.leg[i].minor == dev.minor)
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
			keep_first(&first, part_down(before->leg[i], act->mir->dm_uuid,
						     &act->cookie, first ? &ignored : err));
	if (before->has_log && !has_part(act, before->log))
		keep_first(&first, part_down(before->log, act->mir->dm_uuid, &act->cookie,
					     first ? &ignored : err));
	act_settle(act);
	return first;
}

/* ---- down ---- */

int act_probe(const char *dm_uuid, struct dmdev_info *info, struct mir_live *live,
	      struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	uint64_t len_sect;
	int r = dmdev_info(dm_uuid, info, err);

	memset(live, 0, sizeof(*live));
	if (r || !info->exists || !info->has_live_table)
		return r;
	r = dmdev_table(dm_uuid, type, params, &len_sect, err);
	if (r)
		return r;
	if (strcmp(type, "mirror") || mir_line_parse(params, live)) {
		cm_err_set(err, "device %s has no mirror table but: %s %.100s", info->name, type,
			   params);
		return -EBADMSG;
	}
	return 0;
}

static int part_down(struct mir_dev dev, const char *mirror_uuid, uint32_t *cookie,
		     struct cm_errmsg *err)
{
	char uuid[DMDEV_UUID_BYTES];
	struct dmdev_info info;
	int r = dmdev_info_by_dev(dev, &info, uuid, err);

	if (r || !info.exists || strncmp(uuid, mirror_uuid, VG_PREFIX_BYTES))
		return r;
	return dmdev_remove(uuid, PART_RETRY_MS, cookie, err);
}

int act_down(const char *dm_uuid, uint32_t retry_ms, struct cm_errmsg *err)
{
	struct dmdev_info info;
	struct cm_errmsg ignored;
	struct mir_live live;
	uint32_t cookie = 0;
	int first;

	first = act_probe(dm_uuid, &info, &live, err);
	if (first || !info.exists)
		return first;
	first = dmdev_remove(dm_uuid, retry_ms, &cookie, err);
	if (!first) {
		/* The parts' nodes must not be probed by udev any more when they go. */
		dmdev_udev_wait(&cookie);
		for (uint32_t i = 0; i < live.leg_count; i++)
			keep_first(&first, part_down(live.leg[i], dm_uuid, &cookie,
						     first ? &ignored : err));
		if (live.has_log)
			keep_first(&first,
				   part_down(live.log, dm_uuid, &cookie, first ? &ignored : err));
	}
	dmdev_udev_wait(&cookie);
	return first;
}
