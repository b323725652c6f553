/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mlog.c - the log types clustered-disk and clustered-core, from CTR to DTR.
 *
 * A CTR opens the log device and reads its size, no more: it may come long before the RESUME, while
 * the device still belongs to the table that runs.
 */
#include "daemons/cmirrord/host.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/real_layer.h"
#include "lib/daemon/lg.h"

static int mlog_ctr_stock(void *ctx, const struct kabi_req *req, void **log_out,
			  struct cm_errmsg *err);
static void mlog_ctr_again(struct reg_inst *inst);
static void mlog_dtr(void *ctx, struct reg_inst *inst);
static void mlog_request(void *ctx, struct reg_inst *inst, const struct kabi_req *req);
static uint32_t mlog_region_size_sect(void *ctx, const struct reg_inst *inst);
typedef int instance_add_fn(struct cml *log, uint64_t luid, const struct kabi_ctr *ctr,
			    struct cm_errmsg *err);
static int mlog_ctr(struct host *host, const struct kabi_req *req, instance_add_fn *add,
		    struct mlog **out, bool *is_replay, struct cm_errmsg *err);
static int luid_add(struct mlog *mlog, uint64_t luid);
static int mlog_same(const struct mlog *mlog, const struct kabi_ctr *ctr, struct cm_errmsg *err);
static int mlog_create(struct host *host, const struct kabi_req *req, const struct kabi_ctr *ctr,
		       bool has_run, struct mlog **out, struct cm_errmsg *err);
static int mlog_open(struct mlog *mlog, const struct kabi_req *req, bool has_run,
		     struct cm_errmsg *err);
static int core_open(struct mlog *mlog, bool has_run, struct cm_errmsg *err);
static void subject_set(struct mlog *mlog);
static void store_ready(void *ctx, int fd, uint32_t events);
static void table_found(void *ctx);
static void legs_known(void *ctx, bool known);
static void legs_flushed(void *ctx, uint64_t id, int result);
static void legs_failed(void *ctx, uint32_t legs);
static void legs_lag(void *ctx, uint32_t legs);

static const struct outside_callbacks outside_callbacks = {
	.legs_known = legs_known,
	.flushed = legs_flushed,
	.legs_failed = legs_failed,
	.legs_lag = legs_lag,
	.found = table_found,
};

void mlog_types_init(struct host *host)
{
	host->type_disk = (struct log_type){
		.word = "clustered-disk", .ctx = host, .ctr = mlog_ctr_stock, .dtr = mlog_dtr,
		.ctr_again = mlog_ctr_again,
		.request = mlog_request, .region_size_sect = mlog_region_size_sect,
	};
	host->type_core = host->type_disk;
	host->type_core.word = "clustered-core";
	retire_type_init(host);
}

struct mlog *mlog_find(struct host *host, const char *uuid)
{
	const struct cml *cml = cmn_find(host->cmn, uuid);

	return cml ? mlog_of(cml) : NULL;
}

struct mlog *mlog_of(const struct cml *cml)
{
	return cml_owner(cml);
}

/* ---- the type's operations ---- */

static int mlog_ctr_stock(void *ctx, const struct kabi_req *req, void **log_out,
			  struct cm_errmsg *err)
{
	struct mlog *mlog;
	bool is_replay;
	int r;

	/* The luid is an address: any earlier table that had it is gone, with or without a DTR. */
	if (!req->is_replay)
		orphan_dtr(ctx, req->uuid, req->luid);
	r = mlog_ctr(ctx, req, cml_instance_add, &mlog, &is_replay, err);
	if (r)
		return r;
	if (req->is_replay && !is_replay)	/* the file of a former process is lost */
		cml_instance_again(mlog->cml, req->luid);
	if (!log_copies_are_exclusive(&mlog->copies))
		lg_line(LG_WARN, mlog->subject,
			"log device %s is open elsewhere: until this mirror is deactivated, no "
			"lock stops /usr/sbin/lvchange --refresh, which loses data",
			mlog->ctr.dev);
	*log_out = mlog;
	return 0;
}

int mlog_ctr_kmod(struct host *host, const struct kabi_req *req, struct mlog **out,
		  struct cm_errmsg *err)
{
	bool is_replay;

	return mlog_ctr(host, req, cml_instance_add_kmod, out, &is_replay, err);
}

/* The log that is there; or a new one, which has of one of another shape what people know of it. */
static int mlog_get(struct host *host, const struct kabi_req *req, const struct kabi_ctr *ctr,
		    struct mlog **out, struct cm_errmsg *err)
{
	struct cml_throttles throttles;
	uint64_t resync_since_s;
	bool has_run;
	int r;

	*out = mlog_find(host, req->uuid);
	if (!*out)
		return mlog_create(host, req, ctr, false, out, err);
	cml_throttles_get((*out)->cml, &throttles);
	resync_since_s = (*out)->resync.since_s;
	has_run = cml_has_run((*out)->cml);
	if (!retire_for(*out, ctr))
		return mlog_same(*out, ctr, err);
	r = mlog_create(host, req, ctr, has_run, out, err);
	if (r)
		return r;
	cml_throttles_put((*out)->cml, &throttles);
	(*out)->resync.since_s = resync_since_s;
	return 0;
}

static int mlog_ctr(struct host *host, const struct kabi_req *req, instance_add_fn *add,
		    struct mlog **out, bool *is_replay, struct cm_errmsg *err)
{
	struct kabi_ctr ctr;
	struct mlog *mlog;
	int r;

	if (kabi_ctr_parse(req->args, &ctr, err))
		return -EINVAL;
	r = mlog_get(host, req, &ctr, &mlog, err);
	if (r)
		return r;
	*is_replay = persist_has_luid(&mlog->persist, req->luid);
	/* "nosync" was about what the legs held then, and we do not know what has run since. */
	if (*is_replay || req->is_replay)
		ctr.sync = KABI_SYNC_DEFAULT;
	else
		cml_instance_forget(mlog->cml, req->luid);
	r = add(mlog->cml, req->luid, &ctr, err);
	if (!r)
		r = luid_add(mlog, req->luid);
	if (r) {
		host->has_chores = true;	/* a log just made for it goes again */
		return r;
	}
	mlog->inst_count++;
	host_legs_touch(mlog);
	outside_quiet(mlog->outside, false);
	orphan_luid_gone(host, req->uuid, req->luid);
	lg_line(LG_INFO, mlog->subject, "%s: %llu regions of %u KiB%s%s",
		*is_replay ? "table of a previous cmirrord" : "table loaded",
		(unsigned long long)ctr.region_count, ctr.region_size_sect / 2,
		ctr.dev[0] ? ", log device " : ", core log", ctr.dev);
	*out = mlog;
	return 0;
}

/* Places of tables that were loaded and never resumed, or were suspended, and have not come back
 * are given up when there is no other. */
static int luid_add(struct mlog *mlog, uint64_t luid)
{
	const struct persist_head *head = mlog->persist.head;
	const struct reg_inst *inst;
	uint32_t i;

	if (!persist_luid_add(&mlog->persist, luid))
		return 0;
	for (i = 0; i < CML_LUIDS_MAX; i++) {
		inst = registry_find(mlog->host->registry, mlog->uuid, head->luid[i]);
		if (!head->is_running[i] && (!inst || retire_is_of(inst)))
			persist_luid_del(&mlog->persist, head->luid[i]);
	}
	return persist_luid_add(&mlog->persist, luid);
}

/* cml_instance_add() compares the geometry; this the rest. */
static int mlog_same(const struct mlog *mlog, const struct kabi_ctr *ctr, struct cm_errmsg *err)
{
	if (strcmp(mlog->ctr.type_word, ctr->type_word)) {
		cm_err_set(err, "in use here as %s, cannot be %s at the same time",
			   mlog->ctr.type_word, ctr->type_word);
		return -EBUSY;
	}
	if (strcmp(mlog->ctr.dev, ctr->dev)) {
		cm_err_set(err, "in use here with log device %s, cannot be on %s at the same time",
			   mlog->ctr.dev, ctr->dev);
		return -EBUSY;
	}
	if (mlog->ctr.legs_hash && ctr->legs_hash && mlog->ctr.legs_hash != ctr->legs_hash) {
		cm_err_set(err,
			   "in use here with other legs: suspend the mirror on all nodes first");
		return -EBUSY;
	}
	if (memcmp(&mlog->ctr.legs.set, &ctr->legs.set, sizeof(ctr->legs.set)) != 0 ||
	    memcmp(mlog->ctr.legs.log, ctr->legs.log, sizeof(ctr->legs.log)) != 0) {
		cm_err_set(err, "in use here with other legs or other log copies: suspend the "
			   "mirror on all nodes first");
		return -EBUSY;
	}
	return 0;
}

static void mlog_ctr_again(struct reg_inst *inst)
{
	struct mlog *mlog = inst->log;

	cml_instance_again(mlog->cml, inst->luid);
}

static void mlog_dtr(void *ctx, struct reg_inst *inst)
{
	struct host *host = ctx;
	struct mlog *mlog = inst->log;

	CM_ASSERT(!host->is_stepping && mlog->inst_count);
	host->is_stepping = true;
	cmn_instance_del(host->cmn, mlog->cml, inst->luid, loop_now_ms(host->loop), host_emit,
			 host);
	host->is_stepping = false;
	persist_luid_del(&mlog->persist, inst->luid);
	mlog->inst_count--;
	host_legs_touch(mlog);
	if (!mlog->inst_count)
		outside_quiet(mlog->outside, true);
	host->has_chores = true;
}

static void mlog_request(void *ctx, struct reg_inst *inst, const struct kabi_req *req)
{
	struct mlog *mlog = inst->log;
	struct cmn_event ev = {.type = CMN_EV_KERNEL, .log = mlog->cml, .req = req};

	host_legs_touch(mlog);
	mlog->watch.write_errors += req->type == KABI_SET_REGION_SYNC && !req->in_sync;
	if (!rest_answers(ctx, inst, req))
		host_step(ctx, &ev);
}

static uint32_t mlog_region_size_sect(void *ctx, const struct reg_inst *inst)
{
	const struct mlog *mlog = inst->log;

	(void)ctx;
	return mlog->ctr.region_size_sect;
}

/* ---- life ---- */

static int mlog_create(struct host *host, const struct kabi_req *req, const struct kabi_ctr *ctr,
		       bool has_run, struct mlog **out, struct cm_errmsg *err)
{
	struct mlog *mlog;
	int r;

	if (host->mlog_count == CML_LOGS_MAX) {
		cm_err_set(err, "%u logs are active on this node already, which is the maximum",
			   CML_LOGS_MAX);
		return -ENOSPC;
	}
	mlog = calloc(1, sizeof(*mlog));
	if (!mlog) {
		cm_err_set(err, "no memory");
		return -ENOMEM;
	}
	mlog->host = host;
	mlog->ctr = *ctr;
	memcpy(mlog->uuid, req->uuid, sizeof(mlog->uuid));
	mlog_own_name(req->uuid, mlog->own_name);
	r = mlog_open(mlog, req, has_run, err);
	if (r) {
		mlog_free(mlog);
		return r;
	}
	subject_set(mlog);
	host->mlog[host->mlog_count++] = mlog;
	*out = mlog;
	return 0;
}

static int mlog_open(struct mlog *mlog, const struct kabi_req *req, bool has_run,
		     struct cm_errmsg *err)
{
	struct host *host = mlog->host;
	uint64_t size_sect;
	int r;

	if (mlog->ctr.region_count > DISK_REGIONS_MAX) {
		for (size_sect = mlog->ctr.region_size_sect;
		     (mlog->ctr.len_sect - 1) / size_sect >= DISK_REGIONS_MAX; size_sect *= 2)
			;
		cm_err_set(err, "%llu regions are too many: use a region size of at least %llu KiB",
			   (unsigned long long)mlog->ctr.region_count,
			   (unsigned long long)size_sect / 2);
		return -E2BIG;
	}
	r = log_copies_open(&mlog->copies, &mlog->ctr, host->loop, store_ready, mlog, err);
	if (r) {
		cm_err_wrap(err, "log device");
		return r;
	}
	r = persist_open(host->run_dir, mlog->uuid, req->args,
			 cml_persist_bytes(mlog->ctr.region_count), &mlog->persist, err);
	if (r)
		return r;
	r = core_open(mlog, has_run, err);
	if (r)
		return r;
	/*
	 * The former process may have been coordinator, and its oos lock has outlived it. The node
	 * that took over waits for that lock before it tells us anything, so it goes now. No write
	 * of the former process can be under way: it did not end before its last one had. Whoever
	 * owns the lock next, perhaps we, reads the disk first.
	 */
	if (mlog->persist.is_old)
		clu_disown(host->clu, mlog->own_name);
	r = outside_create(host->outside_hub, mlog->uuid, &outside_callbacks, mlog, &mlog->outside);
	if (r)
		cm_err_set(err, "helper threads: %s", cm_strerror(r));
	return r;
}

static int core_open(struct mlog *mlog, bool has_run, struct cm_errmsg *err)
{
	struct cml_config config = {
		.is_core = !mlog->copies.legs,
		.dev_bytes = log_copies_size_bytes(&mlog->copies),
		.has_run = has_run,
		.owner = mlog,
		.ctr = mlog->ctr,
		.domains = legs_placement_map(&mlog->persist.head->placement, &mlog->ctr.legs.set),
		.persist = mlog->persist.core,
		.persist_is_old = mlog->persist.is_old,
	};
	struct cml *cml;
	int r;

	memcpy(config.uuid, mlog->uuid, sizeof(config.uuid));
	r = witness_open(mlog->host->witnesses, mlog->uuid, &config.witness, &mlog->witness);
	if (r) {
		cm_err_set(err, "witness file: %s", cm_strerror(r));
		return r;
	}
	r = cml_create(&config, &cml, err);
	if (r == CM_E_DISK_GEOMETRY || r == CM_E_KABI_ARGS)
		return -EINVAL;
	if (r == CM_E_DISK_SPACE)
		return -ENOSPC;
	if (r)
		return r < -999 ? -EBUSY : r;
	r = cmn_proxy_reserve(mlog->host->cmn, HOST_PROXY_LOGS);
	if (!r)
		r = cmn_attach(mlog->host->cmn, cml);
	if (r) {
		cml_destroy(cml);
		cm_err_set(err, "log cannot be attached: %s", cm_strerror(r));
		return r;
	}
	mlog->cml = cml;
	return 0;
}

void mlog_free(struct mlog *mlog)
{
	struct host *host = mlog->host;

	if (mlog->watch.is_touched)
		list_del(&mlog->watch.link);
	if (mlog->witness)
		witness_close(mlog->witness);
	if (mlog->outside)
		outside_destroy(mlog->outside);
	if (mlog->cml) {
		cmn_detach(host->cmn, mlog->cml);
		cml_destroy(mlog->cml);
	}
	persist_close(&mlog->persist, mlog->persist.head && persist_has_any(&mlog->persist));
	if (!log_copies_close(&mlog->copies, host->loop))
		lg_line(LG_WARN, mlog->subject, "log device %s does not close: it hangs",
			mlog->ctr.dev);
	free(mlog);
}

void mlog_chores(struct host *host)
{
	struct mlog *mlog;
	uint32_t i = 0;

	host->has_chores = false;
	while (i < host->mlog_count) {
		mlog = host->mlog[i];
		if (mlog->must_rescan) {
			mlog->must_rescan = false;
			outside_resumed(mlog->outside, mlog->ctr.dev);
		}
		if (mlog->inst_count) {
			i++;
			continue;
		}
		/* Late events name their log: first these. */
		if (!cml_is_idle(mlog->cml) || host->late_count) {
			host->has_chores = true;
			i++;
			continue;
		}
		lg_line(LG_INFO, mlog->subject, "closed");
		host->mlog[i] = host->mlog[--host->mlog_count];
		mlog_free(mlog);
	}
}

void mlog_instances_forget(struct mlog *mlog)
{
	const struct persist_head *head = mlog->persist.head;
	struct host *host = mlog->host;
	uint32_t i;

	for (i = 0; i < CML_LUIDS_MAX; i++) {
		if (!head->luid[i] || !cml_instance_known(mlog->cml, head->luid[i]))
			continue;
		host->is_stepping = true;
		cmn_instance_del(host->cmn, mlog->cml, head->luid[i], loop_now_ms(host->loop),
				 host_emit, host);
		host->is_stepping = false;
	}
}

bool mlog_drop_all(struct host *host)
{
	bool are_dropped = true;

	/* Logs without running instances: tables that were loaded and never resumed. The kernel
	 * will be answered -ESRCH by the next process and tell it about them. */
	while (host->mlog_count) {
		struct mlog *mlog = host->mlog[--host->mlog_count];

		mlog_instances_forget(mlog);
		if (!cml_is_idle(mlog->cml)) {
			lg_line(LG_WARN, mlog->subject, "left as it is");
			are_dropped = false;	/* the process ends in a moment */
			continue;
		}
		mlog_free(mlog);
	}
	return are_dropped;
}

void mlog_own_name(const char *uuid, char name[HOST_OWN_NAME_BYTES])
{
	(void)snprintf(name, HOST_OWN_NAME_BYTES, "oos:%016llx",
		       (unsigned long long)disk_uuid_hash(uuid));
}

uint32_t mlog_io_count(const struct mlog *mlog)
{
	return log_copies_stats(&mlog->copies).under_way;
}

bool mlog_has_left(const struct mlog *mlog)
{
	static struct cml_status status;	/* some KiB; one thread */

	cml_status(mlog->cml, &status);
	return (status.state == CML_ST_IDLE || status.state == CML_ST_REFUSED) &&
	       !host_legs_is_pinned(mlog);
}

uint32_t mlog_known_running(const struct mlog *mlog)
{
	const struct persist_head *head = mlog->persist.head;
	uint32_t i, count = 0;

	for (i = 0; i < CML_LUIDS_MAX; i++)
		count += head->luid[i] && head->is_running[i] &&
			 registry_find(mlog->host->registry, mlog->uuid, head->luid[i]);
	return count;
}

void mlog_note_running(struct mlog *mlog, uint64_t luid, bool running)
{
	persist_running_set(&mlog->persist, luid, running);
	mlog->has_run |= running;
}

static void subject_set(struct mlog *mlog)
{
	const char *name = outside_name(mlog->outside);
	int name_len = real_layer_top_len(name);
	size_t len = strlen(mlog->uuid);

	(void)snprintf(mlog->subject, sizeof(mlog->subject), "%.*s%s[%s]",
		       name_len < 40 ? name_len : 40, name, *name ? " " : "",
		       mlog->uuid + (len > 8 ? len - 8 : 0));
}

/* ---- from outside ---- */

static void store_ready(void *ctx, int fd, uint32_t events)
{
	struct mlog *mlog = ctx;
	struct host *host = mlog->host;
	struct store *store = log_copies_by_fd(&mlog->copies, fd);
	struct store_done done;

	(void)events;
	while (store_reap(store, &done) == 1) {
		struct cmn_event ev = {
			.type = CMN_EV_DISK_DONE, .log = mlog->cml, .id = done.id,
			.result = done.result,
		};

		host_step(host, &ev);
	}
	host_settle(host);
}

static void table_found(void *ctx)
{
	subject_set(ctx);
}

static void legs_known(void *ctx, bool known)
{
	struct mlog *mlog = ctx;

	host_late(mlog->host, &(struct late){.type = CMN_EV_LEGS_KNOWN, .mlog = mlog,
					     .result = known ? 0 : -ENXIO});
}

static void legs_failed(void *ctx, uint32_t legs)
{
	struct mlog *mlog = ctx;

	host_late(mlog->host,
		  &(struct late){.type = CMN_EV_LEGS_FAILED, .mlog = mlog, .legs = legs});
}

static void legs_lag(void *ctx, uint32_t legs)
{
	struct mlog *mlog = ctx;

	host_late(mlog->host, &(struct late){.type = CMN_EV_LEGS_LAG, .mlog = mlog, .legs = legs});
}

static void legs_flushed(void *ctx, uint64_t id, int result)
{
	struct mlog *mlog = ctx;

	host_late(mlog->host, &(struct late){.type = CMN_EV_LEGS_FLUSHED, .mlog = mlog, .id = id,
					     .result = result});
}
