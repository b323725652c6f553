/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_healing.c - the jobs for mirrors that are not in sync, and not active on this node. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/file.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/worker/heal_pause.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/scrub_store.h"
#include "lib/daemon/temporary.h"
#include "lib/device/dmdev.h"
#include "lib/metadata/metadata_copies.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/short_lun.h"
#include "lib/mirror/sub_read.h"
#include "lib/mirror/stale_mark.h"

#define STATUS_S	10
#define REQUEST_S	60
#define SECOND_LOOK_MS	3000

enum staleness staleness_read(const struct model_lv *lv, const struct mir *mir,
			      const struct metadata_copies *copies, struct marked_legs *legs)
{
	uint32_t marked = stale_legs_marked(mir), missing;
	struct leg_view view;

	*legs = (struct marked_legs){ 0 };
	mir_legs_get(mir, &view.legs);
	if (!marked)
		return STALE_NONE;
	if (lv && lv_is_active(lv)) {
		legs->dropped = marked & ~lv->legs.states.live;
		legs->offline = marked & lv->legs.states.offline;
		if (lv->is_temporary)
			return STALE_HEALABLE;
		return legs->offline == marked ? STALE_OFFLINE : STALE_ABSENT;
	}
	mir_locate(mir, copies);
	missing = mir_legs_missing(mir, &view.legs) | short_lun_legs(mir);
	leg_view_read(mir, &view);
	legs->dropped = marked & leg_view_down(&view);
	/* An activation would fail a current leg that is missing. */
	if (missing & ~marked)
		return STALE_ABSENT;
	legs->offline = view.is_diverged ? 0 : marked & view.states.offline;
	if (missing == marked && legs->offline != marked)
		return STALE_ABSENT;
	return !view.is_diverged && (marked & ~missing & ~view.states.offline) ? STALE_HEALABLE :
										 STALE_OFFLINE;
}

/* ---- the temporary activation ---- */

struct lookup {
	const char *dm_uuid;
	const struct model *model;	/* NULL, or tell it of the other mirrors that wait */
	bool is_found;
};

static void status_line(void *ctx, const char *key, const char *value)
{
	struct lookup *lookup = ctx;
	const struct model_lv *lv;

	if (strcmp(key, "mirror") != 0)
		return;
	lookup->is_found |= !strcmp(value, lookup->dm_uuid);
	lv = lookup->model ? model_lv_find(lookup->model, value) : NULL;
	if (lv && lv->healing.ready_ms)
		job_tell(value, (struct fact){ .type = FACT_SHARED });
}

static bool may_be_shared(const char *dm_uuid, const struct model *model)
{
	struct lookup lookup = { dm_uuid, model, false };
	struct cm_errmsg ignored;

	return ctl_client_call(CLVMD_SOCKET, "status", STATUS_S, status_line, &lookup, &ignored) ||
	       lookup.is_found;
}

static void reply_line(void *objects, const char *key, const char *value)
{
	*(bool *)objects |= (!strcmp(key, "code") && strcmp(value, "0") != 0) ||
			    (!strcmp(key, "text") && *value);
}

/* A node may run it exclusively, or fail to answer. */
static bool some_node_objects(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	bool objects = false;

	return cluster_request(REQUEST_S, reply_line, &objects, &ignored, "leg-change %s online",
			       dm_uuid) || objects;
}

/* The LV whose activation heals @lv. */
static const struct model_lv *top_of(const struct model *model, const struct model_lv *lv)
{
	return (*lv->listing.origin ? model_lv_find(model, lv->listing.origin) : NULL) ?: lv;
}

static bool has_legs_to_heal(const struct model_lv *lv, const struct mir *mir,
			     const struct metadata_copies *copies)
{
	struct lv_listing listing = { .is_unsynced = false };
	json_auto_t *inventory = json_object();
	struct marked_legs marked;

	if (stale_legs_marked(mir))
		return staleness_read(NULL, mir, copies, &marked) == STALE_HEALABLE;
	inventory_add_log(inventory, NULL, mir, lv, copies, &listing);
	return listing.is_unsynced;
}

/* Since this node listed it, another may have healed it, or an array may have failed. */
static bool listing_is_outdated(const struct model_lv *lv)
{
	struct metadata_copies copies = { .vg_name = lv->vg->name, .vg_uuid = lv->vg->uuid };
	const struct metadata_copy *newest;
	CONFIG_AUTO *tree = NULL;
	struct cm_errmsg ignored;
	struct mir *mir = NULL;
	bool is_outdated;

	if (!copies_add_all(&copies, lv->vg))
		(void)metadata_copies_read(&copies);
	newest = metadata_copies_newest(&copies);
	tree = newest ? metadata_parse(newest->text) : NULL;
	is_outdated = tree && !mirror_find(lv, tree, &mir, &ignored) && !mir->merging &&
		      !has_legs_to_heal(lv, mir, &copies);
	mir_free(mir);
	metadata_copies_free(&copies);
	return is_outdated;
}

int job_heal(struct job_run *run)
{
	const struct model_lv *lv = top_of(run->model, run->lv);
	struct dmdev_info info;
	struct cm_errmsg err;
	int r;

	if (dmdev_info(lv->dm_uuid, &info, &err) || info.exists ||	/* by plain LVM */
	    may_be_shared(lv->dm_uuid, run->model) ||
	    some_node_objects(lv->dm_uuid))
		return JOB_DEFERRED;
	/* A command may just have deactivated it on another node, in order to remove it. */
	if (run->job->result == JOB_DEFERRED)
		(void)poll(NULL, 0, SECOND_LOOK_MS);
	if (listing_is_outdated(run->lv) || !heal_may_begin())
		return JOB_DEFERRED;
	r = temporary_activate_for_healing(lv->vg->name, lv->listing.name, lv->dm_uuid, true, &err);
	if (r == -EALREADY)
		return JOB_DEFERRED;
	if (r)
		cm_err_set(&run->note, "%s/%s: cannot synchronize its legs on this node: %s",
			   lv->vg->name, lv->listing.name, err.text);
	else if (temporary_mark_get(lv->dm_uuid))
		work_say("info %s/%s: activated until %s", lv->vg->name, lv->listing.name,
			 lv->listing.has_merge ? "its merge has ended" : "its legs are in sync");
	return r;
}

int healing_activate(const struct mir *mir, struct cm_errmsg *err)
{
	int r = -EAGAIN;

	cm_err_set(err, "it is inactive, and another node may use it or does not answer");
	if (!may_be_shared(mir->dm_uuid, NULL) && some_node_objects(mir->dm_uuid))
		return -EPERM;
	(void)poll(NULL, 0, SECOND_LOOK_MS);
	cm_err_set(err, "a command is using the mirror");
	if (heal_may_begin() && !may_be_shared(mir->dm_uuid, NULL)) {
		r = temporary_activate_for_healing(mir->vg_name, mir->top_name, mir->top_dm_uuid,
						   false, err);
		if (r == -EAGAIN)	/* plain LVM has its lock */
			r = -EBUSY;
	}
	heal_begun();
	return r;
}

static bool is_scrubbed(const struct model *model, const char *top)
{
	const struct model_lv *lv;

	dm_list_iterate_items(lv, &model->lvs) {
		struct scrub_record scrub;

		if (strcmp(record_top(&lv->record), top) != 0)
			continue;
		scrub = scrub_store_read(lv->dm_uuid);
		if (scrub.state.has_activated && scrub_is_running(&scrub, (uint64_t)time(NULL)))
			return true;
	}
	return false;
}

int job_end_heal(struct job_run *run)
{
	const struct record *record = &run->lv->record;
	struct cm_errmsg err;
	int r;

	if (temporary_is_leased(record->dm_uuid) || is_scrubbed(run->model, record->dm_uuid))
		return JOB_DEFERRED;
	r = temporary_end(record->vg, record->lv, &err);
	if (r)
		cm_err_set(&run->note, "%s/%s: cannot end its temporary activation yet: %s",
			   record->vg, record->lv, err.text);
	return r;
}

/* ---- the alarm ---- */

static void alarm_expire(void *ctx, const struct alarm *alarm)
{
	const struct job_run *run = ctx;
	const struct model_lv *lv = model_lv_find(run->model, alarm->dm_uuid);
	const struct model_vg *vg;

	dm_list_iterate_items(vg, &run->model->vgs)
		if (!vg->metadata.ended_ms && alarm_is_in_vg(alarm, vg->name))
			return;
	if (!lv || !lv_is_left_stale(lv))
		(void)alarm_clear(alarm->kind, alarm->dm_uuid);
}

static int candidates_store(const struct model *model)
{
	const struct model_lv *lv;
	char *names = NULL;
	size_t size;
	FILE *out = open_memstream(&names, &size);
	int r;

	if (!out)
		return -ENOMEM;
	dm_list_iterate_items(lv, &model->lvs)
		if (lv_needs_healing(lv))
			(void)fprintf(out, "%s/%s\n", lv->vg->name,
				      top_of(model, lv)->listing.name);
	r = fclose(out) ? -ENOMEM :
	    file_replace(CM_RUN_DIR, HEALING_LIST, FILE_CACHED, names, size);
	free(names);
	return r;
}

int job_stale_alarms(struct job_run *run)
{
	static const char *const remedy[] = {
		[STALE_ABSENT] = "restore the missing PV, or replace it: cmirrorctl replace VG PV",
		[STALE_OFFLINE] = "the leg is offline or has diverged: cmirrorctl leg online PV",
		[STALE_HEALABLE] = "wait for the rebuild; if none starts, activate the LV",
	};
	const struct model_lv *lv;
	int r = candidates_store(run->model);

	alarm_each(ALARM_INACTIVE_STALE, alarm_expire, run);
	dm_list_iterate_items(lv, &run->model->lvs)
		if (lv_is_left_stale(lv) &&
		    alarm_raise(ALARM_INACTIVE_STALE, lv->dm_uuid, lv->vg->name, lv->listing.name,
				lv->is_temporary ? "has a stale leg, and is active temporarily" :
						   "has a stale leg, and is inactive on this node",
				remedy[lv->listing.stale]) < 0)
			r = -EIO;
	return r;
}
