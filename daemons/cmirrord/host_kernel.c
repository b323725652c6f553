/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_kernel.c - requests of the kernel: which instance, and what needs no core.
 *
 * For what the kernel makes of each answer see dm-log-userspace-{base,transfer}.c: -ESRCH to an
 * ordinary request makes it replay CTR and RESUME and ask again, which is how a restarted daemon
 * gets to know it; silence makes it ask again every 15 s; a positive number is taken for success.
 */
#include "daemons/cmirrord/host.h"

#include <errno.h>
#include <string.h>

#include "lib/daemon/lg.h"

static void ctr_again(struct host *host, struct reg_inst *inst, const struct kabi_req *req);
static void region_size_reply(struct host *host, struct reg_inst *inst, const struct kabi_req *req);
static int unknown_error(const struct kabi_req *req);
static bool is_served(uint32_t type);

void host_kernel_ready(void *ctx, int fd, uint32_t events)
{
	struct host *host = ctx;
	struct kabi_req req;

	(void)fd;
	(void)events;
	while (host->kch_ops->next(host->kch, &req) == 1)
		if (!host->is_fenced)
			host_request(host, &req);
	host_settle(host);
}

void host_request(struct host *host, const struct kabi_req *req)
{
	struct reg_inst *inst;

	if (!is_served(req->type)) {
		lg_dbg("request of type %u: not served", req->type);
		host_reply(host, req, -ENOSYS);
		return;
	}
	phantom_request(host, req);
	inst = registry_find(host->registry, req->uuid, req->luid);
	if (req->type == KABI_CTR) {
		if (inst)
			ctr_again(host, inst, req);
		else
			host_reply(host, req, host_inst_make(host, req));
	} else if (!inst) {
		if (req->type == KABI_DTR)
			orphan_dtr(host, req->uuid, req->luid);
		if (req->type == KABI_POSTSUSPEND)
			orphan_suspended(host, req->uuid, req->luid);
		host_reply(host, req, unknown_error(req));
	} else if (req->type == KABI_DTR) {
		host_inst_drop(host, inst);
		host_reply(host, req, 0);
	} else if (req->type == KABI_GET_REGION_SIZE) {
		region_size_reply(host, inst, req);
	} else {
		inst->type->request(inst->type->ctx, inst, req);
	}
}

void host_reply(struct host *host, const struct kabi_req *req, int error)
{
	struct kabi_reply reply = {
		.luid = req->luid, .seq = req->seq, .type = req->type, .error = error,
	};

	if (error > 0 || error < -999)
		reply.error = -EINVAL;	/* a domain code means nothing to the kernel */
	if (error == -EAGAIN)
		reply.error = -ENOMEM;	/* it would take it for "ask again"; contexts, threads */
	host->kch_ops->reply(host->kch, &reply);
}

static bool is_served(uint32_t type)
{
	return type >= KABI_CTR && type <= KABI_IS_REMOTE_RECOVERING && type != KABI_IS_CLEAN &&
	       type != KABI_STATUS_TABLE;
}

/*
 * Nothing to do is success; a replay is asked for where the kernel has one. It has none for RESUME:
 * an error would make it take the answer that it replays for as -ESRCH, and IN_SYNC for 0, and
 * write one leg without a mark. After 0 its next request is answered -ESRCH, and all is told again.
 *
 * Nor for a FLUSH without regions (a MARK is durable when it is answered). It comes from a worker
 * for which no suspend waits. t0: -ESRCH, and that sleeps for 2 s; t1: the mirror is suspended for
 * a change; t2: the worker replays RESUME, and the log runs with no POSTSUSPEND to come (retire.c).
 */
static int unknown_error(const struct kabi_req *req)
{
	switch (req->type) {
	case KABI_FLUSH:
		return req->region_count ? -ESRCH : 0;
	case KABI_DTR:
	case KABI_PRESUSPEND:
	case KABI_POSTSUSPEND:
	case KABI_RESUME:
		return 0;
	default:
		return -ESRCH;
	}
}

/*
 * The answer names no device. A log device that the kernel was told of would be claimed by its
 * table, and by any table of device-mapper beside it, as `lvchange --refresh` loads one: with the
 * kernel's own log, for this node alone. As it is, the device is ours alone (store.h), and such a
 * table is refused.
 */
int host_inst_make(struct host *host, const struct kabi_req *ctr)
{
	struct cm_errmsg err = {.text = ""};
	const struct log_type *type;
	struct reg_inst *inst;
	void *log = NULL;
	char word[32];
	int r;

	r = kabi_ctr_type_word(ctr->args, word, &err);
	if (r)
		goto out;
	type = registry_type_find(host->registry, word, &err);
	if (!type) {
		r = -EINVAL;
		goto out;
	}
	r = type->ctr(type->ctx, ctr, &log, &err);
	if (r)
		goto out;
	r = registry_add(host->registry, ctr->uuid, ctr->luid, type, log, &inst);
	CM_ASSERT(!r); /* the logs and luids of all types together fit: REGISTRY_INSTS_MAX */
	phantom_doubt(host, ctr);
	return 0;
out:
	lg_line(LG_ERR, ctr->uuid, "table refused: %s", err.text);
	return r;
}

/*
 * Without is_replay it is the first once more, which nobody answered for 15 s; or another table's.
 * t0: we answer a CTR; t1: its loader is killed, and userspace_ctr() gives up without a DTR; t2: a
 * table of another shape gets that address, which is its luid. Or t1: a table that a former process
 * left suspended (retire.c) goes while nobody is in the kernel's group, so its DTR is lost. What
 * has never run under this process is made anew.
 */
static void ctr_again(struct host *host, struct reg_inst *inst, const struct kabi_req *req)
{
	if (!req->is_replay && inst->state == REG_LOADED && !host_kmod_knows(host, req->luid)) {
		host_inst_drop(host, inst);
		host_reply(host, req, host_inst_make(host, req));
		return;
	}
	if (req->is_replay && inst->type->ctr_again)
		inst->type->ctr_again(inst);
	host_reply(host, req, 0);
}

void host_inst_drop(struct host *host, struct reg_inst *inst)
{
	inst->type->dtr(inst->type->ctx, inst);
	registry_del(host->registry, inst);
	/* Now, so that the log device is closed when the kernel goes on: its remover may be next.
	 * */
	if (host->has_chores)
		mlog_chores(host);
}

/*
 * Asked once, behind the first CTR. Should that have looked like the replay of a retired table, we
 * know no size, and the kernel would divide by 0. So that table is refused, and the next try finds
 * nothing in its way.
 */
static void region_size_reply(struct host *host, struct reg_inst *inst, const struct kabi_req *req)
{
	uint64_t size_sect = inst->type->region_size_sect(inst->type->ctx, inst);
	struct kabi_reply reply = {
		.luid = req->luid, .seq = req->seq, .type = req->type,
		.data_bytes = sizeof(size_sect),
	};

	if (!size_sect) {
		inst->type->dtr(inst->type->ctx, inst);
		registry_del(host->registry, inst);
		host_reply(host, req, -EINVAL);
		return;
	}
	memcpy(reply.data, &size_sect, sizeof(size_sect));
	host->kch_ops->reply(host->kch, &reply);
}
