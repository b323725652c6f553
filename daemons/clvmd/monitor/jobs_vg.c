/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_vg.c - the jobs that read a VG's metadata. They take no VG lock, because a PV may hang. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "base/hash.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/kinds/snapshot_trim.h"
#include "daemons/clvmd/metadata/metadata_fork.h"
#include "daemons/clvmd/metadata/suspect_snapshots.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/pin.h"
#include "lib/activate/first_scan.h"
#include "lib/activate/pv_sectors.h"
#include "lib/activate/target.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/pv_links.h"
#include "lib/metadata/discards.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/move.h"
#include "lib/metadata/mir_sub.h"
#include "lib/metadata/store_layer.h"
#include "lib/mirror/extent_map.h"
#include "lib/mirror/leg_placement.h"
#include "lib/mirror/redundancy.h"
#include "lib/mirror/rollback.h"
#include "lib/mirror/short_lun.h"
#include "lib/mirror/store_read.h"
#include "lib/mirror/sub_read.h"
#include "lib/mirror/vg_policy.h"

#define NOT_IN_VG "the LV is no longer in this VG"
#define FEW_LVS		64U
#define ROUND_MS	300000U	/* between two checks of all unchanged tables of a larger VG */

/* ---- the search, by LVM ---- */

/* LVM also finds no VG when its devices have failed, which is reported elsewhere. */
static void gone_verify(const struct job_run *run)
{
	const struct model_lv *lv;
	struct mir_live live;

	dm_list_iterate_items(lv, &run->model->lvs)
		if (lv->vg == run->vg && lv_is_active(lv) &&
		    mirror_is_running(lv->dm_uuid, &live) && !leg_io_read(live.leg[0]))
			(void)mirror_verify(lv, NULL, NOT_IN_VG);
}

static void pvs_tell(const struct metadata_view *view)
{
	for (uint32_t i = 0; i < view->pv_count; i++) {
		const struct metadata_copy *copy = &view->copies.copy[i];
		struct stat st;
		dev_t dev = *copy->path != '/' || stat(copy->path, &st) ? 0 : st.st_rdev;

		job_tell(copy->uuid, (struct fact){ .type = FACT_PV, .dev = dev });
	}
	job_tell(view->vg_uuid, (struct fact){ .type = FACT_VG, .pvs_hash = view->pvs_hash });
}

static void duplicates_report(const struct model_vg *vg, const char *refused)
{
	char key[sizeof(vg->name) + 3];

	(void)snprintf(key, sizeof(key), "vg-%s", vg->name);
	if (!*refused || !vg->lockspace)
		(void)alarm_clear(ALARM_DUPLICATE_PV, key);
	else if (alarm_raise(ALARM_DUPLICATE_PV, key, vg->name, NULL, refused, VG_DEVICES_REMEDY))
		work_say("log %s: %s", vg->name, refused);
}

int job_search(struct job_run *run)
{
	static struct metadata_view view;
	struct vg_devices devices = { .is_search = true };
	char path[sizeof(RECORD_DIR) + CVW_NAME_BYTES + 8];
	struct cm_errmsg ignored;
	int r, fd;

	/* Until the process ends. The search of an earlier monitor may still hang. */
	(void)snprintf(path, sizeof(path), RECORD_DIR "/%s.pvs", run->vg->name);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd >= 0 && flock(fd, LOCK_EX | LOCK_NB))
		return -EAGAIN;
	r = metadata_view_scan_with(&view, run->vg->name, &devices, &ignored);
	if (!r || r == -ENOENT || r == -ENOTUNIQ)
		duplicates_report(run->vg, devices.refused);
	if (r == -ENOENT && !run->vg->newest_stamp)
		gone_verify(run);
	if (r)
		return r == -ENOENT ? 0 : r;
	pvs_tell(&view);
	/* Only LVM knows its filters, so it confirms the start and the end of this alarm. */
	if (view.fork && run->vg->lockspace)
		(void)metadata_fork_check(&view, &ignored);
	else if (view.newest)
		metadata_fork_clear(view.vg);
	if (devices.is_unasked && run->vg->lockspace)
		return -EAGAIN;
	r = legs_relocate(run, view.lvm_text);
	return origins_relocate(run) ?: r;
}

/* ---- the metadata, straight from the PVs ---- */

int copies_add_all(struct metadata_copies *copies, const struct model_vg *vg)
{
	const struct model_pv *pv;
	char path[PV_PATH_BYTES];

	dm_list_iterate_items(pv, &vg->pvs) {
		pv_path(pv, path);
		if (*pv->uuid && !pv->sum.is_hung && metadata_copies_add(copies, pv->uuid, path))
			return -ENOMEM;
	}
	return 0;
}

int mirror_find(const struct model_lv *lv, const struct dm_config_tree *tree, struct mir **mir,
		struct cm_errmsg *err)
{
	char lv_uuid[MIR_UUID_BYTES];
	const char *name;

	record_lv_uuid(lv->dm_uuid, lv_uuid);
	name = mir_name_in_tree(tree, lv->vg->name, lv_uuid);
	cm_err_set(err, NOT_IN_VG);
	return name ? mir_any_from_tree(tree, lv->vg->name, name, mir, err) : -ENOENT;
}

/* Of all that mirror_verify() looks at. Searches make it look again, as a backstop. */
static uint64_t inputs_hash(const struct model_lv *lv, const struct mir *mir)
{
	uint64_t round = lv->vg->search.ended_ms / (lv->vg->sum.lv_count > FEW_LVS ? ROUND_MS : 1);
	const uint64_t numbers[] = { lv->serial, round, extent_map_hash(mir),
				     mir_legs_hash(mir), mir->len_sect, mir->region_size_sect,
				     mir->is_read_only };
	const char *const texts[] = { mir->lv_name, mir->lock_type, mir->log_uuid };
	uint64_t hash = cm_hash64(0, numbers, sizeof(numbers));

	for (size_t i = 0; i < CM_ARRAY_COUNT(texts); i++)
		hash = cm_hash64(hash, texts[i], strlen(texts[i]));
	for (uint32_t i = 0; i < lv->area_count; i++)
		hash = cm_hash64(hash + lv->area[i].pv->found.is_unreadable,
				 lv->area[i].pv->found.label, MODEL_UUID_BYTES);
	return hash;
}

struct listing_pass {
	const char *text;
	const struct job_run *run;
	const struct dm_config_tree *tree;
	const struct metadata_copies *copies;
	struct mir_src src;
	struct dm_hash_table *verified;		/* by dm UUID */
	struct dm_hash_table *targets;		/* of target_index_read() */
	struct dm_hash_table *offline, *live;	/* the PVs with such a leg, by UUID */
	json_t *inventory, *previous;
	bool is_complete;
};

static void rollback_notice(const struct mir *mir)
{
	struct rollback rollback;

	if (mir->log_count < 2 || leg_subs_missing(mir))
		return;
	rollback_read(mir, &rollback);
	if (rollback.legs || rollback.snapshot_count)
		marks_notice_rollback(mir->vg_name);
}

/* A tag changes without any operation on the mirror. */
static void copying_update(struct listing_pass *pass, const struct model_lv *lv,
			   const struct mir *mir)
{
	bool copies = vg_policy_copies_buffers(mir->tag);
	struct mir_dev dev = { major(lv->data_dev), minor(lv->data_dev) };
	struct target_status status;

	pass->targets = pass->targets ?: target_index_read();
	target_status_find(pass->targets, dev, &status);
	pass->is_complete &= !target_set_copying(lv->dm_uuid, &status, copies, pass->src.err);
}

static void leg_pvs_note(struct listing_pass *pass, const struct mir *mir, struct marked_legs legs)
{
	struct model_pv *pv;

	for_each_leg(nr, mir_real_legs(mir) & (legs.offline | ~legs.dropped))
		dm_list_iterate_items(pv, &pass->run->vg->pvs)
			if (mir_sub_uses_pv(&mir->leg[nr], pv->uuid))
				(void)dm_hash_insert(legs.offline & leg_bit(nr) ? pass->offline :
						     pass->live, pv->uuid, pv);
}

static void offline_pvs_tell(const struct listing_pass *pass)
{
	struct fact fact = { .type = FACT_OFFLINE_PV };
	const struct model_pv *pv;

	dm_list_iterate_items(pv, &pass->run->vg->pvs) {
		fact.is_offline = dm_hash_lookup(pass->offline, pv->uuid) &&
				  !dm_hash_lookup(pass->live, pv->uuid);
		if (fact.is_offline != pv->is_offline)
			job_tell(pv->uuid, fact);
	}
}

/* dmeventd repairs what plain LVM runs here. Unlike a command, it passes no step of ours. */
static uint32_t legs_untagged(const struct listing_pass *pass, const struct model_lv *lv,
			      const struct redundancy *now)
{
	uint32_t had = lv ? lv->listing.legs_untagged : 0;

	if (lv && lv_is_foreign(lv) && lv->listing.legs > had &&
	    metadata_has_missing_pv(pass->text))
		had = lv->listing.legs;
	return had > now->legs && had > now->legs_wanted ? had : 0;
}

static void listing_fill(struct listing_pass *pass, const struct mir *mir,
			 struct lv_listing *listing)
{
	struct model_lv *lv = model_lv_find(pass->run->model, mir->dm_uuid);
	struct redundancy redundancy = redundancy_of(mir);
	struct marked_legs marked;

	listing->is_understood = true;
	listing->snapshot_count = mir->snapshot_count;
	listing->extents = extent_map_hash(mir);
	listing->legs = redundancy.legs;
	listing->legs_wanted = redundancy.legs_wanted;
	listing->legs_untagged = legs_untagged(pass, lv, &redundancy);
	listing->fences = vg_policy_of(mir_vg_tags(mir)).fence_after_s != 0;
	listing->placement = leg_placement_of(mir);
	listing->stale = staleness_read(lv, mir, pass->copies, &marked);
	leg_pvs_note(pass, mir, marked);
	inventory_add(pass->inventory, mir, marked);
	if (!listing->stale)
		inventory_add_log(pass->inventory, pass->previous, mir, lv, pass->copies, listing);
	if (mir->is_store)
		(void)snprintf(listing->origin, sizeof(listing->origin), "%s", mir->top_dm_uuid);
	listing->has_failed_move = mir->move && mir->move->has_failed;
	listing->has_merge = mir->merging && !mir->merging->is_marked_invalid;
	if (pass->run->vg->lockspace && !(lv && lv_is_active(lv))) {
		mir_locate(mir, pass->copies);
		inventory_add_stores(pass->inventory, pass->previous, mir, lv);
		/* dm-snapshot, which merges, would give up a snapshot whose store is away. */
		for (uint32_t i = 0; listing->has_merge && i < mir->snapshot_count; i++)
			listing->has_merge = mir->snapshot[i].is_marked_invalid ||
					     store_source(&mir->snapshot[i]);
		marks_notice_inactive(mir);
		if (!listing->stale && !listing->is_synced)
			rollback_notice(mir);
	}
	if (!lv || lv->vg != pass->run->vg || !lv_is_active(lv))
		return;
	if (lv->uses_module)
		copying_update(pass, lv, mir);
	(void)dm_hash_insert(pass->verified, lv->dm_uuid, lv);
	listing->verified = inputs_hash(lv, mir);
	if (listing->verified != lv->listing.verified && !mirror_verify(lv, mir, NULL))
		listing->verified = pass->is_complete = false;
}

/* A running mirror would not notice that a LUN has shrunk until it used the lost end. */
static void short_legs_notice(struct listing_pass *pass, const struct mir *mir,
			      struct lv_listing *listing)
{
	const struct model_lv *lv = model_lv_find(pass->run->model, mir->dm_uuid);
	struct mir_live live;
	uint32_t legs;

	mir_locate(mir, pass->copies);
	inventory_add_short(pass->inventory, mir);
	listing->short_legs = short_lun_legs(mir);
	if (!lv || !lv_is_active(lv) || lv->record.extents != listing->extents)
		return;
	legs = listing->short_legs & lv->legs.states.live;
	if (legs && (lv->legs.states.current & mir_real_legs(mir) & ~legs) &&
	    mirror_is_running(lv->dm_uuid, &live) &&
	    record_generation(lv->dm_uuid) == lv->generation)
		legs_report_failed(&live, legs);
}

/* A VG may have thousands of plain LVs, which need no closer look. */
static bool is_of_interest(const struct model_lv *lv, const struct lv_node *node)
{
	return node->type == &lv_type_mirror || lv_child(node, LV_ROLE_SNAPSHOT) ||
	       lv_tag_suffix(node, REDUNDANCY_TAG) ||
	       (lv && (lv_is_active(lv) || lv->listing.legs > 1 || lv->listing.legs_untagged));
}

static void lv_tell(struct listing_pass *pass, const struct lv_node *node)
{
	struct fact fact = { .type = FACT_LV, .listing = { .name = "" } };
	const char *dm_name, *dm_uuid;
	char uuid[MIR_UUID_BYTES];
	struct mir *mir = NULL;

	if (!node->has_visible_flag || mir_src_uuid(&pass->src, node->section, uuid) ||
	    mir_src_dm_names(&pass->src, node->name, uuid, &dm_name, &dm_uuid) ||
	    !cvw_dm_uuid_is_valid(dm_uuid))
		return;
	(void)snprintf(fact.listing.name, sizeof(fact.listing.name), "%s", node->name);
	if (is_of_interest(model_lv_find(pass->run->model, dm_uuid), node) &&
	    !mir_any_from_tree(pass->tree, pass->src.vg_name, node->name, &mir, pass->src.err)) {
		listing_fill(pass, mir, &fact.listing);
		short_legs_notice(pass, mir, &fact.listing);
	}
	mir_free(mir);
	job_tell(dm_uuid, fact);
}

/* The active LVs that the metadata lacks, hides, or has with another type or VG UUID. */
static void strangers_verify(struct listing_pass *pass)
{
	const struct model_lv *lv;

	dm_list_iterate_items(lv, &pass->run->model->lvs) {
		struct mir *mir = NULL;

		if (lv->vg != pass->run->vg || !lv_is_active(lv) ||
		    dm_hash_lookup(pass->verified, lv->dm_uuid))
			continue;
		pass->is_complete &= mirror_find(lv, pass->tree, &mir, pass->src.err) != -ENOMEM &&
				     mirror_verify(lv, mir, pass->src.err->text);
		mir_free(mir);
	}
}

static void policy_tell(struct mir_src *src, const struct metadata_view *view)
{
	const char **tags = src->vg ? mir_src_tags(src, &src->vg, 1) : NULL;
	struct vg_policy policy;

	if (!tags)
		return;
	policy = vg_policy_of(tags);
	first_scan_remember(view->vg_uuid, view->vg, policy.io_deadline_s, view->newest->text);
	job_tell("", (struct fact){ .type = FACT_POLICY,
				    .policy = { policy.io_deadline_s, policy.may_have_holds } });
}

/* The process ends after this, and frees what it has allocated. */
static int lvs_list(const struct job_run *run, const struct metadata_view *view)
{
	struct cm_errmsg err;
	struct listing_pass pass = {
		.run = run, .tree = metadata_parse(view->newest->text), .is_complete = true,
		.text = view->newest->text,
		.copies = &view->copies, .verified = dm_hash_create(CMQ_LOGS_MAX),
		.offline = dm_hash_create(16), .live = dm_hash_create(16),
		.src = { .vg_name = run->vg->name, .err = &err,
			 .mem = dm_pool_create("lvs", 4096) },
		.inventory = json_object(), .previous = inventory_load(run->vg->name),
	};
	bool has_lvs;

	pass.src.graph = pass.tree ? vg_graph_of(pass.tree, run->vg->name) : NULL;
	if (!pass.src.graph || !pass.verified || !pass.offline || !pass.live || !pass.src.mem)
		return -ENOMEM;
	has_lvs = !mir_src_open(&pass.src, pass.tree) && pass.src.lvs;
	policy_tell(&pass.src, view);	/* first: the rule for a listed LV's guards relies on it */
	if (has_lvs)
		for_each_lv(lv, pass.src.graph)
			lv_tell(&pass, lv);
	if (run->vg->lockspace)
		pass.is_complete &= suspect_alarms_update(&pass.src);
	offline_pvs_tell(&pass);
	strangers_verify(&pass);
	job_tell("", (struct fact){ .type = FACT_LVS_END });
	inventory_complete(pass.inventory, &pass.src, pass.tree);
	inventory_add_devices(pass.inventory, pass.previous, pass.copies);
	inventory_add_room(pass.inventory, pass.copies, view->newest->text);
	if (run->vg->lockspace && inventory_has_shrunk(pass.inventory, pass.previous))
		marks_notice_rollback(run->vg->name);
	doc_set_number(pass.inventory, "stamp", view->newest->stamp);
	doc_set_number(pass.inventory, "stops", run->model->stops);
	pass.is_complete &= !inventory_save(pass.inventory, run->vg->name);
	return pass.is_complete ? 0 : -EAGAIN;
}

static bool has_leftovers(const char *text)
{
	return metadata_has_tag_prefix(text, DISCARD_TAG) ||
	       metadata_has_tag_prefix(text, MIR_TAG_CREATING) ||
	       metadata_has_tag_prefix(text, TRIM_TAG_REMOVING) ||
	       metadata_has_tag_prefix(text, POLICY_TAG_DUE) || store_layers_have_orphan(text);
}

int job_metadata(struct job_run *run)
{
	static struct metadata_view view;
	const struct model_vg *vg = run->vg;
	struct fact fact = { .type = FACT_COPIES };
	const struct model_pv *pv;
	char path[PV_PATH_BYTES];
	struct alarm alarm;

	metadata_view_init(&view, vg->name, vg->uuid, vg->pvs_hash);
	dm_list_iterate_items(pv, &vg->pvs) {
		pv_path(pv, path);
		if (*pv->uuid)
			pv_link_set(pv_number(pv->uuid), path);
	}
	if (copies_add_all(&view.copies, vg))
		return -ENOMEM;
	(void)metadata_view_refresh(&view);
	for (uint32_t i = 0; i < view.copies.count; i++)
		if (!view.copies.copy[i].is_missing)
			pv_sectors_remember(view.copies.copy[i].uuid, view.copies.copy[i].path);
	fact.copies.newest_stamp = view.newest ? view.newest->stamp : 0;
	fact.copies.are_in_doubt = !view.newest || view.has_other_pvs || view.fork ||
				   alarm_find_in_vg(ALARM_DUPLICATE_PV, vg->name, &alarm) ||
				   alarm_find_in_vg(ALARM_METADATA_FORKED, vg->name, &alarm);
	fact.copies.have_leftovers = view.newest && has_leftovers(view.newest->text);
	job_tell("", fact);
	if (!view.newest)
		return 0;
	marks_notice_commit(vg->name, vg->uuid, view.newest->text);
	if (vg->lockspace && (metadata_view_rolled_back(&view, true) || view.has_former_name))
		marks_notice_rollback(vg->name);
	if (vg->lockspace && (metadata_view_has_torn_commit(&view) || view.has_damaged))
		marks_notice_bad_copy(vg->name);
	return lvs_list(run, &view);
}

int job_witness(struct job_run *run)
{
	return metadata_witness_store(run->vg->uuid);
}

/* ---- alarms whose LV, VG or cause has left this node ---- */

static bool has_unreadable_sector(const char *dm_uuid)
{
	struct target_status status;

	target_status_by_uuid(dm_uuid, &status);
	return status.unreadable_legs;
}

static bool lacks_deadline(const struct model *model, const struct alarm *alarm)
{
	const struct model_lv *lv = model_lv_find(model, alarm->dm_uuid);

	return lv && lv_may_have_devices(lv) && (lv->vg->deadline_s || !lv->vg->is_policy_known);
}

static void alarm_expire(void *ctx, const struct alarm *alarm)
{
	const struct job_run *run = ctx;
	char vg[sizeof(alarm->lv)];
	struct mir_live live;

	(void)snprintf(vg, sizeof(vg), "%.*s", (int)strcspn(alarm->lv, "/"), alarm->lv);
	if ((!strcmp(alarm->kind, ALARM_METADATA_FORKED) && !vg_lockspace_instance(vg)) ||
	    (!strcmp(alarm->kind, ALARM_DUPLICATE_PV) && !vg_lockspace_instance(vg)) ||
	    (!strcmp(alarm->kind, ALARM_SNAPSHOT_SUSPECT) && !vg_lockspace_instance(vg)) ||
	    (!strcmp(alarm->kind, ALARM_UNREADABLE) && !has_unreadable_sector(alarm->dm_uuid)) ||
	    (!strcmp(alarm->kind, ALARM_NO_DEADLINE) && !lacks_deadline(run->model, alarm)) ||
	    (!strcmp(alarm->kind, ALARM_TABLE_MISMATCH) &&
	     !mirror_is_running(alarm->dm_uuid, &live) &&
	     !mirror_is_replaced(model_lv_find(run->model, alarm->dm_uuid))))
		(void)alarm_clear(alarm->kind, alarm->dm_uuid);
}

int job_expire(struct job_run *run)
{
	alarm_each(NULL, alarm_expire, run);
	return 0;
}
