/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_kmod.c - the module dm-log-cmirror: its instances are known here by luid, what they say goes
 * to the core as looks, and what the core says goes to them.
 *
 * A look is taken at each NEWS, and again after each answer, for answering one thing may have left
 * another: the module says each thing until it has been dealt with.
 */
#include "daemons/cmirrord/host.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/daemon/lg.h"
#include "lib/daemon/paths.h"

#define MARKS_BYTES	32768u	/* of one question */

static void kmod_ready(void *ctx, int fd, uint32_t events);
static void instance_found(void *ctx, const struct kmc_instance *inst);
static int instance_add(struct host *host, const struct kmc_instance *inst);
static void instance_del(struct host *host, uint64_t luid);
static void instance_again(struct host *host, uint64_t luid);
static void look(struct host *host, uint64_t luid);
static void marks_take(struct host *host, const struct reg_inst *inst);
static void all_look(struct host *host);

/* Between two dispatches: the core has seen every membership change that we have read. */
static void membership_watch(struct host *host)
{
	int fd = clu_membership_fd(host->clu);
	int r = fd < 0 ? 0 : kmc_watch(host->kmc, fd);

	if (r)
		lg_err("module dm-log-cmirror cannot watch the membership: %s; all reads use the "
		       "first leg", cm_strerror(r));
}

/* Differs for each load of the module. */
static uint64_t module_inode(void)
{
	struct stat st;

	return stat(MODULE_DIR, &st) ? 0 : st.st_ino;
}

int host_kmod_open(struct host *host, struct cm_errmsg *err)
{
	struct cm_errmsg why = {.text = ""};
	int r;

	if (host->conf.client == CONF_CLIENT_CONNECTOR || host->kmc)
		return 0;
	r = kmc_open(&host->kmc, &why);
	host->kmod_inode = module_inode();
	if (r == -ENOENT && host->conf.client == CONF_CLIENT_AUTO)
		return 0;
	if (!r)
		r = loop_fd_add(host->loop, kmc_fd(host->kmc), EPOLLIN, kmod_ready, host);
	if (r)
		cm_err_set(err, "%s", why.text[0] ? why.text : cm_strerror(r));
	else
		lg_info("module dm-log-cmirror: new mirrors run with it");
	return r;
}

int host_kmod_follow(struct host *host, struct cm_errmsg *err)
{
	uint64_t inode = module_inode();

	if (!host->kmod_count && host->kmod_inode != inode)
		host_kmod_close(host);
	/* To ask for one that is not there runs modprobe, and waits for the disk that it is on. */
	return inode ? host_kmod_open(host, err) : 0;
}

void host_kmod_start(struct host *host)
{
	if (host->kmc)
		all_look(host);
}

void host_kmod_close(struct host *host)
{
	if (!host->kmc)
		return;
	loop_fd_del(host->loop, kmc_fd(host->kmc));
	kmc_close(host->kmc);
	host->kmc = NULL;
}

void host_kmod_hold(struct host *host)
{
	uint32_t i;
	int r;

	for (i = 0; i < host->kmod_count; i++) {
		r = kmc_mode(host->kmc, host->kmod[i]->luid, CMIRROR_MODE_NONE, false);
		if (r)
			lg_line(LG_ERR, host->kmod[i]->uuid, "module: %s", cm_strerror(r));
	}
}

/* ---- instances ---- */

static struct reg_inst *inst_of(struct host *host, uint64_t luid)
{
	return registry_find_kmod(host->registry, luid);
}

bool host_kmod_knows(const struct host *host, uint64_t luid)
{
	return inst_of((struct host *)host, luid) != NULL;
}

/* As the stock client's CTR would say it, so that it is checked alike. */
static int request_from(const struct kmc_instance *inst, struct kabi_req *req)
{
	int len;

	memset(req, 0, sizeof(*req));
	req->type = KABI_CTR;
	req->luid = inst->luid;
	if (strlen(inst->uuid) >= sizeof(req->uuid))
		return -EINVAL;
	memcpy(req->uuid, inst->uuid, strlen(inst->uuid) + 1);
	len = snprintf(req->args, sizeof(req->args), "%llu clustered-%s %s",
		       (unsigned long long)(inst->region_count * inst->region_size_sect),
		       inst->type == CMIRROR_TYPE_CORE ? "core" : "disk", inst->args);
	return len < 0 || (size_t)len >= sizeof(req->args) ? -E2BIG : 0;
}

static int instance_add(struct host *host, const struct kmc_instance *inst)
{
	struct cm_errmsg err = {.text = ""};
	struct reg_inst *reg;
	struct mlog *mlog;
	struct kabi_req req;
	int r = request_from(inst, &req);

	/* This client says itself whether it runs: not what a file says counts (retire.c). */
	reg = r ? NULL : registry_find(host->registry, req.uuid, req.luid);
	if (reg)
		retire_undo(host, reg);
	if (!r && host->kmod_count == REGISTRY_INSTS_MAX)
		r = -ENOSPC;
	if (!r)
		r = mlog_ctr_kmod(host, &req, &mlog, &err);
	if (r) {
		lg_line(LG_ERR, inst->uuid, "table refused: %s",
			err.text[0] ? err.text : cm_strerror(r));
		return r;
	}
	r = registry_add(host->registry, req.uuid, req.luid,
			 inst->type == CMIRROR_TYPE_CORE ? &host->type_core : &host->type_disk,
			 mlog, &reg);
	CM_ASSERT(!r);
	/* Under a former process. Else a table of another shape would be refused for ever. */
	mlog->has_run |= inst->state == CMIRROR_STOPPED;
	reg->is_kmod = true;
	host->kmod[host->kmod_count++] = reg;
	return 0;
}

static struct reg_inst *instance_take(struct host *host, uint64_t luid)
{
	struct reg_inst *inst;
	uint32_t i;

	for (i = 0; i < host->kmod_count && host->kmod[i]->luid != luid; i++)
		;
	if (i == host->kmod_count)
		return NULL;
	inst = host->kmod[i];
	inst->is_kmod = false;
	host->kmod[i] = host->kmod[--host->kmod_count];
	return inst;
}

static void instance_del(struct host *host, uint64_t luid)
{
	struct reg_inst *inst = instance_take(host, luid);

	if (!inst)
		return;
	inst->type->dtr(inst->type->ctx, inst);
	registry_del(host->registry, inst);
}

/* A retired one, whose table is resumed after all. */
static void instance_again(struct host *host, uint64_t luid)
{
	retire_undo(host, instance_take(host, luid));
	all_look(host);
}

/* Also one that a former process knew: then nothing is asked. */
static void instance_found(void *ctx, const struct kmc_instance *inst)
{
	struct host *host = ctx;
	struct kmc_instance *list = host->kmod_found;
	struct reg_inst *known = inst_of(host, inst->luid);

	if (known)
		known->is_listed = true;
	if (host->kmod_found_count < HOST_KMOD_FOUND)
		list[host->kmod_found_count++] = *inst;
}

/* Any other may have changed without news, as by a refusal, and may hold up the new table. */
static bool is_quiet(const struct kmc_instance *inst)
{
	return inst->state == CMIRROR_RUNNING && !inst->ask;
}

/* What is there, and what is not any more. */
static void instances_scan(struct host *host, bool looks_at_known)
{
	uint32_t i, k;
	int r;

	membership_watch(host);	/* before any instance can be told to balance */
	host->kmod_found_count = 0;
	for (i = 0; i < host->kmod_count; i++)
		host->kmod[i]->is_listed = false;
	r = kmc_instances(host->kmc, instance_found, host);
	if (r) {
		lg_err("module dm-log-cmirror: %s", cm_strerror(r));
		return;
	}
	for (i = host->kmod_count; i-- > 0;)
		if (!host->kmod[i]->is_listed)
			instance_del(host, host->kmod[i]->luid);
	for (k = 0; k < host->kmod_found_count; k++) {
		const struct kmc_instance *inst = &host->kmod_found[k];
		bool is_known = inst_of(host, inst->luid);

		r = is_known ? 0 : instance_add(host, inst);
		if (inst->ask & CMIRROR_ASK_CTR && kmc_ctr_done(host->kmc, inst->luid, r))
			lg_line(LG_WARN, inst->uuid, "table was removed before its request was "
				"answered");
		if (!r && (!is_known || !is_quiet(inst) || looks_at_known))
			look(host, inst->luid);
	}
}

static void all_look(struct host *host)
{
	instances_scan(host, true);
}

/* ---- news ---- */

static void news_take(struct host *host)
{
	uint64_t luid;
	uint32_t ask;
	int r;

	while ((r = kmc_news(host->kmc, &luid, &ask)) == 1) {
		if (host->is_fenced)
			continue;
		if (ask & CMIRROR_ASK_MEMBERSHIP)
			membership_watch(host);
		else if (ask & CMIRROR_ASK_GONE)
			instance_del(host, luid);
		else if (inst_of(host, luid))
			look(host, luid);
		else
			instances_scan(host, false);
	}
	if (r == -ENOBUFS)
		all_look(host);
	else if (r)
		lg_err("module dm-log-cmirror: %s", cm_strerror(r));
}

static void kmod_ready(void *ctx, int fd, uint32_t events)
{
	(void)fd;
	(void)events;
	news_take(ctx);
	host_settle(ctx);
}

bool host_kmod_settle(struct host *host)
{
	if (!host->kmc || !kmc_has_news(host->kmc))
		return false;
	news_take(host);
	return true;
}

static void look(struct host *host, uint64_t luid)
{
	static struct kmod_look now;	/* some KiB; one thread */
	const struct reg_inst *inst = inst_of(host, luid);
	struct cmn_event ev = {.type = CMN_EV_KMOD, .look = &now};
	struct mlog *mlog;
	int r;

	if (!inst)
		return;
	r = kmc_look(host->kmc, luid, &now);
	if (r == -ENODEV) {
		instance_del(host, luid);
		return;
	}
	if (r) {
		lg_line(LG_ERR, inst->uuid, "module: %s", cm_strerror(r));
		return;
	}
	if (retire_is_of(inst)) {
		if (now.ask & CMIRROR_ASK_RESUME)
			instance_again(host, luid);
		return;
	}
	mlog = inst->log;
	if (now.ask & CMIRROR_ASK_STOP) {
		/*
		 * t0: a suspend for a change waits for cmirrord, which dies; t1: we end it, and
		 * have answered no RESUME; t2: the new shape's table would be refused for ever.
		 */
		mlog->has_run = true;
		marks_take(host, inst);
	}
	ev.log = mlog->cml;
	host_step(host, &ev);
}

/* The module takes a look for one that deals with what it asks, and says no more of that. */
uint64_t host_kmod_stats(struct host *host, const struct mlog *mlog, struct cmirror_stats *stats)
{
	static struct kmod_look now;
	uint64_t marks = 0;
	uint32_t i, k;

	memset(stats, 0, sizeof(*stats));
	for (i = 0; i < host->kmod_count; i++) {
		const __u64 *from = (const __u64 *)&now.stats;
		__u64 *to = (__u64 *)stats;

		if (host->kmod[i]->log != mlog ||
		    kmc_look(host->kmc, host->kmod[i]->luid, &now))
			continue;
		if (now.ask)
			host_late(host, &(struct late){.type = CMN_EV_KMOD, .id = now.luid});
		marks += now.mark_count;
		for (k = 0; k < sizeof(*stats) / sizeof(*to); k++)
			to[k] += from[k];
	}
	return marks;
}

void host_kmod_look(struct host *host, uint64_t luid)
{
	look(host, luid);
}

/* Gives the module's dirty bits to the core, in events of @type. */
static int marks_read(struct host *host, const struct mlog *mlog, uint64_t luid,
		      enum cmn_ev_type type)
{
	static uint8_t bits[MARKS_BYTES];
	struct cmn_event ev = {.type = type, .log = mlog->cml, .buf = bits};
	uint64_t first, count;
	int r;

	CM_STATIC_ASSERT(MARKS_BYTES <= WIRE_BLOB_MAX);
	for (first = 0; first < mlog->ctr.region_count; first += count) {
		count = mlog->ctr.region_count - first;
		if (count > MARKS_BYTES * 8u)
			count = MARKS_BYTES * 8u;
		r = kmc_marks_get(host->kmc, luid, first, count, bits);
		if (r && type == CMN_EV_MARKS_FETCHED)
			return r;
		/* What cannot be told counts as marked: it is copied once more, no worse. */
		if (r)
			memset(bits, 0xff, sizeof(bits));
		ev.id = first;
		ev.len_bytes = (size_t)((count + 7) / 8);
		host_step(host, &ev);
	}
	return 0;
}

/* The slot is ours again: its bits before the end of the suspend. */
static void marks_take(struct host *host, const struct reg_inst *inst)
{
	(void)marks_read(host, inst->log, inst->luid, CMN_EV_KMOD_MARKS);
}

void host_kmod_marks_fetch(struct host *host, const struct mlog *mlog, uint64_t luid)
{
	struct cmn_event ev = {.type = CMN_EV_MARKS_FETCHED, .log = mlog->cml};

	ev.result = marks_read(host, mlog, luid, CMN_EV_MARKS_FETCHED);
	host_step(host, &ev);
}

/* ---- the core's effects: inside a step ---- */

void host_kmod_push(struct host *host, const struct cmn_effect *fx)
{
	int r = kmc_push(host->kmc, fx->push);

	if (!r || r == -ENODEV)
		return;
	lg_line(LG_ERR, cml_uuid(fx->log), "module: command %d: %s %s", (int)fx->push->type,
		cm_strerror(r), kmc_why(host->kmc));
	if (fx->push->type != KMOD_PUSH_LEGS)
		return;
	/*
	 * The next effect may acknowledge these states while the module still reads a failed leg.
	 * Ending like a crash makes the cluster wait for our successor, which pushes them again.
	 */
	lg_err("exiting, because the module did not accept the new leg states");
	lg_flush(200);
	_exit(1);
}

static int start(struct host *host, const struct cmn_effect *fx)
{
	struct cml_slot_where where;
	struct kmc_slot slot;

	if (fx->reply->error)
		return kmc_start(host->kmc, fx->luid, NULL, HOST_STICKY_MS, fx->reply->error);
	if (!cml_slot_where(fx->log, &where))
		return -EALREADY;
	slot = (struct kmc_slot){.slot = where.slot, .sect = where.off / 512,
				 .epoch = where.epoch, .uuid_hash = where.uuid_hash};
	return kmc_start(host->kmc, fx->luid, cml_is_core(fx->log) ? NULL : &slot, HOST_STICKY_MS,
			 0);
}

void host_kmod_reply(struct host *host, const struct cmn_effect *fx)
{
	int r = 0;

	if (fx->reply->type == KABI_RESUME)
		r = start(host, fx);
	else if (fx->reply->type == KABI_POSTSUSPEND)
		r = kmc_stop_done(host->kmc, fx->luid);
	/* Not asked: it ran already, or the ioctl was killed. */
	if (r && r != -EALREADY && r != -ENODEV)
		lg_line(LG_ERR, cml_uuid(fx->log), "module: %s %s", cm_strerror(r),
			kmc_why(host->kmc));
	host_late(host, &(struct late){.type = CMN_EV_KMOD, .id = fx->luid});
}
