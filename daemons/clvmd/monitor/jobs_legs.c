/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_legs.c - the jobs that probe a PV, and that fail or return the legs on it. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/block_path.h"
#include "base/sysfs.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/pin.h"
#include "lib/activate/activate.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/device/liveness.h"
#include "lib/device/pv_binding.h"
#include "lib/device/pvdev.h"
#include "lib/device/queue_limits.h"
#include "lib/lvm/hung_devices.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/mirror/extent_map.h"
#include "lib/mirror/mir_legs.h"
#include "lib/mirror/short_lun.h"

void pv_path(const struct model_pv *pv, char path[PV_PATH_BYTES])
{
	block_path(pv->dev, path);
}

/* 0 = unknown. The process serves many probes, and reads each text once. */
static uint64_t seqno_read(const char *vg_name, const char *path, const struct pv_probe *now)
{
	struct vgtext_pv pv = { .uuid = now->label, .path = path };
	static uint64_t stamp, seqno;
	struct cm_errmsg ignored;
	char *text;

	if (now->stamp == stamp)
		return seqno;
	if (!now->stamp || vgtext_read(&(struct vgtext_pvs){ .count = 1, .pv = &pv }, vg_name, NULL,
				       &text, &seqno, &ignored))
		return 0;
	free(text);
	stamp = now->stamp;
	return seqno;
}

int job_probe(struct job_run *run)
{
	struct pv_probe found = { .stamp = 0 };
	char path[PV_PATH_BYTES];
	struct pv_head head;
	int r;

	hung_devices_mode_set(HUNG_READ_ALL);
	pv_path(run->pv, path);
	r = pvdev_head(path, &head, found.label);
	if (!r)
		liveness_reply(path, pv_key(found.label), &head);
	found.is_unreadable = r && r != -EBADMSG;
	/* With the label that was just read, only a copy of the PV gives this error. */
	if (!r && vgtext_stamp(&(struct vgtext_pv){ .uuid = found.label, .path = path },
			       &found.stamp) == -ESTALE)
		found = (struct pv_probe){ .is_unreadable = true };
	found.seqno = seqno_read(run->pv->vg->name, path, &found);
	found.size_sect = short_lun_size_sect(path);
	job_tell("", (struct fact){ .type = FACT_PROBE, .probe = found });
	return 0;
}

static void device_strike(void *wanted, dev_t device)
{
	if (*(dev_t *)wanted == device)
		*(dev_t *)wanted = 0;
}

/* Failing the leg would not do: the last current one never fails. A search maps it again. */
static void copy_unmap(const struct model_lv *lv, const struct mir_live *live, dev_t copy)
{
	int fd = record_lock(lv->dm_uuid, 0);
	uint32_t cookie = 0;

	if (fd < 0)
		return;
	for (uint32_t i = 0; i < mir_live_sub_count(live); i++) {
		struct mir_dev sub = mir_live_sub_at(live, i);
		struct dmdev_target error = { .type = "error", .params = "" };
		char uuid[DMDEV_UUID_BYTES];
		struct dmdev_info info;
		struct cm_errmsg err;
		dev_t wanted = copy;

		extent_map_each_device(sub, device_strike, &wanted);
		error.len_sect = cm_sysfs_number("/sys/dev/block/%u:%u/size", sub.major, sub.minor);
		if (!wanted && record_generation(lv->dm_uuid) == lv->generation &&
		    (dmdev_info_by_dev(sub, &info, uuid, &err) ||
		     dmdev_renew(uuid, &error, 1, info.is_read_only, &cookie, &err)))
			work_say("log %s", err.text);
	}
	(void)close(fd);
	dmdev_udev_wait(&cookie);
}

/* An idle mirror would not notice. The label may be a single bad sector, so each leg is read. */
int job_fail_legs(struct job_run *run)
{
	bool is_copy = pv_binding_excludes(*run->pv->label ? run->pv->label : run->pv->uuid,
					   run->pv->dev);
	const struct model_lv *lv;
	struct mir_live live;

	dm_list_iterate_items(lv, &run->model->lvs) {
		uint32_t legs = legs_live_on(lv, run->pv);

		if (!legs || !mirror_is_running(lv->dm_uuid, &live))
			continue;
		if (is_copy)
			copy_unmap(lv, &live, run->pv->dev);
		legs = leg_io_unreadable(&live, legs);
		/* As cmirrord does for legs with a log copy: this node may have lost all paths. */
		if (legs && !is_copy)
			legs |= leg_io_unreadable(&live, lv->legs.states.current & ~legs &
							 ~lv->legs.set.logs);
		if (record_generation(lv->dm_uuid) == lv->generation)
			legs_report_failed(&live, legs);
	}
	return 0;
}

/* ---- a leg in the metadata ---- */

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

/* NULL if @tree gives the mirror other extents than it runs on: another LV may own those now. */
static struct mir *mirror_parse(const struct model_lv *lv, const struct dm_config_tree *tree)
{
	struct cm_errmsg ignored;
	struct mir *mir = NULL;

	if (!tree || mirror_find(lv, tree, &mir, &ignored))
		return NULL;
	if (extent_map_hash(mir) == lv->record.extents)
		return mir;
	mir_free(mir);
	return NULL;
}

/* ---- its PVs answer again ---- */

/* Parsing a large VG takes long, so the last text serves for as long as its stamp is the same. */
struct metadata {
	uint64_t stamp;
	struct dm_config_tree *tree;
};

/* Returns the stamp of the text on @source, which is then in @metadata; or 0. */
static uint64_t metadata_load(struct metadata *metadata, const struct model_lv *lv,
			      const struct model_pv *source)
{
	char path[PV_PATH_BYTES], vg_uuid[MIR_UUID_BYTES], *text;
	struct vgtext_pv pv = { .uuid = source->label, .path = path };
	struct cm_errmsg ignored;
	uint64_t seqno, stamp;

	pv_path(source, path);
	record_vg_uuid(lv->dm_uuid, vg_uuid);
	if (vgtext_stamp(&pv, &stamp))
		return 0;
	if (stamp == metadata->stamp)
		return stamp;
	if (vgtext_read(&(struct vgtext_pvs){ .count = 1, .pv = &pv }, lv->vg->name, vg_uuid, &text,
			&seqno, &ignored))
		return 0;
	if (metadata->tree)
		dm_config_destroy(metadata->tree);
	*metadata = (struct metadata){ stamp, metadata_parse(text) };
	free(text);
	return stamp;
}

/* A PV of a current leg, or one that had the newest copy; if possible both. */
static const struct model_pv *source_choose(const struct model_lv *lv)
{
	const struct model_pv *pv, *best = NULL;
	uint32_t best_score = 0;

	dm_list_iterate_items(pv, &lv->vg->pvs) {
		uint32_t score = (legs_live_on(lv, pv) & lv->legs.states.current ? 2 : 0) +
				 (pv->found.stamp == lv->vg->newest_stamp);

		if (pv->found.stamp && !pv->sum.is_hung && score > best_score) {
			best = pv;
			best_score = score;
		}
	}
	return best;
}

static struct mir *mirror_load_from(struct metadata *metadata, const struct model_lv *lv,
				    const struct model_pv *source)
{
	if (!source || !metadata_load(metadata, lv, source))
		return NULL;
	return mirror_parse(lv, metadata->tree);
}

struct mir *mirror_load(const struct model_lv *lv)
{
	static struct metadata metadata;

	return mirror_load_from(&metadata, lv, source_choose(lv));
}

static bool is_in_place(const struct mir *mir, const struct mir_live *live, uint32_t nr)
{
	uint32_t index[2], count = subs_of(mir, nr, index);
	char uuid[DMDEV_UUID_BYTES];
	struct cm_errmsg ignored;
	struct dmdev_info info;
	struct mir_dev dev;

	/* A relocation that was killed can leave a sub-LV suspended, and a read would hang. */
	for (uint32_t i = 0; i < count; i++)
		if (!work_table_find(live, mir_sub_at(mir, index[i]), &dev) ||
		    dmdev_info_by_dev(dev, &info, uuid, &ignored) || info.is_suspended ||
		    !extent_map_is_readable(dev) || extent_map_has_copy(dev) ||
		    extent_map_compare(dev, mir_sub_at(mir, index[i]), true) != EXTENT_MAP_SAME)
			return false;
	return true;
}

/* Reading the leg may have taken long, and plain LVM may have given its extents away since. */
static bool is_still_ours(struct metadata *metadata, const struct model_lv *lv,
			  const struct model_pv *source)
{
	uint64_t before = metadata->stamp, stamp = metadata_load(metadata, lv, source);
	struct mir *mir = stamp && stamp != before ? mirror_parse(lv, metadata->tree) : NULL;
	bool is_ours = stamp == before || mir;

	mir_free(mir);
	return is_ours;
}

static bool leg_test(void *ctx, const struct model_lv *lv, uint32_t nr)
{
	const struct model_pv *source = source_choose(lv);
	struct metadata *metadata = ctx;
	struct mir *mir = mirror_load_from(metadata, lv, source);
	bool compares = mir && leg_next_to_compare(lv, mir, nr, 0) != UINT64_MAX;
	struct mirror_table table;
	struct cm_errmsg ignored;
	bool works;

	extent_map_forget_labels();
	works = mir && !(lv->listing.short_legs & leg_bit(nr)) &&
		!mirror_table_read(lv->dm_uuid, &table, &ignored) &&
		nr < table.live.legs.set.count && is_in_place(mir, &table.live, nr) &&
		!leg_io_unreadable(&table.live, leg_bit(nr)) &&
		is_still_ours(metadata, lv, source) &&
		record_generation(lv->dm_uuid) == lv->generation &&
		!((table.live.legs.set.logs & leg_bit(nr)) && leg_io_write_scratch(&table, nr));
	mir_free(mir);
	job_tell(lv->dm_uuid, (struct fact){ .type = FACT_LEG,
					     .leg = { lv->legs.states.gen, nr, works, compares } });
	return works;
}

int job_test_legs(struct job_run *run)
{
	static struct metadata metadata;

	legs_test_each(run->model, run->pv, leg_test, &metadata);
	return 0;
}

static bool may_have_holds(const struct model_vg *vg)
{
	return vg->may_have_holds || !vg->is_policy_known;
}

/* Finding a hold takes a while, and may be remembered; finding none may not. */
static uint32_t legs_drained(const struct model_lv *lv, struct dm_hash_table *held)
{
	uint32_t legs = lv->failed.reachable;

	for (const struct model_area *area = lv->area; area < lv->area + lv->area_count; area++) {
		if (!(legs & (area->images | area->logs)) ||
		    (!dm_hash_lookup(held, area->pv->label) && pv_is_drained(area->pv)))
			continue;
		(void)dm_hash_insert(held, area->pv->label, area->pv);
		legs &= ~(area->images | area->logs);
	}
	return legs;
}

static int reachable_report(const struct model_lv *lv, struct dm_hash_table *held)
{
	const char *log = lv->record.log_uuid;
	struct legs_report report;
	struct cm_errmsg ignored;
	uint32_t legs;

	if (legs_ctl_status(CMIRRORD_SOCKET, log, &report, &ignored) ||
	    report.status.states.gen != lv->failed.gen)
		return -EAGAIN;
	legs = may_have_holds(lv->vg) ? legs_drained(lv, held) : lv->failed.reachable;
	if (legs_ctl_reachable(CMIRRORD_SOCKET, log, legs, lv->failed.compares & legs,
			       may_have_holds(lv->vg) ? report.status.drain_epoch : 0, &ignored))
		return -EAGAIN;
	return legs == lv->failed.reachable ? 0 : -EAGAIN;
}

int job_reachable(struct job_run *run)
{
	struct dm_hash_table *held = dm_hash_create(16);
	const struct model_lv *lv;
	int result = 0;

	if (!held)
		return -ENOMEM;
	dm_list_iterate_items(lv, &run->model->lvs)
		if (lv->failed.is_reporting)
			result = reachable_report(lv, held) ?: result;
	dm_hash_destroy(held);
	return result;
}

/* ---- LVM finds them elsewhere ---- */

/* dm-mirror gets a new table when the leg rejoins, but the module would keep its old limits. */
static int image_relocate(const struct model_lv *lv, struct act *act, uint32_t nr,
			  struct cm_errmsg *err)
{
	struct queue_limits mirror, before, after;
	struct dmdev_info leg, data;
	int r = dmdev_info(act->mir->leg[nr].dm_uuid, &leg, err);

	if (!r)
		r = dmdev_info(data_device_of(lv->dm_uuid).uuid, &data, err);
	if (r)
		return r;
	mirror = queue_limits_read(data.dev);
	before = queue_limits_read(leg.dev);
	r = act_sub_reshape(act, nr, err);
	if (r)
		return r;
	if (nr < mir_real_leg_count(act->mir))
		act_leg_pad(act, nr, mirror.sector_bytes,
			    mirror.has_cache && lv->is_origin && !lv->uses_module);
	after = queue_limits_read(act->devs.leg[nr]);
	if (lv->uses_module && after.sector_bytes <= mirror.sector_bytes &&
	    (after.has_discard != before.has_discard ||
	     after.has_write_zeroes != before.has_write_zeroes))
		record_reload_request(lv->dm_uuid);
	return 0;
}

static int leg_relocate(const struct model_lv *lv, const struct mir *mir, uint32_t nr)
{
	uint32_t index[2], count = subs_of(mir, nr, index);
	struct cm_errmsg ignored;
	struct act act;
	int fd, r;

	for (uint32_t i = 0; i < count; i++)
		if (!act_sub_is_visible(mir_sub_at(mir, index[i])))
			return 0;
	fd = record_lock(mir->dm_uuid, 0);
	if (fd < 0)
		return fd;
	act_init(&act, mir);
	r = record_generation(mir->dm_uuid) == lv->generation ? 0 : -EAGAIN;
	for (uint32_t i = 0; !r && i < count; i++)
		r = index[i] < mir->leg_count ? image_relocate(lv, &act, nr, &ignored) :
						act_sub_reshape(&act, index[i], &ignored);
	(void)close(fd);
	if (*act.warning.text)
		work_say("log %s", act.warning.text);
	act_settle(&act);
	return r;
}

int legs_relocate(struct job_run *run, const char *text)
{
	struct dm_config_tree *tree = run->vg->sum.lost_legs ? metadata_parse(text) : NULL;
	const struct model_lv *lv;
	int result = 0;

	if (!tree)
		return 0;
	dm_list_iterate_items(lv, &run->model->lvs) {
		uint32_t legs = lv->vg == run->vg ? legs_lost(lv) : 0;
		struct mir *mir = legs ? mirror_parse(lv, tree) : NULL;

		if (!mir)
			continue;
		for_each_leg(nr, legs)
			if (leg_relocate(lv, mir, nr))
				result = -EAGAIN;
		mir_free(mir);
	}
	dm_config_destroy(tree);
	return result;
}

int job_domains(struct job_run *run)
{
	const struct model_lv *lv;
	struct cm_errmsg ignored;
	int r = 0;

	dm_list_iterate_items(lv, &run->model->lvs)
		if (lv->sends_domains && legs_ctl_domains(CMIRRORD_SOCKET, lv->record.log_uuid,
							  &lv->listing.placement, &ignored))
			r = -EAGAIN;
	return r;
}
