/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirrord/notice.h"

#include <stdio.h>
#include <string.h>

#define WINDOW_MS	5000u
#define WINDOW_MIN_MS	1000u	/* the first claims come at once, whatever the limit */

static void event_add(struct notices *notices, const char *kind, const char *uuid, uint32_t nodeid,
		      const struct notice_now *now)
{
	struct notice_event *event = &notices->event[++notices->last % NOTICE_EVENTS];

	*event = (struct notice_event){.kind = kind, .time_s = now->time_s, .nodeid = nodeid};
	(void)snprintf(event->uuid, sizeof(event->uuid), "%s", uuid);
}

void notice_leg_changed(struct notices *notices, const char *uuid, const struct cmn_effect *fx,
			const struct cml_legs_status *legs, const struct notice_now *now)
{
	uint32_t nr = (uint32_t)fx->notice.count;
	enum leg_condition condition = leg_condition(&legs->states, nr);
	struct notice_event *event;

	event_add(notices, "leg-changed", uuid, fx->nodeid, now);
	event = &notices->event[notices->last % NOTICE_EVENTS];
	event->leg = nr;
	event->condition = leg_condition_name(condition);
}

/* ---- nodes ---- */

/* Its own, or that of the node that was missed longest ago, which a free one is. */
static struct notice_fate *fate_of(struct notices *notices, uint32_t nodeid)
{
	struct notice_fate *fate, *oldest = notices->fate;

	for (fate = notices->fate; fate < notices->fate + CMN_NODES_MAX; fate++) {
		if (fate->nodeid == nodeid)
			return fate;
		if (fate->view_nr < oldest->view_nr)
			oldest = fate;
	}
	*oldest = (struct notice_fate){.nodeid = nodeid};
	return oldest;
}

/* Every log that it ran says so. */
static void node_gone(struct notices *notices, uint32_t nodeid, const struct notice_now *now)
{
	struct notice_fate *fate = fate_of(notices, nodeid);

	if (fate->view_nr == now->view_nr)
		return;
	*fate = (struct notice_fate){.nodeid = nodeid, .view_nr = now->view_nr};
	event_add(notices, "node-lost", "", nodeid, now);
}

/* Not of one that went before we came: after a loss of power these are all, and we too. */
static void node_dead(struct notices *notices, uint32_t nodeid, const struct notice_now *now)
{
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++) {
		if (notices->fate[i].nodeid != nodeid || notices->fate[i].is_fenced)
			continue;
		notices->fate[i].is_fenced = true;
		event_add(notices, "node-fenced", "", nodeid, now);
	}
}

void notice_view_ends(struct notices *notices, const uint32_t *member, uint32_t member_count)
{
	for (uint32_t f = 0; f < CMN_NODES_MAX; f++)
		for (uint32_t m = 0; m < member_count; m++)
			notices->fate[f].is_back |= notices->fate[f].nodeid == member[m];
}

/* ---- resyncs ---- */

const struct notice_copier *notice_copier_find(const struct notice_resync *resync, uint32_t nodeid)
{
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++)
		if (resync->copier[i].nodeid == nodeid)
			return &resync->copier[i];
	return NULL;
}

static void window_move(struct notice_resync *resync, uint64_t now_ms)
{
	resync->at_ms[0] = resync->at_ms[1];
	resync->at_ms[1] = resync->last_ms = now_ms;
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++) {
		resync->copier[i].count_at[0] = resync->copier[i].count_at[1];
		resync->copier[i].count_at[1] = resync->copier[i].count;
	}
}

static void copy_begun(struct notices *notices, struct notice_resync *resync, const char *uuid,
		       const struct notice_now *now)
{
	if (!resync->since_s) {
		*resync = (struct notice_resync){.since_s = now->time_s};
		event_add(notices, "resync-started", uuid, 0, now);
	}
	if (resync->is_measured)
		return;
	resync->is_measured = true;
	window_move(resync, now->ms);
	window_move(resync, now->ms);
}

static void copy_ended(struct notice_resync *resync, uint32_t nodeid, uint64_t count,
		       uint64_t now_ms)
{
	const struct notice_copier *found = notice_copier_find(resync, nodeid);
	struct notice_copier *copier;

	if (!found)
		found = notice_copier_find(resync, 0);
	if (!found)
		return;
	copier = &resync->copier[found - resync->copier];
	copier->nodeid = nodeid;
	copier->count += count;
	resync->last_ms = now_ms;
	if (now_ms >= resync->at_ms[1] + WINDOW_MS)
		window_move(resync, now_ms);
}

/* Until the last copy ended, for the one under way is not counted yet; unless that is late. */
uint64_t notice_bytes_s(const struct notice_resync *resync, const struct notice_copier *copier,
			uint64_t region_bytes, uint64_t now_ms)
{
	uint64_t ms = resync->last_ms - resync->at_ms[0];

	if (!copier || !resync->since_s || !resync->is_measured)
		return 0;
	if (now_ms - resync->last_ms > ms)
		ms = now_ms - resync->at_ms[0];
	return (uint64_t)((double)(copier->count - copier->count_at[0]) * (double)region_bytes *
			  1000 / (double)(ms > WINDOW_MIN_MS ? ms : WINDOW_MIN_MS));
}

void notice_take(struct notices *notices, struct notice_resync *resync, const char *uuid,
		 const struct cmn_effect *fx, const struct notice_now *now)
{
	enum cmn_notice_kind kind = fx->notice.kind;

	if (kind == CMN_NOTICE_GRANTED)
		copy_begun(notices, resync, uuid, now);
	else if (kind == CMN_NOTICE_COPIED)
		copy_ended(resync, fx->nodeid, fx->notice.count, now->ms);
	else
		resync->is_measured = false;
	if (kind == CMN_NOTICE_LEG_FAILED)
		event_add(notices, "leg-failed", uuid, fx->nodeid, now);
	else if (kind == CMN_NOTICE_LOG_FAILED)
		event_add(notices, "log-failed", uuid, fx->nodeid, now);
	else if (kind == CMN_NOTICE_GONE)
		node_gone(notices, fx->nodeid, now);
	else if (kind == CMN_NOTICE_DEAD)
		node_dead(notices, fx->nodeid, now);
	if (resync->since_s && !fx->notice.oos_count) {
		resync->since_s = 0;
		event_add(notices, "resync-finished", uuid, 0, now);
	}
}
