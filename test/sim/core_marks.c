/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * core_marks.c - the VG lock, and clvmd's worker that keeps a core log's stale marks and answers
 * cmirrord's questions for them.
 *
 * A commit reaches the arrays that its node can write, one after the other. It can be interrupted
 * at any point, and the answer can be late or lost. The temporary leg's array is a further PV.
 */
#include "test/sim/degraded.h"

/* ---- the VG lock ---- */

bool vg_is_locked(const struct sim *s)
{
	const struct vg_lock *lock = &s->degraded->vg_lock;
	const struct sim_node *holder = &s->node[lock->node];

	return lock->is_held && holder->boot == lock->boot && (holder->is_up || !holder->is_fenced);
}

void vg_lock(struct sim_th *th)
{
	struct sim_node *nd = sim_th_node(th);
	struct sim *s = nd->s;

	while (vg_is_locked(s) || !sim_locks_may_grant(nd))
		sim_th_sleep(th, sim_between(s, 10, 200) * US_MS);
	s->degraded->vg_lock =
		(struct vg_lock){ .is_held = true, .node = nd->nr, .boot = nd->boot };
}

void vg_unlock(struct sim *s)
{
	s->degraded->vg_lock = (struct vg_lock){ .is_held = false };
}

/* ---- the worker ---- */

/* Class "log" stops clvmd, as a core log has no other device to lose. */
static bool is_stopped(const struct sim_node *nd)
{
	return nd->s->now_us < nd->log_fails_until_us;
}

static void dawdle(struct sim_th *th)
{
	struct sim *s = sim_th_node(th)->s;

	sim_th_sleep(th, sim_between(s, 1, sim_chance(s, 12) ? 3000 : 50) * US_MS);
}

static bool is_asked_to_drop(const struct cml_legs_status *status)
{
	return status->marks_ask && status->states.gen;
}

static struct vg_metadata plan(const struct cml_legs_status *status, struct vg_metadata metadata)
{
	const struct leg_states *states = &status->states;
	const struct leg_set *set = &status->set;
	uint32_t temporary = leg_set_temporary(set);

	if (is_asked_to_drop(status))
		metadata.marked |= set->images & ~states->current & ~(temporary & states->live);
	else if (status->is_committed)
		metadata.marked |= legs_behind(status);
	else
		return metadata;
	metadata.marked &= ~states->current;
	metadata.offline = states->offline & metadata.marked;
	return metadata;
}

static bool marks_differ(struct vg_metadata a, struct vg_metadata b)
{
	return a.marked != b.marked || a.offline != b.offline;
}

static uint32_t arrays_usable(const struct sim_node *nd)
{
	return arrays_readable(nd) & arrays_writable(nd);
}

/* The commit check (doc/internals/metadata-commits.md). A move's mark counts as content. */
static bool may_commit(const struct sim_node *nd, struct vg_metadata visible)
{
	const struct sim *s = nd->s;

	for (const struct sim_node *peer = s->node; peer < s->node + s->node_count; peer++)
		if (peer->is_up && nd->ring >> peer->nr & 1 && arrays_readable(peer) &&
		    !(arrays_readable(peer) & arrays_usable(nd)))
			return false;
	return !((visible.marked ^ metadata_newest(s, s->set.images).marked) &
		 leg_set_temporary(&s->set));
}

/* Returns the arrays that have got the text. */
static uint32_t commit(struct sim_th *th, struct vg_metadata metadata)
{
	struct sim_node *nd = sim_th_node(th);
	struct sim *s = nd->s;
	uint32_t written = 0;

	sim_mark(s, MARK_stale_marks);
	metadata.seqno = ++s->degraded->seqno;
	aim_step(nd, STEP_RECORD_ISSUED);
	for (uint32_t left = arrays_usable(nd); left;) {
		uint32_t leg = leg_draw(s, (left & leg_set_real(&s->set)) ?: left);

		left &= ~leg_bit(leg);
		sim_th_sleep(th, sim_between(s, 100, 5000));
		if (!(arrays_usable(nd) & leg_bit(leg)))
			continue;
		metadata_store(s, leg_bit(leg), metadata);
		written |= leg_bit(leg);
		aim_step(nd, STEP_RECORD_LANDED);
	}
	return written;
}

/* Would a start with all legs read these marks? The commit check knows of unseen texts. */
static bool is_newest_on_leg(struct sim *s, uint32_t readable)
{
	uint32_t rivals = s->opts.mutant == MUT_OLD_TEXT_ANSWERED ? readable : s->set.images;

	return metadata_newest(s, readable & leg_set_real(&s->set)).seqno ==
	       metadata_newest(s, rivals).seqno;
}

/* Under the VG lock. Returns whether there is an answer. */
static bool marks_update(struct sim_th *th, const struct cml_legs_status *status,
			 struct cmn_event *answer)
{
	struct sim_node *nd = sim_th_node(th);
	struct sim *s = nd->s;
	uint32_t readable = arrays_readable(nd), real = leg_set_real(&s->set);
	struct vg_metadata metadata = metadata_newest(s, readable), wanted = plan(status, metadata);
	bool is_unfit = is_asked_to_drop(status) && !is_newest_on_leg(s, readable);

	if (!readable)
		return false;
	dawdle(th);
	if (marks_differ(wanted, metadata) || is_unfit) {
		if (may_commit(nd, metadata) && (commit(th, wanted) & real))
			metadata = wanted;
		else if (sim_mutant(s, MUT_MARKS_UNWRITTEN, 1))
			metadata = wanted;
		else if (is_unfit)
			return false;
	}
	answer->legs = metadata.marked;
	answer->offline = metadata.offline;
	answer->missing = s->set.images & ~readable;
	if (answer->missing && sim_mutant(s, MUT_MISSING_UNNAMED, 1))
		answer->missing = 0;
	return true;
}

static void worker(struct sim_th *th, void *arg)
{
	struct sim_node *nd = arg;
	struct sim *s = nd->s;
	struct cml_legs_status status = nd->legs;
	struct cmn_event answer = { .type = CMN_EV_LEGS_MARKED, .id = status.marks_ask };
	bool has_answer;

	do
		dawdle(th);
	while (is_stopped(nd));
	vg_lock(th);
	if (!sim_mutant(s, MUT_STATES_BEFORE_LOCK, 1))
		status = nd->legs;
	has_answer = marks_update(th, &status, &answer);
	vg_unlock(s);
	dawdle(th);
	if (has_answer && answer.id && nd->log && (is_undisturbed(s) || !sim_chance(s, 10))) {
		sim_trace(s, nd, "clvmd ANSWERS %llu: marked 0x%x missing 0x%x",
			  (unsigned long long)answer.id, answer.legs, answer.missing);
		sim_mark(s, answer.id == nd->legs.marks_ask ? MARK_marks_answered :
							      MARK_answers_late);
		answer.log = nd->log;
		sim_host_event(nd, &answer);
		if (answer.id == nd->legs.marks_ask)
			sim_mark(s, MARK_marks_insufficient);
	}
	nd->has_vg_worker = false;
}

void core_marks_watch(struct sim_node *nd)
{
	struct sim *s = nd->s;
	struct vg_metadata metadata;

	if (nd->has_vg_worker || is_stopped(nd) ||
	    !(nd->mirror[0].is_used || nd->mirror[1].is_used))
		return;
	metadata = metadata_newest(s, arrays_readable(nd));
	if (!nd->legs.marks_ask &&
	    !(marks_differ(plan(&nd->legs, metadata), metadata) && sim_chance(s, 8)))
		return;
	nd->has_vg_worker = true;
	sim_th_start(nd, worker, nd);
}
