/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * phantom.c - instances of the stock client that no table has.
 *
 * userspace_ctr() (dm-log-userspace-base.c) can fail behind its CTR, and sends no DTR then:
 *
 *	t0	a table is loaded, and we answer its CTR
 *	t1	its loader is killed. Then alloc_workqueue() fails, and the table is given up
 *	t2	we would keep the log device open, so that the mirror cannot be deactivated; and if
 *		that table had another shape, the former one would be refused for ever
 *
 * A table that is made says so, resumed or not: mirror_ctr() (dm-raid1.c) ends by waking kmirrord,
 * which asks for GET_SYNC_COUNT. So an instance is in doubt until its kernel asks something that
 * userspace_ctr() does not ask. One that stays silent is a phantom, and dropped as by a DTR.
 *
 * But a load may just be slow. So the CTR of a phantom is kept, and done again should its kernel
 * ask after all: to the log that is a table which was cleared, and loaded anew. If that fails, or
 * its place was needed, it is an instance that we do not know, as all are after a restart.
 */
#include <string.h>

#include "daemons/cmirrord/host.h"
#include "lib/daemon/lg.h"

#define SILENCE_MS	1000u	/* far less than clvmd waits for a log device to close */

static struct doubt *doubt_of(struct doubts *doubts, const struct kabi_req *req)
{
	for (struct doubt *d = doubts->doubt; d < doubts->doubt + doubts->count; d++)
		if (d->luid == req->luid && !strcmp(d->uuid, req->uuid))
			return d;
	return NULL;
}

static void doubt_del(struct doubts *doubts, struct doubt *doubt)
{
	*doubt = doubts->doubt[--doubts->count];
}

/* A free place, or else that of the oldest phantom; NULL when there is neither. */
static struct doubt *doubt_place(struct doubts *doubts)
{
	struct doubt *oldest = NULL;

	if (doubts->count < HOST_DOUBTS_MAX)
		return &doubts->doubt[doubts->count++];
	for (struct doubt *d = doubts->doubt; d < doubts->doubt + doubts->count; d++)
		if (d->is_phantom && (!oldest || d->due_ms < oldest->due_ms))
			oldest = d;
	return oldest;
}

static void timer_want(struct host *host, uint64_t at_ms)
{
	if (at_ms < host->doubts.timer.at_ms)
		loop_timer_set(host->loop, &host->doubts.timer, at_ms);
}

void phantom_doubt(struct host *host, const struct kabi_req *ctr)
{
	struct doubt *doubt = ctr->is_replay ? NULL : doubt_place(&host->doubts);

	if (!doubt)
		return;
	*doubt = (struct doubt){.luid = ctr->luid, .due_ms = loop_now_ms(host->loop) + SILENCE_MS};
	memcpy(doubt->uuid, ctr->uuid, sizeof(doubt->uuid));
	memcpy(doubt->args, ctr->args, sizeof(doubt->args));
	timer_want(host, doubt->due_ms);
}

static void phantom_undo(struct host *host, struct doubt *doubt)
{
	struct kabi_req ctr = {.type = KABI_CTR, .luid = doubt->luid};

	memcpy(ctr.uuid, doubt->uuid, sizeof(ctr.uuid));
	memcpy(ctr.args, doubt->args, sizeof(ctr.args));
	doubt_del(&host->doubts, doubt);
	lg_line(LG_INFO, ctr.uuid, "the abandoned table load has continued");
	(void)host_inst_make(host, &ctr);
}

void phantom_request(struct host *host, const struct kabi_req *req)
{
	struct doubt *doubt = doubt_of(&host->doubts, req);

	if (doubt && doubt->is_phantom && req->type != KABI_CTR && req->type != KABI_DTR) {
		phantom_undo(host, doubt);
		doubt = doubt_of(&host->doubts, req);
	}
	if (doubt && req->type != KABI_GET_REGION_SIZE)
		doubt_del(&host->doubts, doubt);
}

static void phantom_drop(struct host *host, struct doubt *doubt)
{
	struct reg_inst *inst = registry_find(host->registry, doubt->uuid, doubt->luid);

	doubt->is_phantom = true;
	if (!inst)	/* it was retired, and refused its region size */
		return;
	lg_line(LG_INFO, doubt->uuid, "a table load did not complete, and was abandoned");
	host_inst_drop(host, inst);
}

void phantom_tick(void *ctx, uint64_t now_ms)
{
	struct host *host = ctx;
	struct doubts *doubts = &host->doubts;

	if (host->is_fenced)	/* it hears nobody */
		return;
	for (struct doubt *d = doubts->doubt; d < doubts->doubt + doubts->count; d++) {
		const struct mlog *mlog = mlog_find(host, d->uuid);

		if (d->is_phantom)
			continue;
		/* Dropping the last table would end the pin. */
		if (mlog && mlog->inst_count == 1 && host_legs_is_pinned(mlog))
			d->due_ms = now_ms + SILENCE_MS;
		if (d->due_ms <= now_ms)
			phantom_drop(host, d);
		else
			timer_want(host, d->due_ms);
	}
	host_settle(host);
}
