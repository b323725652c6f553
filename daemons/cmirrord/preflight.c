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
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/store/bdev.h"

#define PREFLIGHTS_MAX	8u	/* at the same time */
#define LOOKS		3u	/* at a log that looks damaged: another node may be writing it */
#define LOOK_WAIT_NS	100000000
#define ANSWER_MS	15000u	/* of the device */
#define NAME_BYTES	300u	/* "VG/LV" of a log */

struct preflight {
	struct host *host;
	struct ctl_conn *conn;
	struct helper *helper;
	struct loop_timer timer;
	uint64_t probe_job;		/* offside */
	char uuid[KABI_UUID_BYTES];
	struct kabi_ctr ctr;
	char name[NAME_BYTES];		/* how people know the log */
	bool is_local, is_run;		/* the log, by any node */
	uint8_t machine_id[16];
	int result;
	struct cm_errmsg err;
};

static int ctr_from(const struct ctl_req *req, struct kabi_ctr *ctr, struct cm_errmsg *err);
static int now_check(struct host *host, const char *uuid, const struct kabi_ctr *ctr,
		     bool *is_known, struct cm_errmsg *err);
static int device_start(struct host *host, struct ctl_conn *conn, const struct ctl_req *req,
			const struct kabi_ctr *ctr);
static void probe_start(struct preflight *pre);
static void probe_done(void *ctx, int result, uint32_t failed);
static void probe_late(void *ctx, uint64_t now_ms);
static void device_run(void *job);
static void device_done(void *job);
static int device_check(struct preflight *pre);
static int log_read(int fd, const struct disk_geom *geom, const char *uuid, struct disk_log *log,
		    struct cm_errmsg *err);
static int superblock_check(struct preflight *pre, const struct disk_geom *geom,
			    const struct disk_sb *sb);

/* Which client the table shall be loaded with. */
static void good(struct host *host, struct ctl_conn *conn)
{
	ctl_ok(conn);
	ctl_put(conn, "client", "%s", host->kmc ? "kmod" : "connector");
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
	/* Loaded since we started? To ask for one that is not there runs modprobe, in the kernel,
	 * and waits for the disk that it is on. */
	if (!r && !access("/sys/module/dm_log_cmirror", F_OK))
		r = host_kmod_open(host, &err);
	if (!r)
		r = now_check(host, uuid, &ctr, &is_known, &err);
	if (!r && !is_known && ctr.dev[0]) {
		r = device_start(host, conn, req, &ctr);
		if (!r)
			return;		/* device_done() answers */
		cm_err_set(&err, "log device %s cannot be looked at: %s", ctr.dev, cm_strerror(r));
	}
	if (r)
		ctl_error(conn, r, "%s", err.text);
	else
		good(host, conn);
	ctl_end(conn);
}

/* Through the CTR line that will be loaded: what is refused there is refused here, in the same
 * words. */
static int ctr_from(const struct ctl_req *req, struct kabi_ctr *ctr, struct cm_errmsg *err)
{
	const char *type = ctl_req_get(req, "type"), *dev = ctl_req_get(req, "logdev");
	const char *legs = ctl_req_get(req, "legs");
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
	len = snprintf(line, sizeof(line), "%llu %s %s %llu gen=%llu%s%s",
		       (unsigned long long)len_sect, type ? type : "clustered-disk", dev ? dev : "",
		       (unsigned long long)region_size_sect, (unsigned long long)gen,
		       legs ? " legs=" : "", legs ? legs : "");
	if (len < 0 || (size_t)len >= sizeof(line)) {
		cm_err_set(err, "arguments too long");
		return -EINVAL;
	}
	if (kabi_ctr_parse(line, ctr, err))
		return -EINVAL;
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
	if (r)
		return r;
	if (!mlog) {
		if (host->mlog_count < CML_LOGS_MAX)
			return 0;
		cm_err_set(err, "%u logs are active on this node, the most there can be",
			   CML_LOGS_MAX);
		return -ENOSPC;
	}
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
	struct preflight *pre;
	int r;

	if (host->preflight_count == PREFLIGHTS_MAX)
		return -EBUSY;
	pre = calloc(1, sizeof(*pre));
	if (!pre)
		return -ENOMEM;
	r = helper_create(host->helpers, "cm-preflight", &pre->helper);
	if (r) {
		free(pre);
		return r;
	}
	pre->host = host;
	pre->conn = conn;
	pre->ctr = *ctr;
	pre->is_local = host->is_local;
	pre->is_run = cmn_is_log_run(host->cmn, ctl_req_get(req, "uuid"));
	memcpy(pre->machine_id, host->id.machine_id, sizeof(pre->machine_id));
	(void)snprintf(pre->uuid, sizeof(pre->uuid), "%s", ctl_req_get(req, "uuid"));
	(void)snprintf(pre->name, sizeof(pre->name), "%s", name && *name ? name : ctr->dev);
	host->preflight_count++;
	probe_start(pre);
	return 0;
}

/* Without that process, or with a file (in tests), the thread has to do. */
static void probe_start(struct preflight *pre)
{
	struct offside_job job = {.op = OFFSIDE_READ, .dev_count = 1};

	pre->timer = (struct loop_timer){.fn = probe_late, .ctx = pre};
	if (strlen(pre->ctr.dev) < sizeof(job.dev[0])) {
		memcpy(job.dev[0], pre->ctr.dev, strlen(pre->ctr.dev) + 1);
		pre->probe_job = offside_start(pre->host->off, &job, probe_done, pre);
	}
	if (pre->probe_job)
		loop_timer_set(pre->host->loop, &pre->timer,
			       loop_now_ms(pre->host->loop) + ANSWER_MS);
	else if (helper_start(pre->helper, device_run, device_done, pre))
		CM_UNREACHABLE();
}

/* An error is told by the thread, in its words. */
static void probe_done(void *ctx, int result, uint32_t failed)
{
	struct preflight *pre = ctx;

	(void)result;
	(void)failed;
	loop_timer_set(pre->host->loop, &pre->timer, LOOP_NEVER);
	if (helper_start(pre->helper, device_run, device_done, pre))
		CM_UNREACHABLE();
}

static void probe_late(void *ctx, uint64_t now_ms)
{
	struct preflight *pre = ctx;

	(void)now_ms;
	offside_forget(pre->host->off, pre->probe_job);
	pre->result = -ETIMEDOUT;
	cm_err_set(&pre->err, "log %s does not answer for %u s: a path to it hangs", pre->name,
		   ANSWER_MS / 1000);
	device_done(pre);
}

static void device_run(void *job)
{
	struct preflight *pre = job;

	pre->result = device_check(pre);
	if (pre->result)
		cm_err_wrap(&pre->err, "log %s", pre->name);
}

static void device_done(void *job)
{
	struct preflight *pre = job;

	pre->host->preflight_count--;
	loop_timer_del(pre->host->loop, &pre->timer);
	helper_destroy(pre->helper);
	if (pre->result)
		ctl_error(pre->conn, pre->result, "%s", pre->err.text);
	else
		good(pre->host, pre->conn);
	ctl_end(pre->conn);
	free(pre);
}

static int device_check(struct preflight *pre)
{
	static const struct timespec wait = {.tv_nsec = LOOK_WAIT_NS};
	struct disk_geom geom;
	struct disk_log log;
	uint64_t bytes = 0;
	unsigned int i;
	int fd, r;

	r = bdev_open(pre->ctr.dev, O_RDONLY | O_DIRECT, &fd, &pre->err);
	if (r)
		return r;
	r = bdev_size(fd, &bytes);
	if (r) {
		cm_err_set(&pre->err, "%s", cm_strerror(r));
		goto out;
	}
	r = disk_geom_init(&geom, bytes, pre->ctr.region_count, pre->ctr.region_size_sect,
			   DISK_SLOTS_MAX, &pre->err);
	if (r)
		goto out;
	for (i = 0, r = -EAGAIN; r && i < LOOKS; i++) {
		if (i)
			nanosleep(&wait, NULL);
		r = log_read(fd, &geom, pre->uuid, &log, &pre->err);
	}
	if (!r && log.kind == DISK_LOG_OURS)
		r = superblock_check(pre, &geom, &log.sb);
out:
	close(fd);
	return r;
}

/* What cannot be read is zeros, which no superblock is. */
static int page_read(int fd, uint64_t off, uint8_t *page)
{
	ssize_t got = pread(fd, page, DISK_PAGE_BYTES, (off_t)off);

	if (got == DISK_PAGE_BYTES)
		return 0;
	memset(page, 0, DISK_PAGE_BYTES);
	return got < 0 ? -errno : -EIO;
}

/* Does the founder know who is right without the other copy? As doubt() of cml_decide.c. */
static bool is_one_copy_enough(const uint8_t *block0, const struct disk_log *log,
			       const struct disk_geom *geom, const char *uuid)
{
	struct disk_classic classic;

	if (log->kind != DISK_LOG_OURS)
		return log->kind == DISK_LOG_CLASSIC;
	disk_classic_decode(block0, uuid, &classic);
	return !disk_sb_match(&log->sb, geom, uuid) && log->sb.epoch == classic.epoch &&
	       log->sb.state != DISK_SB_CLEAN;
}

/*
 * The header before the superblocks, as disk_log_look() wants it. Its errors, or the read's errno.
 * One bad sector is what the second copy is for, and the activation's write is what mends it.
 */
static int log_read(int fd, const struct disk_geom *geom, const char *uuid, struct disk_log *log,
		    struct cm_errmsg *err)
{
	static _Thread_local uint8_t page[3][DISK_PAGE_BYTES] __attribute__((aligned(4096)));
	const uint8_t *const sb_page[2] = {page[1], page[2]};
	int unread[2], r = page_read(fd, 0, page[0]);

	if (!r) {
		unread[0] = page_read(fd, geom->sb_off[0], page[1]);
		unread[1] = page_read(fd, geom->sb_off[1], page[2]);
		r = unread[0] ? unread[0] : unread[1];
		if (!r)
			return disk_log_look(page[0], sb_page, uuid, log, err);
		if (!(unread[0] && unread[1]) && !disk_log_look(page[0], sb_page, uuid, log, err) &&
		    is_one_copy_enough(page[0], log, geom, uuid))
			return 0;
	}
	cm_err_set(err, "cannot be read: %s", cm_strerror(r));
	return r;
}

/* What those who run the log have, this node must have, too. */
static int as_run_check(struct preflight *pre, const struct disk_geom *geom,
			const struct disk_sb *sb)
{
	int r = disk_sb_match(sb, geom, pre->uuid);

	if (r) {
		cm_err_set(&pre->err, "in use with %llu regions of %u sectors, not %llu of %u: "
			   "deactivate the mirror everywhere first",
			   (unsigned long long)sb->region_count, sb->region_size_sect,
			   (unsigned long long)geom->region_count, geom->region_size_sect);
		return r;
	}
	if (sb->legs_hash && pre->ctr.legs_hash &&
	    (sb->legs_hash != pre->ctr.legs_hash || sb->gen != pre->ctr.gen)) {
		cm_err_set(&pre->err, "active with generation %u of the legs, not %u: refresh this "
			   "node's metadata, or deactivate the mirror everywhere first", sb->gen,
			   pre->ctr.gen);
		return -ESTALE;
	}
	return 0;
}

/*
 * If nobody runs it a superblock that is active is of nodes that have crashed. Their mirror may
 * have got other legs or another length since, by stock lvm: the founder takes all for out of sync.
 */
static int superblock_check(struct preflight *pre, const struct disk_geom *geom,
			    const struct disk_sb *sb)
{
	uint32_t i;
	int r;

	if (sb->state != DISK_SB_ACTIVE)
		return 0;	/* it will be rebuilt */
	r = pre->is_run ? as_run_check(pre, geom, sb) : 0;
	if (r)
		return r;
	for (i = 0; pre->is_local && i < sb->slot_count; i++)
		if (sb->slot[i].state == DISK_SLOT_RUNNING &&
		    memcmp(sb->slot[i].machine_id, pre->machine_id, sizeof(pre->machine_id))) {
			cm_err_set(&pre->err, "in use by node %u, another machine: start the "
				   "cluster software here", sb->slot[i].nodeid);
			return -EBUSY;
		}
	return 0;
}
