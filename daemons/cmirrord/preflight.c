/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * preflight.c - would an activation be served? Asked by clvmd on every node before it loads
 * anything: a RESUME that is held is an unkillable ioctl.
 *
 * The cluster's side is answered at once. The log device is read in a helper thread of its own, but
 * not before another process has had an answer of it (offside.h): a path that hangs would keep this
 * one from ending, and all mirrors of the node from having the next one.
 */
#include "daemons/cmirrord/host.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemons/cmirrord/log_check.h"
#include "daemons/cmirrord/node_names.h"
#include "lib/daemon/paths.h"

#define THREADS_MAX	8u	/* further preflights wait for one */
#define ANSWER_MS	15000u	/* of the device */
#define NAME_BYTES	300u	/* "VG/LV" of a log */

struct probe {
	struct preflight *pre;
	uint64_t job;			/* offside */
};

struct preflight {
	struct host *host;
	struct ctl_conn *conn;
	struct list link;
	struct helper *helper;		/* once its turn has come */
	uint64_t late_ms;		/* 0 once the probes are over */
	struct probe probe[LEGS_MAX];	/* the copies in check.unreadable have not answered */
	struct log_check check;
	char name[NAME_BYTES];		/* how people know the log */
	int result;
};

static int ctr_from(const struct ctl_req *req, struct kabi_ctr *ctr, struct cm_errmsg *err);
static int now_check(struct host *host, const char *uuid, const struct kabi_ctr *ctr,
		     bool *is_known, struct cm_errmsg *err);
static int device_start(struct host *host, struct ctl_conn *conn, const struct ctl_req *req,
			const struct kabi_ctr *ctr);
static void probe_start(struct preflight *pre);
static void probe_done(void *ctx, int result);
static void preflights_advance(void *ctx, uint64_t now_ms);
static void preflight_end(struct preflight *pre);
static void device_run(void *job);
static void device_done(void *job);

/*
 * Fencing covers a boot that has left this cluster with a running log, and a machine that is back
 * has ended its earlier ones.
 * A machine id that this node shares proves nothing, because clones have it too.
 */
static bool is_outsider(struct host *host, const struct disk_slot *slot)
{
	const struct wire_hello *last = cmn_last_hello_of(host->cmn, slot->nodeid);
	const struct wire_hello *present = cmn_hello_of(host->cmn, slot->nodeid);
	const size_t bytes = sizeof(slot->boot_id);

	/* An id of equal bytes is none: the node has stopped its table, or was only presumed. */
	if (slot->state != DISK_SLOT_RUNNING ||
	    !memcmp(slot->boot_id, slot->boot_id + 1, bytes - 1) ||
	    !memcmp(slot->boot_id, host->id.boot_id, bytes) ||
	    (last && !memcmp(slot->boot_id, last->boot_id, bytes)))
		return false;
	return !present || memcmp(slot->machine_id, present->machine_id, bytes) != 0 ||
	       !memcmp(slot->machine_id, host->id.machine_id, bytes);
}

static void outsiders_put(struct host *host, struct ctl_conn *conn, const struct disk_slot *slots)
{
	for (const struct disk_slot *slot = slots; slot < slots + DISK_SLOTS_MAX; slot++) {
		char hex[2 * sizeof(slot->boot_id) + 1];

		if (!is_outsider(host, slot))
			continue;
		for (size_t i = 0; i < sizeof(slot->boot_id); i++)
			(void)snprintf(hex + 2 * i, 3, "%02x", slot->boot_id[i]);
		ctl_put(conn, "outsider", "%u %s", slot->nodeid, hex);
	}
}

/*
 * client= says which client the table shall be loaded with. Each outsider= has the node id and the
 * boot id of a running slot, among @slots or NULL, that this cluster cannot account for.
 */
static void reply(struct host *host, struct ctl_conn *conn, int result, const struct cm_errmsg *err,
		  const struct disk_slot *slots)
{
	if (result) {
		ctl_error(conn, result, "%s", err->text);
	} else {
		ctl_ok(conn);
		ctl_put(conn, "client", "%s", host->kmc ? "kmod" : "connector");
		if (slots && !host->is_local)
			outsiders_put(host, conn, slots);
	}
	ctl_end(conn);
}

void preflight_start(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	const char *uuid = ctl_req_get(req, "uuid");
	struct cm_errmsg err = {.text = ""};
	struct kabi_ctr ctr;
	bool is_known = false;
	int r;

	if (!uuid || !*uuid || strlen(uuid) >= KABI_UUID_BYTES) {
		ctl_error(conn, -EINVAL, "preflight needs uuid=<dm uuid of the log>");
		ctl_end(conn);
		return;
	}
	r = ctr_from(req, &ctr, &err);
	if (!r)
		r = host_kmod_follow(host, &err);
	if (!r)
		r = now_check(host, uuid, &ctr, &is_known, &err);
	if (!r && !is_known && ctr.dev[0]) {
		r = device_start(host, conn, req, &ctr);
		if (!r)
			return;		/* device_done() answers */
		cm_err_set(&err, "log device %s cannot be examined: %s", ctr.dev, cm_strerror(r));
	}
	reply(host, conn, r, &err, NULL);
}

/* Through the CTR line that will be loaded: what is refused there is refused here, in the same
 * words. */
static int ctr_from(const struct ctl_req *req, struct kabi_ctr *ctr, struct cm_errmsg *err)
{
	const char *type = ctl_req_get(req, "type"), *dev = ctl_req_get(req, "logdev");
	const char *legs = ctl_req_get(req, "legs"), *leg_args = ctl_req_get(req, "leg_args");
	uint64_t len_sect, region_size_sect, gen = 0;
	char line[KABI_ARGS_MAX + 1];
	int r, len;

	r = ctl_req_get_u64(req, "len_sect", UINT64_MAX, &len_sect, err);
	if (!r)
		r = ctl_req_get_u64(req, "region_size_sect", UINT32_MAX, &region_size_sect, err);
	if (!r && ctl_req_get(req, "gen"))
		r = ctl_req_get_u64(req, "gen", UINT32_MAX, &gen, err);
	if (r)
		return r;
	len = snprintf(line, sizeof(line), "%llu %s %s %llu gen=%llu%s%s%s%s",
		       (unsigned long long)len_sect, type ? type : "clustered-disk", dev ? dev : "",
		       (unsigned long long)region_size_sect, (unsigned long long)gen,
		       legs ? " legs=" : "", legs ? legs : "", leg_args ? " " : "",
		       leg_args ? leg_args : "");
	if (len < 0 || (size_t)len >= sizeof(line)) {
		cm_err_set(err, "arguments too long");
		return -EINVAL;
	}
	if (kabi_ctr_parse(line, ctr, err))
		return -EINVAL;
	if (ctr->dev[0] && !ctr->legs.set.logs) {
		cm_err_set(err, "the request names no log copy: restart clvmd if it is older than "
			   "cmirrord");
		return -EINVAL;
	}
	if (ctr->region_count > DISK_REGIONS_MAX) {
		cm_err_set(err, "%llu regions are too many: use a larger region size",
			   (unsigned long long)ctr->region_count);
		return -E2BIG;
	}
	return 0;
}

static int now_check(struct host *host, const char *uuid, const struct kabi_ctr *ctr,
		     bool *is_known, struct cm_errmsg *err)
{
	const struct mlog *mlog = mlog_find(host, uuid);
	int r;

	r = cmn_check(host->cmn, err);
	if (!r)
		r = cmn_check_room(host->cmn, uuid, err);
	if (r) {
		*err = node_names_expand(host->clu, err->text);
		return r;
	}
	if (!mlog)
		return 0;
	*is_known = true;
	if (mlog->ctr.region_count == ctr->region_count &&
	    mlog->ctr.region_size_sect == ctr->region_size_sect && !strcmp(mlog->ctr.dev, ctr->dev))
		return 0;
	cm_err_set(err, "the log is in use here with %llu regions of %u sectors on %s: deactivate "
		   "the mirror on this node first", (unsigned long long)mlog->ctr.region_count,
		   mlog->ctr.region_size_sect, mlog->ctr.dev[0] ? mlog->ctr.dev : "no device");
	return -EBUSY;
}

/* ---- the log device ---- */

static int device_start(struct host *host, struct ctl_conn *conn, const struct ctl_req *req,
			const struct kabi_ctr *ctr)
{
	const char *name = ctl_req_get(req, "name");
	struct preflight *pre = calloc(1, sizeof(*pre));

	if (!pre)
		return -ENOMEM;
	pre->host = host;
	pre->conn = conn;
	pre->check.ctr = *ctr;
	pre->check.is_local = host->is_local;
	memcpy(pre->check.machine_id, host->id.machine_id, sizeof(pre->check.machine_id));
	(void)snprintf(pre->check.uuid, sizeof(pre->check.uuid), "%s", ctl_req_get(req, "uuid"));
	pre->check.is_running = cmn_is_log_run(host->cmn, pre->check.uuid);
	(void)snprintf(pre->name, sizeof(pre->name), "%s", name && *name ? name : ctr->dev);
	list_add_tail(&host->preflights, &pre->link);
	probe_start(pre);
	preflights_advance(host, loop_now_ms(host->loop));
	return 0;
}

static void thread_start(struct preflight *pre)
{
	pre->result = helper_create(pre->host->helpers, "cm-preflight", &pre->helper);
	if (pre->result) {
		cm_err_set(&pre->check.err, "log %s cannot be examined: %s", pre->name,
			   cm_strerror(pre->result));
		preflight_end(pre);
	} else if (helper_start(pre->helper, device_run, device_done, pre)) {
		CM_UNREACHABLE();
	}
}

/* Without that process, or with a file (in tests), the thread has to do. */
static void probe_start(struct preflight *pre)
{
	pre->late_ms = loop_now_ms(pre->host->loop) + ANSWER_MS;
	for_each_leg(nr, pre->check.ctr.legs.set.logs) {
		struct offside_job job = {.op = OFFSIDE_READ};
		struct probe *probe = &pre->probe[nr];
		char name[KABI_DEV_MAX];

		log_copy_name(&pre->check.ctr, nr, name);
		if (strlen(name) >= sizeof(job.dev))
			continue;
		memcpy(job.dev, name, strlen(name) + 1);
		probe->pre = pre;
		probe->job = offside_start(pre->host->off, &job, probe_done, probe);
		if (probe->job)
			pre->check.unreadable |= leg_bit(nr);
	}
}

/* An error is told by the thread, in its words. */
static void probe_done(void *ctx, int result)
{
	const struct probe *probe = ctx;
	struct preflight *pre = probe->pre;

	(void)result;
	pre->check.unreadable &= ~leg_bit((uint32_t)(probe - pre->probe));
	preflights_advance(pre->host, loop_now_ms(pre->host->loop));
}

/* Returns false, with the error, if no copy has answered. */
static bool probes_end(struct preflight *pre)
{
	pre->late_ms = 0;
	for_each_leg(nr, pre->check.unreadable)
		offside_forget(pre->host->off, pre->probe[nr].job);
	if (pre->check.unreadable != pre->check.ctr.legs.set.logs)
		return true;
	pre->result = -ETIMEDOUT;
	cm_err_set(&pre->check.err, "log %s does not answer for %u s: a path to it hangs",
		   pre->name, ANSWER_MS / 1000);
	return false;
}

/* All probe at once, so a device that hangs delays no other. The threads go to the oldest. */
static void preflights_advance(void *ctx, uint64_t now_ms)
{
	uint64_t next_ms = LOOP_NEVER;
	struct list *link, *ahead;
	struct host *host = ctx;
	uint32_t threads = 0;

	list_for_each(link, &host->preflights)
		threads += list_entry(link, struct preflight, link)->helper != NULL;
	list_for_each_safe(link, ahead, &host->preflights) {
		struct preflight *pre = list_entry(link, struct preflight, link);

		if (pre->helper)
			continue;
		if (pre->check.unreadable && now_ms < pre->late_ms) {
			next_ms = pre->late_ms < next_ms ? pre->late_ms : next_ms;
		} else if ((pre->late_ms && !probes_end(pre)) || ctl_is_closed(pre->conn)) {
			preflight_end(pre);
		} else if (threads < THREADS_MAX) {
			threads++;
			thread_start(pre);
		}
	}
	host->preflight_timer.fn = preflights_advance;
	host->preflight_timer.ctx = host;
	loop_timer_set(host->loop, &host->preflight_timer, next_ms);
}

static void device_run(void *job)
{
	struct preflight *pre = job;

	pre->result = log_check_run(&pre->check);
	if (pre->result)
		cm_err_wrap(&pre->check.err, "log %s", pre->name);
}

static void preflight_end(struct preflight *pre)
{
	list_del(&pre->link);
	pre->check.err = node_names_expand(pre->host->clu, pre->check.err.text);
	reply(pre->host, pre->conn, pre->result, &pre->check.err,
	      pre->check.is_running ? NULL : pre->check.slot);
	free(pre);
}

static void device_done(void *job)
{
	struct preflight *pre = job;
	struct host *host = pre->host;

	helper_destroy(pre->helper);
	preflight_end(pre);
	preflights_advance(host, loop_now_ms(host->loop));
}
