/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_probe.c - see leg_probe.h. */
#include "daemons/clvmd/leg_probe.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/leg_io.h"
#include "daemons/clvmd/pv_search.h"
#include "daemons/clvmd/work.h"
#include "lib/activate/activate.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/mirror/extent_map.h"
#include "lib/mirror/mir_legs.h"

#define PVS_MAX 64U

struct probe {
	struct record record;
	uint64_t generation;	/* of the record */
	struct mirror_table table;
	uint32_t nr;
	struct cm_errmsg err;
};

/* The indexes, for mir_sub_at(), of the leg's data and log copy. Returns how many there are. */
static uint32_t subs_of(const struct mir *mir, uint32_t nr, uint32_t index[2])
{
	struct mir_legs legs;
	uint32_t count = 0;

	mir_legs_get(mir, &legs);
	if (legs.set.images & leg_bit(nr))
		index[count++] = nr;
	if (legs.set.logs & leg_bit(nr))
		index[count++] = mir->leg_count + legs.copy[nr];
	return count;
}

/* NULL if @text gives the mirror other extents than it runs on: another LV may own those now. */
static struct mir *mirror_parse(struct probe *probe, const char *text)
{
	const struct record *record = &probe->record;
	char lv_uuid[MIR_UUID_BYTES], name[CVW_NAME_BYTES];
	struct mir *mir = NULL;

	record_lv_uuid(record->dm_uuid, lv_uuid);
	if (mir_name_from_text(text, record->vg, lv_uuid, name, sizeof(name)) ||
	    mir_from_text(text, record->vg, name, &mir, &probe->err))
		return NULL;
	if (extent_map_hash(mir) == record->extents)
		return mir;
	mir_free(mir);
	return NULL;
}

/* Do the leg's sub-LVs lie where the newest metadata on @pvs says? */
static bool is_in_place(struct probe *probe, const struct vgtext_pvs *pvs)
{
	char vg_uuid[MIR_UUID_BYTES], *text = NULL;
	uint32_t index[2], count;
	bool is_same = true;
	struct mir_dev dev;
	uint64_t seqno = 0;
	struct mir *mir;

	record_vg_uuid(probe->record.dm_uuid, vg_uuid);
	if (vgtext_read(pvs, probe->record.vg, vg_uuid, &text, &seqno, &probe->err))
		return false;
	mir = mirror_parse(probe, text);
	free(text);
	if (!mir)
		return false;
	count = subs_of(mir, probe->nr, index);
	for (uint32_t i = 0; is_same && i < count; i++)
		is_same = work_table_find(&probe->table.live, mir_sub_at(mir, index[i]), &dev) &&
			  extent_map_is_readable(dev) &&
			  extent_map_compare(dev, mir_sub_at(mir, index[i]), true) ==
				  EXTENT_MAP_SAME;
	mir_free(mir);
	return is_same;
}

/* ---- the PVs are back on the same devices, which takes no LVM command ---- */

struct pv_list {
	struct vgtext_pvs pvs;
	struct vgtext_pv pv[PVS_MAX];
	char uuid[PVS_MAX][MIR_UUID_BYTES], path[PVS_MAX][40];
};

static void pv_add(void *ctx, const char *path, const char *uuid)
{
	struct pv_list *list = ctx;
	uint32_t at = list->pvs.count;

	if (!uuid || at == PVS_MAX || vgtext_pvs_path(&list->pvs, uuid))
		return;
	(void)snprintf(list->uuid[at], sizeof(list->uuid[at]), "%s", uuid);
	(void)snprintf(list->path[at], sizeof(list->path[at]), "%s", path);
	list->pv[at] = (struct vgtext_pv){ .uuid = list->uuid[at], .path = list->path[at] };
	list->pvs.count++;
}

/* The metadata comes from the current legs: other PVs may hang, or have an old copy. */
static bool is_back_unchanged(struct probe *probe)
{
	const struct mir_live *live = &probe->table.live;
	struct pv_list list = { .pvs.pv = list.pv };
	struct legs_report report;

	if (leg_io_unreadable(live, leg_bit(probe->nr)) ||
	    legs_ctl_status(CMIRRORD_SOCKET, live->log_uuid, &report, &probe->err))
		return false;
	for_each_leg(nr, report.status.states.current & live->legs.set.images)
		extent_map_each_pv(live->leg[nr], pv_add, &list);
	return is_in_place(probe, &list.pvs);
}

/* ---- LVM finds them elsewhere ---- */

static int subs_reload(struct probe *probe, const struct mir *mir)
{
	uint32_t index[2], count = subs_of(mir, probe->nr, index);
	struct act act;
	int fd, r;

	for (uint32_t i = 0; i < count; i++)
		if (!act_sub_is_visible(mir_sub_at(mir, index[i])))
			return -ENODEV;
	fd = record_lock(mir->dm_uuid, 0);
	if (fd < 0)
		return fd;
	act_init(&act, mir);
	r = record_generation(mir->dm_uuid) == probe->generation ? 0 : -EAGAIN;
	for (uint32_t i = 0; !r && i < count; i++)
		r = act_sub_reshape(&act, index[i], &probe->err);
	(void)close(fd);
	act_settle(&act);
	return r;
}

static bool is_back_elsewhere(struct probe *probe)
{
	char *text = pv_search(&probe->record);
	struct mir *mir = text ? mirror_parse(probe, text) : NULL;
	struct vgtext_pvs *pvs = NULL;
	bool is_back;

	extent_map_forget_labels();
	is_back = mir && !subs_reload(probe, mir) &&
		  !leg_io_unreadable(&probe->table.live, leg_bit(probe->nr)) &&
		  !vgtext_pvs_from_text(text, probe->record.vg, &pvs, &probe->err) &&
		  is_in_place(probe, pvs);
	vgtext_pvs_free(pvs);
	mir_free(mir);
	free(text);
	return is_back;
}

/* A probe that was killed can leave a sub-LV suspended, and a read would then wait forever. */
static bool has_suspended_sub(struct probe *probe)
{
	const struct mir_live *live = &probe->table.live;
	char uuid[DMDEV_UUID_BYTES];
	struct dmdev_info info;

	for (uint32_t i = 0; i < mir_live_sub_count(live); i++)
		if (!dmdev_info_by_dev(mir_live_sub_at(live, i), &info, uuid, &probe->err) &&
		    info.is_suspended)
			return true;
	return false;
}

int leg_probe(const char *dm_uuid, uint32_t nr)
{
	struct probe probe = { .generation = record_generation(dm_uuid), .nr = nr };
	const struct leg_set *set = &probe.table.live.legs.set;

	if (record_read(dm_uuid, &probe.record) || probe.record.phase != RECORD_ACTIVE ||
	    mirror_table_read(dm_uuid, &probe.table, &probe.err) || nr >= set->count)
		return -EAGAIN;
	if ((has_suspended_sub(&probe) || !is_back_unchanged(&probe)) && !is_back_elsewhere(&probe))
		return -ENODEV;
	if (record_generation(dm_uuid) != probe.generation)
		return -EAGAIN;
	return set->logs & leg_bit(nr) ? leg_io_write_scratch(&probe.table, nr) : 0;
}
