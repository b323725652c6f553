/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mirror_commit.c - the leader's rules for a change of a mirror or a plain LV (lv_kind.h).
 *
 * While the mirror runs nowhere its log is one of the kernel's own `disk` logs. A leg without data
 * is told to that log before it is told to the metadata, so that a loss of power in between costs a
 * copy, no data (hazard L12). A new log, too, is written before the metadata name it: its extents
 * may hold an older one, valid and clean (L17). It gets what the old one has said (L24).
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/kinds/commit_legs.h"
#include "daemons/clvmd/kinds/commit_log.h"
#include "daemons/clvmd/kinds/commit_repair.h"
#include "daemons/clvmd/metadata/work_lvm_checks.h"
#include "daemons/clvmd/metadata/work_redundancy.h"
#include "daemons/clvmd/transaction/commit_steps.h"
#include "daemons/clvmd/transaction/lv_kind.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/transaction/work_limits.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "lib/activate/activate.h"
#include "lib/activate/log_init.h"
#include "lib/activate/scrub_legs.h"
#include "lib/edit/mir_edit.h"
#include "lib/format/snap_store.h"
#include "lib/mirror/leg_source.h"
#include "lib/mirror/mir_legs.h"

#define PROOF_WAIT_S	10u	/* for a cmirrord that is being restarted, or a merge */

static struct {
	struct mir_live live;
	bool is_behind;			/* the tables have parts that the metadata have not */
	bool was_synced;		/* of a core log, which cannot be asked later */
	struct mir *next;		/* by an edited text */
	struct new_copies new_copies;
	struct commit_legs legs;
	uint32_t copies;		/* of the present log that are in use, once suspended */
	bool exports_log;		/* the nodes have not, because of a stale leg */
	bool keeps_log;			/* unexported, for the same reason */
	struct act act;			/* with the log's device, made here; it stays */
	struct lvm_size size;		/* that the trial has said; zero = nothing */
} commit;

/* NULL for "", too: an argument that was not given. */
static const char *given(const char *arg)
{
	return arg && *arg ? arg : NULL;
}

/* ---- legs and logs that an edited text makes part of the mirror, or takes out of it ---- */

/* It may be the only good one: who has asked without `insync` has meant another. */
static bool has_first_leg(const struct mir *mir, const char *const *leg, uint32_t count)
{
	for (uint32_t i = 0; i < count && mir->leg_count; i++)
		if (!strcmp(leg[i], mir->leg[0].lv_name))
			return true;
	return false;
}

static int text_edit(const struct work *w, const char *text, char **edited, struct cm_errmsg *err)
{
	const char *leaving = given(w->change.leave), *adopted = given(w->change.adopt),
			      *leg[MIR_LEGS_MAX];
	char *names = strdup(leaving ? leaving : adopted ? adopted : ""), *at = NULL;
	uint32_t count = 0;
	int r = 0;

	if (!names)
		return -ENOMEM;
	for (char *name = strtok_r(names, "\t", &at); name && count < MIR_LEGS_MAX;
	     name = strtok_r(NULL, "\t", &at))
		leg[count++] = name;
	if (leaving && !w->change.wants_sync && !commit_legs_drops_stale(&commit.legs, w) &&
	    has_first_leg(w->mir, leg, count)) {
		cm_err_set(err, "the legs of %s/%s changed during the command: try again",
			   w->vg, w->lv);
		free(names);
		return -EAGAIN;
	}
	if (w->change.region_sect)
		r = mir_edit_regions(text, w->vg, w->lv, w->change.region_sect, edited, err);
	else if (given(w->change.source))
		r = mir_edit_legs_first(text, w->vg, w->lv,
					leg_source_parse(w->mir, w->change.source),
					edited, err);
	else if (leaving)
		r = mir_edit_leave(text, w->vg, w->lv, leg, count, given(w->change.split), edited,
				   err);
	else if (count || given(w->change.log))
		r = mir_edit_adopt(text, w->vg, w->lv, leg, count, given(w->change.log), edited,
				   err);
	else
		*edited = strdup(text);
	free(names);
	return r ? r : *edited ? commit_log_edit(w, edited, err) : -ENOMEM;
}

/*
 * It must fit. t0: all have suspended the mirror; t1: the metadata are others, and there is no way
 * back; t2: no node can load the new table, and all writers wait for ever.
 */
static int room_check(const struct mir *next, struct cm_errmsg *err)
{
	int r = log_check_room(next, err);

	if (r != CM_E_DISK_SPACE && r != -E2BIG)
		return r;
	work_say("room %" PRIu64 " %" PRIu32, next->len_sect, next->region_size_sect);
	cm_err_wrap(err, "%s/%s needs a larger log", next->vg_name, next->lv_name);
	return r;
}

/* What only stock lvm knows before it is done, it has said in its trial. */
static int size_check(const struct work *w, struct cm_errmsg *err)
{
	struct mir next = *w->mir;

	if (next.is_plain)
		return 0;
	if (!commit.size.before_extents) {
		if (w->change.op != CHANGE_EXTEND && w->change.op != CHANGE_RESIZE)
			return 0;
		cm_err_set(err, "LVM did not report the new size of %s/%s", w->vg, w->lv);
		return -EIO;
	}
	next.len_sect = next.len_sect / commit.size.before_extents * commit.size.after_extents;
	if (next.pool_dm_uuid && next.len_sect < w->mir->len_sect) {
		cm_err_set(err, "cannot reduce %s/%s: a thin pool can only grow", w->vg, w->lv);
		return -EINVAL;
	}
	if (next.is_store && next.len_sect < w->mir->len_sect) {
		cm_err_set(err, "cannot reduce the active snapshot %s/%s", w->vg, w->lv);
		return -EINVAL;
	}
	if (next.is_store &&
	    (snap_geometry_check(next.chunk_sect, next.chunk_sect, next.len_sect, err) ||
	     work_limits_check_store(w, 0, next.chunk_sect, next.len_sect, err)))
		return -EINVAL;
	return room_check(&next, err);
}

static int edit_check(const struct work *w, const char *text, struct cm_errmsg *err)
{
	int r = mir_any_from_text(text, w->vg, w->lv, &commit.next, err);

	if (!r && given(w->older) && mir_has_core_log(commit.next)) {
		cm_err_set(err, OLDER_CORE_LOG, w->older, w->vg, w->lv);
		return -ENOTSUP;
	}
	if (!r && (w->mir->pool_dm_uuid || w->mir->is_template) && commit.next->is_plain) {
		cm_err_set(err, "%s/%s lies below thin volumes, and must keep two legs: add a "
			   "PV, and replace the leg", w->vg, w->lv);
		return -EPERM;
	}
	if (!r)
		r = commit_legs_check(&commit.legs, w, commit.next, err);
	if (!r)
		r = w->change.is_repair ? commit_repair_check_disks(w, commit.next, err) :
				   work_disks_check(w, commit.next, false, err);
	if (!r)
		r = work_limits_check(w, commit.next, err);
	return r || !w->change.region_sect ? r : room_check(commit.next, err);
}

/* The command is then to restore that text. */
static int edit_prepare(struct work *w, struct cm_errmsg *err)
{
	char *text = NULL, *wrapped = NULL, *edited = NULL;
	int r;

	if (!given(w->change.leave) && !given(w->change.adopt) && !given(w->change.log) &&
	    !w->change.region_sect &&
	    !w->change.needs_log_copies && !given(w->change.source))
		return 0;
	r = metadata_read(w->vg, METADATA_NO_LOCK, &text, err);
	if (!r && w->change.wrap_region_sect)
		r = mir_edit_wrap(text, w->vg, w->lv, w->change.wrap_region_sect, &wrapped, err);
	if (!r)
		r = w->change.is_repair ? commit_repair_edit(w, text, &edited, err) :
				   text_edit(w, wrapped ? wrapped : text, &edited, err);
	if (!r)
		r = edit_check(w, edited, err);
	if (!r)
		r = commit_edit_set(w, text, edited, err);
	free(edited);
	free(wrapped);
	free(text);
	return r;
}

/* ---- prepare ---- */

/* A second time does nothing. */
static void edit_drop(bool is_committed)
{
	struct cm_errmsg err;

	if (commit.new_copies.mir.log_count && !is_committed &&
	    act_undo(&commit.new_copies.act, &err))
		work_say("log %s", err.text);
	commit.new_copies.mir.log_count = 0;
	mir_free(commit.next);
	commit.next = NULL;
}

/* Does our cmirrord know of everybody who runs it? While its log opens it knows of nobody. */
static bool is_accounted(const struct cmq_status *s)
{
	return !s->unproven_count &&
	       (!strcasecmp(s->state, "active") || !strcasecmp(s->state, "failed"));
}

/*
 * t0: both daemons of a node are being restarted; t1: it is in no view, takes no part, and its
 * kernel writes by the old table; t2: what it writes to is somebody else's. The log knows of it: as
 * a member, or as one that is gone without proof. (With a log that has failed none comes, and a
 * repair is what helps.)
 */
static int check_members(const struct work *w, struct cmq_status *s, struct cm_errmsg *err)
{
	const char *uuid = commit.live.log_uuid;
	/* A new leg must get every node's writes, and a failed leg holds none up. */
	bool can_wait = w->change.has_new_legs && commit.legs.has_states &&
			!leg_view_lacks_log(&commit.legs.view);
	bool is_urgent = commit.is_behind || (w->change.is_repair && !can_wait);
	int r = cmq_status(uuid, s, err);

	for (uint32_t i = 0; !r && !is_urgent && !is_accounted(s) && i < PROOF_WAIT_S; i++) {
		(void)poll(NULL, 0, 1000);
		r = cmq_status(uuid, s, err);
	}
	if (r)
		return r;
	if (work_check_log_members(w, s, err)) {
		cm_err_wrap(err, "%s/%s is active on a node without clvmd", w->vg, w->lv);
		return -EAGAIN;
	}
	if (is_urgent || is_accounted(s))
		return 0;
	if (!s->unproven_count && !strcasecmp(s->state, "idle")) {
		cm_err_set(err, "%s/%s is suspended on this node: see cmirrorctl status, and undo "
			   "any dmsetup suspend", w->vg, w->lv);
		return -EAGAIN;
	}
	cm_err_set(err, "%s/%s may be active on a node that is awaiting fencing: start cmirrord "
		   "and clvmd there, or have it fenced", w->vg, w->lv);
	return -EAGAIN;
}

/* 0 or as work_table_check() and check_members(). */
static int running_look(struct work *w, struct cm_errmsg *err)
{
	struct cmq_status s;
	int r = work_table_check(w, &commit.live, &commit.is_behind, err);

	if (r || (w->mir->is_plain && !commit.is_behind))
		return r;
	commit_legs_open(&commit.legs, w, &commit.live);
	r = check_members(w, &s, err);
	commit.was_synced = !r && s.region_count && s.in_sync_count == s.region_count &&
			    !s.unproven_count && !commit.is_behind;
	return r;
}

/*
 * t0: a change is committed; t1: a disk dies, and the mirror is parked (work_change.c) with the
 * table of before; t2: this repair. The log of that table may be somebody else's extents by now.
 */
static int parked_look(struct work *w, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	struct cmq_status s;
	struct act act;
	int r;

	if (!w->change.is_repair) {
		cm_err_set(err, "%s/%s lacks a disk here: lvconvert --repair %s/%s first", w->vg,
			   w->lv, w->vg, w->lv);
		return -ENODEV;
	}
	(void)snprintf(commit.live.log_uuid, sizeof(commit.live.log_uuid), "%s", mir->log_uuid);
	r = work_disks_check_lost(w, commit_repair_subs(w) & leg_bit(0), err);
	if (!r)
		r = check_members(w, &s, err);
	if (r)
		return r;
	commit_legs_open(&commit.legs, w, NULL);
	act_init(&act, mir);
	for_each_leg(copy, commit_legs_copies(&commit.legs, mir))
		if (!r)
			r = act_sub_reshape(&act, mir->leg_count + copy, err);
	act_settle(&act);
	return r;
}

static int check_here(struct work *w, struct cm_errmsg *err)
{
	struct record rec;
	int r;

	r = !record_read(w->dm_uuid, &rec) && rec.phase == RECORD_CHANGING ? parked_look(w, err) :
									     running_look(w, err);
	if (r || (w->mir->is_plain && !commit.is_behind))
		return r;
	w->change.wants_sync &= !commit_legs_drops_stale(&commit.legs, w);
	/* Without a record, only the first leg has the regions that are out of sync. */
	w->change.wants_sync |= given(w->change.source) && !commit.legs.view.states.gen;
	r = commit_legs_check(&commit.legs, w, NULL, err);
	if (r || !w->change.wants_sync || commit.was_synced)
		return r;
	cm_err_set(err, "%s/%s is not in sync yet%s: wait until lvs shows 100.00", w->vg, w->lv,
		   w->change.region_sect || given(w->change.source) ? "" :
		   ", and a leg to be removed may be the only good one");
	return -EAGAIN;
}

/* Nobody has asked for this repair, so it must not choose among the legs. */
static int check_unasked(const struct work *w, struct cm_errmsg *err)
{
	if (commit.legs.has_states || !(commit_repair_subs(w) & leg_bit(0)))
		return work_disks_check_lost(w, commit_repair_subs(w), err);
	cm_err_set(err, "%s/%s has lost its first leg, and no record shows that another one is "
		   "current. If it does not come back: lvconvert --repair %s/%s", w->vg, w->lv,
		   w->vg, w->lv);
	return -EUCLEAN;
}

/* Of a stock command: where new extents come to lie only lvm knows, and what lvconvert takes out is
 * no matter. */
static int result_check(const struct work *w, struct cm_errmsg *err)
{
	bool has_new_extents = w->change.has_new_legs ||
			       commit.size.after_extents > commit.size.before_extents;

	if (!has_new_extents && w->change.op == CHANGE_CONVERT)
		return 0;
	return work_disks_check(w, w->mir, has_new_extents, err);
}

static int check(struct work *w, struct cm_errmsg *err)
{
	int r = check_here(w, err);

	if (!r && w->change.is_unasked)
		r = check_unasked(w, err);
	if (!r && w->change.is_repair)
		r = commit_repair_check(w, &commit.legs.view, err);
	return r;
}

int mirror_commit_check_member(struct work *w, struct cm_errmsg *err)
{
	int r;

	memset(&commit, 0, sizeof(commit));
	r = check(w, err);
	w->was_synced = commit.was_synced && !w->mir->has_log;
	if (r || !commit.is_behind)
		return r;
	cm_err_set(err, "plain LVM has changed %s/%s: lvchange --refresh %s/%s first", w->vg, w->lv,
		   w->vg, w->lv);
	return -EAGAIN;
}

/* @err: why the replacements cannot be used. @asked: the change before their edit. */
static int removal_prepare(struct work *w, const struct leg_change *asked, struct cm_errmsg *err)
{
	struct cm_errmsg reason = *err;
	int r;

	edit_drop(false);
	commit.legs.change = *asked;
	commit_deallocate(w);
	r = work_read_any(w, true, err);
	if (!r)
		r = edit_prepare(w, err);
	if (!r)
		work_say("line WARNING: The failed leg or log is removed but not replaced. %s.",
			 reason.text);
	return r;
}

static int prepare(struct work *w, struct cm_errmsg *err)
{
	const struct leg_change asked = commit.legs.change;
	int r = edit_prepare(w, err);

	if (r && commit_repair_drop_replacements(w))
		r = removal_prepare(w, &asked, err);
	if (!r)
		r = commit_test(w, &commit.size, err);
	if (!r)
		r = size_check(w, err);
	if (!r)
		r = work_check_file_system(w, &commit.size, err);
	if (!r && !commit.next)
		r = result_check(w, err);
	if (!r && commit.next && !w->is_test)	/* the trial has shown that the extents are free */
		r = commit_log_prepare(&commit.new_copies, w->mir, commit.next, err);
	return r;
}

/* ---- go ---- */

/* What the mirror was; the struct mir is another one when it has changed. */
struct before {
	uint64_t seqno;
	char log_uuid[RECORD_LOG_UUID_BYTES];	/* "" without a log device */
	uint64_t len_sect;
	uint32_t leg_count;
	char leg[MIR_LEGS_MAX][MIR_UUID_BYTES];
	struct bits oos;
};

static void before_fill(const struct mir *mir, struct before *before)
{
	before->seqno = mir->seqno;
	(void)snprintf(before->log_uuid, sizeof(before->log_uuid), "%s",
		       mir->has_log ? mir->log_uuid : "");
	before->len_sect = mir->len_sect;
	before->leg_count = mir->leg_count;
	for (uint32_t i = 0; i < mir->leg_count; i++)
		memcpy(before->leg[i], mir->leg[i].uuid, MIR_UUID_BYTES);
}

/* A dm-log header invites plain LVM to copy from the first leg, unless a stale mark bars it. */
static bool may_export(const struct mir *mir)
{
	bool is_marked = false;

	for (uint32_t i = 0; i < mir->tag_count; i++)
		is_marked |= !strncmp(mir->tag[i], STALE_TAG_LEG, strlen(STALE_TAG_LEG));
	return is_marked || !commit.legs.has_states ||
	       (commit.legs.view.states.current & leg_bit(0));
}

/* What is out of sync, with everything suspended. A log that cannot be read is what is to be
 * repaired, maybe: it says nothing. */
static int log_before(const struct work *w, struct bits *oos, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	int r;

	/* cmirrord discards its own bitmap when the size changes. */
	commit.exports_log = commit.size.after_extents != commit.size.before_extents &&
			     commit.legs.has_states && !commit.legs.view.states.joining &&
			     may_export(mir) && log_look_unexported(mir, commit.copies, oos);
	/* It does so for a new leg too, so a repair need not export such a log. */
	commit.keeps_log = w->change.is_repair && w->change.has_new_legs &&
			   commit.legs.has_states &&
			   log_look_unexported(mir, commit.copies, oos);
	if (commit.keeps_log)
		bits_fill(oos, true);
	if (commit.exports_log || commit.keeps_log)
		return 0;
	if (commit.copies && !log_look(mir, commit.copies, oos, err))
		return 0;
	r = bits_alloc(oos, mir->is_plain ? 1 : mir_region_count(mir));
	if (!r)
		bits_fill(oos, mir->is_plain || mir->has_log || !commit.was_synced);
	return r;
}

/*
 * Does the log say what will not be so when the metadata are others: that there are data in a new
 * leg, or what is in sync by the count of regions that have another size then?
 */
static bool log_would_lie(const struct work *w)
{
	/* One that is lost is not read any more, and goes with this repair. */
	return (w->change.has_new_legs || w->change.region_sect) && commit.copies &&
	       !commit.keeps_log;
}

/* The last region is no whole one, and gets a new part, which its bit knows nothing of. */
static bool last_region_grows(const struct work *w)
{
	return !w->mir->is_plain && w->mir->has_log &&
	       w->mir->len_sect % w->mir->region_size_sect &&
	       commit.size.after_extents > commit.size.before_extents;
}

static int log_doubt_last(const struct mir *mir, const struct bits *oos, struct cm_errmsg *err)
{
	struct bits more;
	int r = bits_alloc(&more, oos->count);

	if (r)
		return r;
	bits_or(&more, oos);
	bits_set(&more, more.count - 1);
	r = log_tell(mir, commit.copies, &more, LOG_ERASE_NOTHING, err);
	bits_free(&more);
	return r;
}

/* The copies that become part of another log, which would refuse this one's invalidation marker. */
static uint32_t copies_reused(const struct mir *mir, const struct mir *next)
{
	uint32_t copies = 0;

	if (!next || !strcmp(mir->log_uuid, next->log_uuid))
		return 0;
	for (uint32_t i = 0; i < mir->log_count; i++)
		if (mir_sub_is_among(&mir->log_copy[i], next->log_copy, next->log_count))
			copies |= leg_bit(i);
	return copies;
}

/* A new log has no leg records, and would keep only the first leg current during a resync. */
static int new_log_keep_current(const struct work *w, const struct bits *oos, struct cm_errmsg *err)
{
	const struct leg_view *view = &commit.legs.view;
	int r;

	if (!commit.legs.has_states || !view->states.gen || w->change.is_repair || w->has_doubt ||
	    !bits_weight(oos) || (view->legs.set.images & ~view->states.current))
		return 0;
	r = log_set_legs_current(w->mir, copies_reused(w->mir, commit.next), err);
	return r ? r : log_set_legs_current(&commit.new_copies.mir, LOG_COPIES_ALL, err);
}

static int logs_prepare(const struct work *w, const struct bits *oos, struct cm_errmsg *err)
{
	int r;

	if (last_region_grows(w) && !may_export(w->mir)) {
		cm_err_set(err, "the stale leg of %s/%s is not recorded yet: try again", w->vg,
			   w->lv);
		return -EAGAIN;
	}
	if (log_would_lie(w))
		r = log_tell_all(w->mir, commit.copies, false,
				 w->change.op == CHANGE_RESYNC ? LOG_ERASE_RECORDS :
				 LOG_ERASE_NOTHING, err);
	else if (last_region_grows(w))
		r = log_doubt_last(w->mir, oos, err);
	else if (commit.exports_log)
		r = log_tell(w->mir, commit.copies, oos, LOG_ERASE_NOTHING, err);
	else
		r = log_tell(w->mir, copies_reused(w->mir, commit.next), oos, LOG_ERASE_NOTHING,
			     err);
	if (r || w->change.has_new_legs)	/* new copies start with nothing in sync */
		return r;
	r = log_tell(&commit.new_copies.mir, LOG_COPIES_ALL, oos, LOG_ERASE_NOTHING, err);
	return r ? r : new_log_keep_current(w, oos, err);
}

/* The metadata are what they were. */
static void log_restore(const struct work *w, const struct bits *oos)
{
	struct cm_errmsg err;

	if ((log_would_lie(w) || last_region_grows(w)) &&
	    log_tell(w->mir, commit.copies, oos, LOG_ERASE_NOTHING, &err))
		work_say("log %s/%s needs a full resync: %s", w->vg, w->lv, err.text);
}

static bool has_other_legs(const struct mir *mir, const struct before *before)
{
	for (uint32_t i = 0; i < mir->leg_count; i++) {
		uint32_t k = 0;

		while (k < before->leg_count && strcmp(mir->leg[i].uuid, before->leg[k]))
			k++;
		if (k == before->leg_count)
			return true;
	}
	return false;
}

/* Legs and logs that nobody has announced are told late, yet before anybody loads the mirror. */
static int log_after(const struct work *w, struct before *before, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	bool has_news = !w->change.has_new_legs && has_other_legs(mir, before);
	bool is_new = mir->has_log && !commit.next && strcmp(before->log_uuid, mir->log_uuid);
	bool is_recut = mir->has_log && w->change.region_sect;
	int r;

	if (has_news || w->change.has_new_legs)
		bits_fill(&before->oos, true);
	if (!is_new && !is_recut && !(has_news && mir->has_log))
		return 0;
	act_init(&commit.act, mir);
	r = is_new || has_news ? act_log_reshape(&commit.act, err) : 0;
	if (!r)	/* the region size changes only while all is in sync */
		r = log_tell_all(mir, LOG_COPIES_ALL, is_recut,
				 is_new ? LOG_ERASE_ALL : LOG_ERASE_NOTHING, err);
	/* One that is only cut anew says that nothing is in sync; and its disk may be dead. */
	return is_new || has_news ? r : 0;
}

static int change_metadata(struct work *w, struct before *before, struct cm_errmsg *err)
{
	int r = commit_run(w, err);
	struct cm_errmsg why;

	commit_reread(w, before->seqno);
	if (w->mir->seqno == before->seqno && (r || w->change.op != CHANGE_RESYNC)) {
		log_restore(w, &before->oos);
		/* -ECANCELED: nothing was to be done */
		return r || commit.is_behind ? r : -ECANCELED;
	}
	if (r)
		work_say("line %s", err->text);
	if (w->mir->stray_count)
		work_say(WORK_LINE_STRAYS);
	while (!w->mir->is_plain && log_after(w, before, &why))
		commit_retry_wait(w, &why);
	return 0;
}

/* If this change follows stock LVM in removing lost legs: the legs there were. Else 0. */
static uint32_t legs_before_loss(const struct work *w)
{
	return commit.is_behind && commit.live.leg_count > w->mir->leg_count ?
	       commit.live.leg_count : 0;
}

/* The loss is recorded first, so that a crash cannot leave the LV with fewer legs and no record. */
static int change_recording_loss(struct work *w, struct before *before, struct cm_errmsg *err)
{
	uint32_t had = legs_before_loss(w), legs;
	int r;

	/* An edited text would repeat the sequence number of the tag. */
	if (!commit.next && work_redundancy_tag(w->mir, had)) {
		commit_reread(w, before->seqno);
		before->seqno = w->mir->seqno;
	}
	r = change_metadata(w, before, err);
	if (r)
		return r;
	legs = mir_real_leg_count(w->mir);
	if (legs < had)
		(void)work_redundancy_tag(w->mir, had);
	else if (w->change.is_repair)	/* its edit has recorded any loss */
		work_redundancy_untag(w->mir, legs);
	else	/* legs that are removed on purpose are not lost */
		work_redundancy_untag(w->mir, legs > before->leg_count ? legs : before->leg_count);
	return 0;
}

/* A late write to a log on a disk that is there lands in another LV, or undoes logs_prepare(). */
static int check_log_left(const struct work *w, struct cm_errmsg *err)
{
	uint32_t missing = leg_subs_missing(w->mir) >> w->mir->leg_count;
	bool is_rewritten = w->change.has_new_legs || w->change.wants_log_copies;

	if (!w->has_doubt || missing == leg_bit(w->mir->log_count) - 1 ||
	    (missing && !is_rewritten))
		return 0;
	cm_err_set(err, "a node has not left the log of %s/%s: check that all nodes can reach its "
		   "disk, and try again", w->vg, w->lv);
	return -EAGAIN;
}

static int commit_go(struct work *w, bool *is_synced, struct cm_errmsg *err)
{
	struct before before;
	int r;

	commit.was_synced &= !w->has_doubt;
	r = check_log_left(w, err);
	if (!r)
		r = commit_legs_confirm(&commit.legs, w, err);
	commit.copies = commit_legs_copies(&commit.legs, w->mir);
	if (!r)
		r = log_before(w, &before.oos, err);
	if (r)
		return r;
	before_fill(w->mir, &before);
	if (w->change.wants_sync && bits_weight(&before.oos)) {
		cm_err_set(err, "%s/%s went out of sync during the change: try again", w->vg,
			   w->lv);
		r = -EAGAIN;
	}
	if (!r && lv_change_keeps_metadata(&w->change) && !commit.is_behind)
		work_rewrite_ranges(w, &commit.live);
	if (!r)
		r = logs_prepare(w, &before.oos, err);
	if (!r)
		r = change_recording_loss(w, &before, err);
	if (!r && w->change.op == CHANGE_RESYNC)
		scrub_legs_store_resync(w->mir);
	*is_synced = !bits_weight(&before.oos) && !w->mir->is_plain &&
		     w->mir->len_sect <= before.len_sect;
	bits_free(&before.oos);
	return r;
}

static void settle(void)
{
	act_settle(&commit.act);
}

const struct commit_ops mirror_commit_ops = {
	.check = check, .prepare = prepare, .commit = commit_go, .release = edit_drop,
	.settle = settle,
};
