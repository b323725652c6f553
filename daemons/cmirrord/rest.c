/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rest.c - the log of a mirror that is suspended for a change stays at rest.
 *
 * Each thread of the stock client that finds no daemon sleeps for 2 s, and then says CTR and RESUME
 * again (userspace_do_request() in dm-log-userspace-base.c); a RESUME that is not answered it
 * repeats after 15 s. For its flush worker no suspend waits:
 *
 *	t0	that worker finds neither cmirrord nor its holder
 *	t1	another thread tells all to the next cmirrord
 *	t2	the mirror is suspended for a change
 *	t3	the worker's RESUME would open the log while its extents are given to another LV,
 *		and no POSTSUSPEND would come: a table of another shape would be refused for ever
 *
 * All RESUMEs look alike. But clvmd knows that it will not resume that table, and says so behind
 * the suspend. If t3 was before that, it is refused and takes the change back. From then on a
 * RESUME is answered 0 and goes no further. Should somebody resume the table by hand, its kernel
 * asks what no suspended mirror asks, and -ESRCH makes it say RESUME once more, which counts.
 *
 * Unlike a retired instance (retire.c) the core keeps this one, and what it knows of its failures.
 */
#include <errno.h>

#include "daemons/cmirrord/host.h"

/* A pass of kmirrord may end behind the POSTSUSPEND, and clear what the last writes had marked. */
bool rest_is_disproved_by(const struct kabi_req *req)
{
	switch (req->type) {
	case KABI_RESUME:
	case KABI_PRESUSPEND:
	case KABI_POSTSUSPEND:
	case KABI_CLEAR_REGION:
	case KABI_STATUS_INFO:
	case KABI_GET_SYNC_COUNT:
		return false;
	case KABI_FLUSH:
		return req->region_count != 0;	/* with regions it marks them */
	default:
		return true;
	}
}

static enum reg_state state_after(enum reg_state state, const struct kabi_req *req)
{
	if (req->type == KABI_POSTSUSPEND)
		return REG_SUSPENDED;
	if (req->type == KABI_RESUME)
		return state == REG_AT_REST || state == REG_WITHHELD ? REG_WITHHELD : REG_RESUMED;
	return state == REG_WITHHELD && rest_is_disproved_by(req) ? REG_OWES_RESUME : state;
}

bool rest_answers(struct host *host, struct reg_inst *inst, const struct kabi_req *req)
{
	inst->state = state_after(inst->state, req);
	if (inst->state == REG_WITHHELD && req->type == KABI_RESUME)
		host_reply(host, req, 0);
	else if (inst->state == REG_OWES_RESUME && rest_is_disproved_by(req))
		host_reply(host, req, -ESRCH);
	else
		return false;
	return true;
}

/* An instance of the log that is in @state, or NULL. */
static struct reg_inst *instance_in(const struct mlog *mlog, enum reg_state state)
{
	struct reg_inst *inst;

	for (uint32_t i = 0; i < CML_LUIDS_MAX; i++) {
		inst = registry_find(mlog->host->registry, mlog->uuid, mlog->persist.head->luid[i]);
		if (inst && !retire_is_of(inst) && inst->state == state)
			return inst;
	}
	return NULL;
}

static void instances_move(struct mlog *mlog, enum reg_state from, enum reg_state to)
{
	struct reg_inst *inst;

	while ((inst = instance_in(mlog, from)))
		inst->state = to;
}

int rest_begin(struct mlog *mlog)
{
	/* Without has_run it was suspended between the CTR and the RESUME of its first replay. */
	if (!mlog->has_run || instance_in(mlog, REG_RESUMED) || instance_in(mlog, REG_OWES_RESUME))
		return -EBUSY;
	/* A pin keeps the log in use after the suspend. */
	if (!mlog_has_left(mlog))
		return -EBUSY;
	instances_move(mlog, REG_SUSPENDED, REG_AT_REST);
	return 0;
}

void rest_end(struct mlog *mlog)
{
	instances_move(mlog, REG_AT_REST, REG_SUSPENDED);
	instances_move(mlog, REG_WITHHELD, REG_OWES_RESUME);
}
