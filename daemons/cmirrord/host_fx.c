/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_fx.c - the core's effects. Inside a step: nothing here may call the core.
 */
#include "daemons/cmirrord/host.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/reboot.h>
#include <time.h>
#include <unistd.h>

#include "daemons/cmirrord/node_names.h"
#include "daemons/cmirrord/proxy_notes.h"
#include "lib/daemon/lg.h"

CM_STATIC_ASSERT((int)CMN_LG_ERR == (int)LG_ERR && (int)CMN_LG_DBG == (int)LG_DBG);

static void do_reply(struct host *host, const struct cmn_effect *fx);
static void do_send(struct host *host, const struct cmn_effect *fx);
static void do_disk(struct host *host, const struct cmn_effect *fx);
static void do_witness(const struct cmn_effect *fx);
static void do_own(struct host *host, const struct cmn_effect *fx);
static void do_prove_dead(struct host *host, const struct cmn_effect *fx);
static void do_kill_node(struct host *host, const struct cmn_effect *fx);
static void do_journal(struct host *host, const struct cmn_effect *fx);
static void do_notice(struct host *host, const struct cmn_effect *fx);

static void pv_read_done(void *ctx, int result)
{
	struct pv_read *request = ctx;

	host_late(request->host,
		  &(struct late){ .type = CMN_EV_PV_READ, .id = request->pv, .result = result });
	request->host = NULL;
}

static void do_read_pv(struct host *host, uint32_t pv)
{
	struct offside_job job = { .op = OFFSIDE_READ_PV, .pv = pv };
	struct pv_read *request = host->pv_read;

	while (request->host)
		request++;
	*request = (struct pv_read){ host, pv };
	if (!offside_start(host->off, &job, pv_read_done, request))
		pv_read_done(request, -EAGAIN);
}

void host_emit(void *ctx, const struct cmn_effect *fx)
{
	struct host *host = ctx;

	switch (fx->type) {
	case CMN_FX_KMOD:
		host_kmod_push(host, fx);
		break;
	case CMN_FX_REPLY:
		do_reply(host, fx);
		break;
	case CMN_FX_SEND:
		do_send(host, fx);
		break;
	case CMN_FX_DISK_READ:
	case CMN_FX_DISK_WRITE:
		do_disk(host, fx);
		break;
	case CMN_FX_OWN:
		do_own(host, fx);
		break;
	case CMN_FX_DISOWN:
		clu_disown(host->clu, mlog_of(fx->log)->own_name);
		break;
	case CMN_FX_PROVE_DEAD:
		do_prove_dead(host, fx);
		break;
	case CMN_FX_PROOF_RELEASE:
		clu_proof_release(host->clu, fx->nodeid);
		break;
	case CMN_FX_FLUSH_LEGS:
		outside_flush(mlog_of(fx->log)->outside, fx->id, fx->legs);
		break;
	case CMN_FX_WAKE_KERNEL:
		outside_wake(mlog_of(fx->log)->outside);
		break;
	case CMN_FX_KILL_NODE:
		do_kill_node(host, fx);
		break;
	case CMN_FX_SELF_FENCE:
		host_self_fence(host, fx->text);
		break;
	case CMN_FX_JOURNAL:
		do_journal(host, fx);
		break;
	case CMN_FX_WITNESS:
		do_witness(fx);
		break;
	case CMN_FX_FOREIGN_WITNESS:
		foreign_witness_store(host->foreign_witnesses, fx->summary);
		break;
	case CMN_FX_FETCH_MARKS:
		host_late(host, &(struct late){.type = CMN_EV_MARKS_FETCHED,
					       .mlog = mlog_of(fx->log), .id = fx->luid});
		break;
	case CMN_FX_PROXY_NOTES:
		proxy_notes_store(host->run_dir, host->cmn, fx->notes);
		break;
	case CMN_FX_READ_PV:
		do_read_pv(host, (uint32_t)fx->id);
		break;
	case CMN_FX_NOTICE:
		do_notice(host, fx);
		break;
	}
}

static void do_reply(struct host *host, const struct cmn_effect *fx)
{
	struct mlog *mlog;

	if (fx->log && !fx->reply->error &&
	    (fx->reply->type == KABI_RESUME || fx->reply->type == KABI_POSTSUSPEND)) {
		mlog = mlog_of(fx->log);
		mlog_note_running(mlog, fx->reply->luid, fx->reply->type == KABI_RESUME);
		if (fx->reply->type == KABI_RESUME)
			mlog->must_rescan = host->has_chores = true;
	}
	if (host->is_fenced)
		return;
	if (host_kmod_knows(host, fx->reply->luid))
		host_kmod_reply(host, fx);
	else
		host->kch_ops->reply(host->kch, fx->reply);
}

static void do_send(struct host *host, const struct cmn_effect *fx)
{
	int r = clu_send(host->clu, fx->buf, fx->len_bytes);

	if (!r || r == CM_E_CLU_LOST)
		return;		/* lost: its callback says so */
	/* The core counts on every message it sends: without this one its state would be a guess.
	 * */
	lg_err("message of %zu bytes not sent: %s", fx->len_bytes, cm_strerror(r));
	(void)snprintf(host->lost_reason, sizeof(host->lost_reason),
		       "the queue of cluster messages is full");
	host->is_lost = true;
}

static void do_disk(struct host *host, const struct cmn_effect *fx)
{
	struct mlog *mlog = mlog_of(fx->log);
	struct store *store = mlog->copies.store[fx->leg];
	int r;

	CM_ASSERT(store && fx->len_bytes <= UINT32_MAX);
	if (fx->type == CMN_FX_DISK_WRITE)
		r = store_write(store, fx->id, fx->off, (uint32_t)fx->len_bytes, fx->buf);
	else
		r = store_read(store, fx->id, fx->off, (uint32_t)fx->len_bytes, fx->buf);
	if (r)
		host_late(host, &(struct late){.type = CMN_EV_DISK_DONE, .mlog = mlog,
					       .id = fx->id, .result = r});
}

/* At once: in the queue, a late success could be taken for that of the next record. */
static void witness_done(void *ctx, int result)
{
	struct mlog *mlog = ctx;

	host_step(mlog->host, &(struct cmn_event){ .type = CMN_EV_WITNESS_DONE, .log = mlog->cml,
						   .result = result });
	loop_timer_set(mlog->host->loop, &mlog->host->late_timer, 0);
}

static void do_witness(const struct cmn_effect *fx)
{
	struct mlog *mlog = mlog_of(fx->log);

	witness_store(mlog->witness, fx->record, witness_done, mlog);
}

static void do_own(struct host *host, const struct cmn_effect *fx)
{
	struct mlog *mlog = mlog_of(fx->log);
	int r = clu_own(host->clu, mlog->own_name);

	if (r)
		host_late(host, &(struct late){.type = CMN_EV_OWNED, .mlog = mlog, .result = r});
}

static void do_prove_dead(struct host *host, const struct cmn_effect *fx)
{
	int r = clu_prove_dead(host->clu, fx->nodeid);

	lg_info("waiting for confirmation that %s is fenced", clu_node_name(host->clu, fx->nodeid));
	if (r)
		host_late(host, &(struct late){.type = CMN_EV_DEAD, .nodeid = fx->nodeid,
					       .result = r});
}

static void do_kill_node(struct host *host, const struct cmn_effect *fx)
{
	int r;

	lg_err("%s: having it fenced: %s", clu_node_name(host->clu, fx->nodeid), fx->text);
	r = clu_kill_node(host->clu, fx->nodeid, fx->text);
	if (r == -ENOENT)
		lg_err("%s has left the cluster and is not fenced yet: run cmirrorctl doctor",
		       clu_node_name(host->clu, fx->nodeid));
	else if (r)
		lg_err("%s cannot be fenced from here: %s; reset it by hand",
		       clu_node_name(host->clu, fx->nodeid), cm_strerror(r));
}

static void do_journal(struct host *host, const struct cmn_effect *fx)
{
	lg_line((enum lg_level)fx->level, fx->log ? mlog_of(fx->log)->subject : NULL, "%s",
		node_names_expand(host->clu, fx->text).text);
}

static void do_notice(struct host *host, const struct cmn_effect *fx)
{
	struct notice_now now = {loop_now_ms(host->loop), (uint64_t)time(NULL), host->view.nr};
	struct mlog *mlog = mlog_of(fx->log);
	struct cml_legs_status legs;

	if (fx->notice.kind == CMN_NOTICE_LEG_CHANGED) {
		cml_legs_status(fx->log, &legs);
		notice_leg_changed(&host->notices, mlog->uuid, fx, &legs, &now);
	}
	notice_take(&host->notices, &mlog->resync, mlog->uuid, fx, &now);
}

/* ---- self-fence ---- */

static void file_write(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC);

	if (fd < 0)
		return;
	if (write(fd, text, strlen(text)) < 0) {
		/* the caller has another way */
	}
	close(fd);
}

void host_self_fence(struct host *host, const char *why)
{
	char text[256];

	if (host->is_fenced)
		return;
	host->is_fenced = true;		/* whatever happens below: no answer any more */
	(void)snprintf(text, sizeof(text), "cmirrord: stopping this node: %s\n", why);
	lg_err("STOPPING THIS NODE: %s", why);
	file_write("/dev/kmsg", text);
	host_kmod_hold(host);
	if (!host->may_reboot || host->conf.self_fence == CONF_FENCE_LOG) {
		lg_err("not done (%s%s); its mirrors are no longer served: reboot it",
		       host->may_reboot ? "self_fence = \"log\"" : "provider ",
		       host->may_reboot ? "" : clu_provider(host->clu));
		return;
	}
	file_write("/dev/console", text);
	lg_flush(200);
	/* No sync(): what the page cache still holds must not reach the legs. */
	file_write("/proc/sysrq-trigger", host->conf.self_fence == CONF_FENCE_PANIC ? "c" : "b");
	(void)reboot(RB_AUTOBOOT);
}
