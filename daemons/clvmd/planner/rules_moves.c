/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_moves.c - ends moves whose command has gone. */
#include "daemons/clvmd/planner/rules.h"

#define TURN_MS		4000U	/* a command in the foreground has the first turn to finish */
#define REPEAT_MS	15000U

/* While a real leg is away too, the nodes may see different PVs, so the metadata is left alone. */
static enum move_verdict copy_judge(const struct model_lv *lv)
{
	const struct cml_legs_status *legs = &lv->legs;
	uint32_t down = leg_set_all(&legs->set) & ~legs->states.live;

	/* An abort would take the VG lock, which a core log needs to drop the leg. */
	if (down & legs->states.committed)
		return MOVE_WAIT;
	if (down)
		return down == leg_set_temporary(&legs->set) && !legs->states.offline ?
			       MOVE_ABORT : MOVE_WAIT;
	if (lv->listed_ms > lv->changed_ms && lv->listing.has_failed_move)
		return MOVE_ABORT;
	return lv->log.is_copied ? MOVE_FINISH : MOVE_WAIT;
}

void rule_move(struct plan *plan, struct model_lv *lv)
{
	bool is_moving = lv->record.move != RECORD_MOVE_NONE && lv_may_have_devices(lv);
	enum move_verdict verdict = MOVE_ABORT;
	struct job *job = &lv->end_move;

	if (!is_moving || lv->move.extents != lv->record.extents)
		lv->move.verdict = MOVE_WAIT;
	lv->move.extents = lv->record.extents;
	if (!is_moving || !lv_is_active(lv) || !plan->model->is_quorate ||
	    plan->model->logs_ms <= lv->changed_ms)
		return;
	/* The destination may return, but that verdict stays. */
	if (lv->record.move == RECORD_MOVE_COPYING && lv->move.verdict != MOVE_ABORT)
		verdict = copy_judge(lv);
	if (verdict != lv->move.verdict) {
		uint64_t turn = verdict == MOVE_FINISH || lv->record.move == RECORD_MOVE_ABORTED;

		lv->move.verdict = verdict;
		lv->move.due_ms = plan->schedule.now_ms + (turn + lv->log.rank) * TURN_MS;
		job->failures = 0;
	}
	if (verdict == MOVE_WAIT || !job_start_at(&plan->schedule, job, lv->move.due_ms))
		return;
	job->option = verdict == MOVE_ABORT;
	lv->move.due_ms = plan->schedule.now_ms + REPEAT_MS;
}
