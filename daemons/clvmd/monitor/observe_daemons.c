/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * observe_daemons.c - cmirrord reports changes of leg states at once. Every two seconds it is asked
 * for the states of all logs, and then for their other facts, which have no event. At most one
 * request of each kind is open, so a daemon that hangs delays only its own news. Of many logs,
 * most polls ask only for those that have changed.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/socket.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/monitor/observe.h"
#include "daemons/clvmd/planner/planner.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/local_store.h"
#include "lib/daemon/csnapd_ctl.h"

#define POLL_MS		2000U
#define ALL_LOGS_MS	30000U
#define OVERLAP_MS	5000U
#define WATCH_MS	600000U
#define RETRY_GAP_MS	2000U
#define OUTAGE_GAP_MS	30000U
#define REPLY_S		5	/* between two parts of a reply */

/* Returns the socket, whose reply has begun, for a call that closes it. */
static int reply_take(struct pollfd *request)
{
	struct timeval limit = { .tv_sec = REPLY_S };
	int fd = request->fd;

	(void)setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
	request->fd = -1;
	request->revents = 0;
	return fd;
}

static void request_cancel(struct pollfd *request)
{
	if (request->fd < 0)
		return;
	(void)shutdown(request->fd, SHUT_RDWR);	/* jobs have inherited it */
	(void)close(reply_take(request));
}

static uint32_t rank_among(const uint32_t *member, uint32_t count, uint32_t nodeid)
{
	uint32_t rank = 0;

	while (count--)
		rank += member[count] < nodeid;
	return rank;
}

/* ---- cmirrord ---- */

static void cmirrord_announce(struct observer *observer, const struct cmq_status *status)
{
	if (observer->was_cmirrord_up != (status != NULL))
		work_say(MONITOR_LINE_CMIRRORD " %d", status != NULL);
	observer->was_cmirrord_up = status != NULL;
}

static void cmirrord_forget(struct observer *observer)
{
	struct model_lv *lv;

	observer->all_logs_due_ms = 0;
	observer->model->has_cmirrord = observer->model->is_quorate = false;
	dm_list_iterate_items(lv, &observer->model->lvs) {
		memset(&lv->legs, 0, sizeof(lv->legs));
		memset(&lv->log, 0, sizeof(lv->log));
	}
	cmirrord_announce(observer, NULL);
}

/* Buffered: a write for each mirror would wake clvmd as often. */
static void news_tell(void)
{
	(void)puts(MONITOR_LINE_NEWS " 1");
}

static void on_wish(void *ctx, const char *uuid)
{
	struct model_lv *lv = model_lv_by_log(((struct observer *)ctx)->model, uuid);

	if (lv)
		lv->log.wants_refresh = true;
}

static void on_log(void *ctx, const char *uuid, const struct cmq_status *status)
{
	struct model_lv *lv = model_lv_by_log(((struct observer *)ctx)->model, uuid);

	if (!lv)
		return;
	lv->log.is_active = !strcasecmp(status->state, "active");
	lv->log.is_copied = status->region_count && status->in_sync_count == status->region_count;
	lv->log.is_synced = lv->log.is_copied && !status->unproven_count;
	if (!lv->log.is_synced)
		news_tell();
	lv->log.rank = rank_among(status->log_member, status->log_member_count, status->nodeid);
}

static void logs_receive(struct observer *observer)
{
	const struct cmq_watch watch = { on_wish, on_log, observer };
	struct model *model = observer->model;
	struct cmq_status status;
	struct model_lv *lv;

	dm_list_iterate_items(lv, &model->lvs) {
		if (!observer->news_since_ms)
			memset(&lv->log, 0, sizeof(lv->log));
		lv->log.wants_refresh = false;
	}
	if (cmq_look_receive(reply_take(&observer->fd[FD_LOGS]), &watch, &status)) {
		cmirrord_forget(observer);
		return;
	}
	model->logs_ms = observer->logs_asked_ms;
	model->nodeid = status.nodeid;
	model->is_quorate = status.is_quorate;
	model->rank = rank_among(status.member, status.member_count, status.nodeid);
	cmirrord_announce(observer, &status);
}

static void on_legs(void *ctx, const char *uuid, const struct legs_report *report)
{
	const struct observer *observer = ctx;
	const struct cml_legs_status *status = &report->status;
	struct model_lv *lv = model_lv_find(observer->model, uuid);	/* that of a core log */

	if (lv)
		lv->question = (struct lv_question){ status->marks_ask, observer->logs_asked_ms,
						     status->states.gen, status->set };
	lv = model_lv_by_log(observer->model, uuid);
	if (!lv)
		return;
	lv->legs = report->status;
	lv->legs_ms = observer->logs_asked_ms;
	if (legs_awaited(lv))
		news_tell();
}

static void legs_receive(struct observer *observer)
{
	struct pollfd *request = &observer->fd[FD_LEGS];
	struct cm_errmsg ignored;
	struct model_lv *lv;

	observer->model->has_cmirrord = !legs_ctl_watch_receive(
		CMIRRORD_SOCKET, reply_take(request), &observer->cursor, on_legs, observer,
		&ignored);
	if (observer->model->has_cmirrord)
		request->fd = legs_ctl_watch_send(CMIRRORD_SOCKET, &observer->cursor, WATCH_MS,
						  &ignored);
	if (!observer->asks_all_legs)
		return;
	observer->asks_all_legs = false;
	dm_list_iterate_items(lv, &observer->model->lvs) {
		if (!observer->news_since_ms && lv->question.seen_ms != observer->logs_asked_ms)
			lv->question.ask = 0;
		if (observer->news_since_ms && observer->model->has_cmirrord)
			lv->legs_ms = observer->logs_asked_ms;
		else if (lv->legs_ms != observer->logs_asked_ms)
			memset(&lv->legs, 0, sizeof(lv->legs));
	}
	observer->fd[FD_LOGS].fd = cmq_look_send(observer->news_since_ms, REPLY_S);
	if (observer->fd[FD_LOGS].fd < 0)
		cmirrord_forget(observer);
}

static int legs_ask(struct observer *observer)
{
	const struct model *model = observer->model;
	struct cm_errmsg ignored;
	char request[160];

	if (observed_logs(observer) <= FEW_LOGS || observer->now_ms >= observer->all_logs_due_ms ||
	    !model->has_cmirrord || model->logs_ms <= OVERLAP_MS) {
		observer->all_logs_due_ms = observer->now_ms + ALL_LOGS_MS;
		observer->news_since_ms = 0;
		return legs_ctl_watch_send(CMIRRORD_SOCKET, &(struct legs_cursor){ 0, 0 }, 0,
					   &ignored);
	}
	observer->news_since_ms = model->logs_ms - OVERLAP_MS;
	(void)snprintf(request, sizeof(request),
		       "legs-watch life=%" PRIu64 " after=%" PRIu64 " since_ms=%" PRIu64,
		       observer->cursor.life, observer->cursor.serial, observer->news_since_ms);
	return ctl_client_send(CMIRRORD_SOCKET, request, REPLY_S, &ignored);
}

static void cmirrord_poll(struct observer *observer)
{
	struct pollfd *request = &observer->fd[FD_LEGS];

	if (!observer->logs_due_ms)	/* after a change */
		observer->all_logs_due_ms = 0;
	observer->logs_due_ms = (observer->now_ms / POLL_MS + 1) * POLL_MS;
	if (observer->asks_all_legs || observer->fd[FD_LOGS].fd >= 0) {
		if (observer->now_ms > observer->logs_asked_ms + CMQ_TIMEOUT_S * 1000ULL)
			cmirrord_forget(observer);
		return;
	}
	request_cancel(request);
	observer->logs_asked_ms = observer->now_ms;
	request->fd = legs_ask(observer);
	observer->asks_all_legs = request->fd >= 0;
	if (request->fd < 0)
		cmirrord_forget(observer);
}

/* ---- csnapd ---- */

static void on_store(void *ctx, const struct csnapd_status *status)
{
	const struct csnapd_store *store = &status->store;
	const struct observer *observer = ctx;
	char dm_uuid[CVW_DM_UUID_BYTES];
	struct model_lv *lv;

	(void)snprintf(dm_uuid, sizeof(dm_uuid), "LVM-%s", store->id);
	lv = model_lv_get(observer->model, model_vg_get(observer->model, store->vg), dm_uuid);
	if (!lv)
		return;
	if (!lv->listed_ms)
		memcpy(lv->listing.name, store->lv, sizeof(lv->listing.name));
	lv->store = (struct lv_store){
		.seen_ms = observer->stores_asked_ms,
		.is_served_here = status->role == SNAP_SERVER && status->health == SNAP_VALID,
		.is_invalid = status->health == SNAP_INVALID,
		.is_unreadable = status->is_unreadable && status->health == SNAP_VALID,
		.usage = { .chunk_sect = store->chunk_sect, .origin_sect = store->origin_sect,
			   .store_sect = status->store_chunks * store->chunk_sect,
			   .used_sect = status->used_chunks * store->chunk_sect,
			   .is_full = status->is_full },
	};
	memcpy(lv->store.name, store->lv, sizeof(lv->store.name));
	(void)snprintf(lv->store.origin, sizeof(lv->store.origin), "%.*s%s", (int)RECORD_VG_ID_LEN,
		       dm_uuid, store->origin_uuid);
}

static void on_local_store(void *ctx, struct local_store *store)
{
	const struct observer *observer = ctx;
	struct model *model = observer->model;
	struct model_lv *lv = model_lv_get(model, model_vg_get(model, store->vg), store->dm_uuid);
	const struct model_lv *origin;

	if (!lv)
		return;
	if (!lv->listed_ms)
		memcpy(lv->listing.name, store->lv, sizeof(lv->listing.name));
	if (!lv->store.local_ms)	/* the rest comes from a job */
		lv->store = (struct lv_store){ .seen_ms = observer->now_ms };
	lv->store.local_ms = observer->now_ms;
	lv->store.is_held = store->is_held;
	memcpy(lv->store.name, store->lv, sizeof(lv->store.name));
	(void)snprintf(lv->store.origin, sizeof(lv->store.origin), "%.68s", store->origin_uuid);
	if (!store->is_held)
		return;
	/* Each retry ends the hold for a moment. */
	if (!lv->store.held_ms || observer->now_ms > lv->store.held_ms + OUTAGE_GAP_MS)
		lv->store.held_for_ms = 0;
	else
		lv->store.held_for_ms += MIN(observer->now_ms - lv->store.held_ms, RETRY_GAP_MS);
	lv->store.held_ms = observer->now_ms;
	origin = model_lv_find(model, store->origin_uuid);
	if (origin && lv_is_active(origin) && !origin->is_changing)
		local_store_keep_queueing(store->dm_uuid);
}

static bool is_outdated(const struct observer *observer, const struct lv_store *store,
			bool is_listed)
{
	return store->local_ms ? observer->is_tick && store->local_ms != observer->now_ms :
				 is_listed && store->seen_ms != observer->stores_asked_ms;
}

/* While csnapd is away its stores are remembered, because their I/O is then held. */
static void stores_observe(struct observer *observer)
{
	struct pollfd *request = &observer->fd[FD_STORES];
	struct csnapd_reply reply = { .fn = on_store, .ctx = observer };
	bool has_origin = false, is_listed;
	struct cm_errmsg ignored;
	struct model_lv *lv;

	is_listed = request->revents && !ctl_client_receive(CSNAPD_SOCKET, reply_take(request),
							    csnapd_reply_line, &reply, &ignored);
	dm_list_iterate_items(lv, &observer->model->lvs)
		has_origin |= lv->is_origin;
	if (has_origin && observer->is_tick)
		local_store_each(CLVMD_LOCAL_STORES, on_local_store, observer);
	dm_list_iterate_items(lv, &observer->model->lvs)
		if (!has_origin || is_outdated(observer, &lv->store, is_listed))
			memset(&lv->store, 0, sizeof(lv->store));
	if (!has_origin || !observer->is_tick || request->fd >= 0)
		return;
	observer->stores_asked_ms = observer->now_ms;
	request->fd = ctl_client_send(CSNAPD_SOCKET, "status", REPLY_S, &ignored);
}

void observe_daemons(struct observer *observer)
{
	if (observer->fd[FD_LEGS].revents)
		legs_receive(observer);
	if (observer->fd[FD_LOGS].revents)
		logs_receive(observer);
	if (observer->now_ms >= observer->logs_due_ms)
		cmirrord_poll(observer);
	stores_observe(observer);
}
