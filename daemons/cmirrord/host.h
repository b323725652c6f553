/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host.h - cmirrord's inside: the core's host. Everything outside becomes an event for the core,
 * the core's effects are done here.
 *
 *	host.c		create, destroy, steps, timers, cluster callbacks
 *	host_fx.c	effects
 *	host_kernel.c	requests of the kernel: which instance, what the host answers itself
 *	host_kmod.c	instances of the module dm-log-cmirror
 *	host_ctl.c	control socket; host_show.c what status, stats and dump print
 *	host_admin.c	its verbs map, throttle and suspect
 *	host_legs.c	its verbs for pins and leg states
 *	host_recovery.c	why recovery waits; the verb confirm-off
 *	mlog.c		the log types clustered-disk and clustered-core: CTR to DTR
 *	rest.c		a log stays at rest while its mirror is changed
 *	retire.c	suspended tables that nobody may need any more
 *	phantom.c	instances that no table has
 *	orphan.c	instances that a former process of this boot left running
 *	preflight.c	would an activation be served?
 *
 * Order: the core emits effects inside a step; nothing that an effect starts may reach the core
 * before the step has ended. What fails at once therefore goes into host->late and is a step of its
 * own.
 *
 * One thread, the loop's.
 */
#ifndef CM_CMIRRORD_HOST_H
#define CM_CMIRRORD_HOST_H

#include <stdbool.h>
#include <stdint.h>

#include "base/err.h"
#include "daemons/cmirrord/foreign_witness.h"
#include "daemons/cmirrord/holder.h"
#include "daemons/cmirrord/host_legs.h"
#include "daemons/cmirrord/identity.h"
#include "daemons/cmirrord/log_copies.h"
#include "daemons/cmirrord/log_news.h"
#include "daemons/cmirrord/notice.h"
#include "daemons/cmirrord/outside.h"
#include "daemons/cmirrord/persist.h"
#include "daemons/cmirrord/registry.h"
#include "daemons/cmirrord/witness_writer.h"
#include "lib/cluster/clu.h"
#include "lib/core/cmn.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/helper.h"
#include "lib/daemon/loop.h"
#include "lib/kernel/kch.h"
#include "lib/kernel/kmc.h"
#include "lib/store/store.h"

#define HOST_PROXY_LOGS	8192u	/* by which the table of witnesses grows */
#define HOST_LATE_MAX		(8 * CML_LOGS_MAX)
#define HOST_OWN_NAME_BYTES	24u
#define HOST_KMOD_FOUND		REGISTRY_INSTS_MAX
#define HOST_DOUBTS_MAX		CML_LOGS_MAX
#define HOST_STICKY_MS		5000u	/* of the module's marks */

struct host;

/* A clustered mirror's log: the core's part and the machine around it. */
struct mlog {
	struct host *host;
	struct cml *cml;
	char uuid[KABI_UUID_BYTES];
	char subject[64]; /* of its journal lines: name, uuid's tail as the kernel shows it */
	struct kabi_ctr ctr;
	struct log_copies copies;
	struct witness *witness;
	struct leg_watch watch;
	struct log_news news;
	struct outside *outside;
	struct persist persist;
	char own_name[HOST_OWN_NAME_BYTES];
	uint32_t inst_count;
	bool has_run;			/* a RESUME of it was answered, by us or before */
	bool must_rescan;		/* a RESUME was answered: the legs may be others */
	struct notice_resync resync;
};

/* What came of an effect at once, kept until the step has ended. */
struct late {
	enum cmn_ev_type type;
	struct mlog *mlog;
	uint32_t nodeid, legs;
	uint64_t id;
	int result;
};

/* An instance of the stock client that may have no table, and its CTR (phantom.c). */
struct doubt {
	uint64_t luid;
	char uuid[KABI_UUID_BYTES];
	char args[KABI_ARGS_MAX + 1];
	uint64_t due_ms;		/* when it has been silent for too long */
	bool is_phantom;		/* it has, and was dropped */
};

struct doubts {
	struct doubt doubt[HOST_DOUBTS_MAX];
	uint32_t count;
	struct loop_timer timer;	/* the next due_ms, or sooner */
};

struct orphan;

struct host {
	struct loop *loop;
	struct conf conf;
	struct identity id;
	bool is_local;			/* provider local */
	bool may_reboot;		/* provider corosync; else a self-fence is a journal line */
	const struct kch_ops *kch_ops;
	struct kch *kch;
	struct persist inbox;
	struct persist usage;		/* struct cmn_usage */
	struct persist proxies;		/* struct cmn_proxies */
	struct persist lost_domains;	/* struct domain_map */
	struct pv_read {
		struct host *host;	/* NULL = free */
		uint32_t pv;
	} pv_read[CMN_PV_READS_MAX];
	struct kmc *kmc;		/* to the module; NULL: not loaded, or not wanted */
	uint64_t kmod_inode;		/* in sysfs, of the module that it is bound to */
	struct reg_inst *kmod[REGISTRY_INSTS_MAX];	/* its instances */
	uint32_t kmod_count;
	struct kmc_instance kmod_found[HOST_KMOD_FOUND];	/* of the question under way */
	uint32_t kmod_found_count;
	struct clu *clu;
	size_t queue_bytes;		/* room for messages when none waits */
	struct cmn *cmn;
	struct registry *registry;
	struct helpers *helpers;
	struct offside *off;
	struct hold *hold;
	struct outside_hub *outside_hub;
	struct foreign_witness *foreign_witnesses;
	struct witness_writer *witnesses;
	struct ctl_conn *removal_conn;	/* waits for witnesses_remove() */
	struct ctl_server *ctl;
	struct leg_requests legs;
	struct log_type type_disk, type_core, type_retired;

	struct mlog *mlog[CML_LOGS_MAX];
	uint32_t mlog_count;
	bool has_chores;		/* a log waits for mlog_chores() */

	struct loop_timer core_timer, late_timer, clu_timer, orphan_timer;
	int clu_fd[CLU_FDS_MAX];
	uint32_t clu_fd_count;
	struct clu_view view;		/* nr 0 = none yet */
	bool has_node_lock;
	bool is_stepping;
	bool is_fenced;			/* self_fence = log: nothing is answered any more */
	bool is_lost;			/* the cluster software is gone */
	char lost_reason[160];

	struct late late[HOST_LATE_MAX];
	uint32_t late_first, late_count;

	struct doubts doubts;
	struct orphan *orphan;		/* list */
	uint32_t orphan_left;		/* running instances that have not come back */
	char run_dir[128];
	struct list preflights;		/* oldest first */
	struct loop_timer preflight_timer;
	uint64_t life;			/* no other process has this number; not 0 */
	struct notices notices;
};

struct host_config {
	struct loop *loop;
	const struct conf *conf;
	const char *provider;
	const struct kch_ops *kch_ops;
	const char *ctl_path;
	const char *run_dir;
	const char *state_dir;		/* borrowed until host_destroy() */
	const char *identity_dir;	/* of identity_read(); usually NULL */
	int offside_fd;			/* of offside_fork(); taken over */
	int channel;			/* to the kernel; taken over */
	int hold_fd;			/* to its holder (holder.h), taken over; -1: none */
	const char *holder_path;
};

/* ---- host.c ---- */

/* Everything but memory locking and readiness. Returns 0 or a code with @err, one line with the
 * cure. */
int host_create(const struct host_config *config, struct host **out,
		struct cm_errmsg *err) CM_MUST_CHECK;
/* Clean end: no log is live. Leaves the cluster. */
void host_destroy(struct host *host);
/* Some log has a running instance, or a write that hangs: then the process ends like a killed one,
 * locks and files stay. */
bool host_has_live(const struct host *host);
bool host_has_log_io(const struct host *host);

/* One event through the core; effects are done before it returns. Not from inside an effect
 * (asserted). */
void host_step(struct host *host, struct cmn_event *ev);
/* After the last step of a round: late events, logs that are done, timers. */
void host_settle(struct host *host);
void host_late(struct host *host, const struct late *late);
void host_view_changed(struct host *host);
void host_orphans_changed(struct host *host);

/* ---- host_fx.c ---- */
void host_emit(void *ctx, const struct cmn_effect *fx);
/* The node's state is stale while its kernel writes: never to be answered from again. */
void host_self_fence(struct host *host, const char *why);

/* ---- host_kernel.c ---- */
void host_kernel_ready(void *ctx, int fd, uint32_t events);
void host_request(struct host *host, const struct kabi_req *req);
void host_reply(struct host *host, const struct kabi_req *req, int error);
/* What the first CTR of an instance of the stock client does, and its DTR; between steps, and with
 * no reply. Returns 0, or negative errno and has said why. */
int host_inst_make(struct host *host, const struct kabi_req *ctr);
void host_inst_drop(struct host *host, struct reg_inst *inst);

/* ---- host_kmod.c ---- */
/* Bind to the module, if it is there and wanted. Also later: it may have been loaded since.
 * Returns 0, or negative errno with @err. */
int host_kmod_open(struct host *host, struct cm_errmsg *err) CM_MUST_CHECK;
/* Notices a module that was loaded, unloaded or replaced since. Loads none. */
int host_kmod_follow(struct host *host, struct cm_errmsg *err) CM_MUST_CHECK;
/* Its instances that are there already. After the cluster was opened. */
void host_kmod_start(struct host *host);
void host_kmod_close(struct host *host);
/* This node is stopped: no write goes on but of what is marked and in sync. */
void host_kmod_hold(struct host *host);
bool host_kmod_knows(const struct host *host, uint64_t luid);
/* The counters of a log's instances of it, added up; all 0 when there are none. Returns how many
 * marks they have. */
uint64_t host_kmod_stats(struct host *host, const struct mlog *mlog, struct cmirror_stats *stats);
/* News that came with the answers to commands: nothing else would wake us for them. Between steps.
 * Returns whether there were any. */
bool host_kmod_settle(struct host *host);
/* What does it want now? Between steps. */
void host_kmod_look(struct host *host, uint64_t luid);
/* Serves a CMN_FX_FETCH_MARKS. Between steps. */
void host_kmod_marks_fetch(struct host *host, const struct mlog *mlog, uint64_t luid);
/* Effects, of an instance of it: inside a step. */
void host_kmod_push(struct host *host, const struct cmn_effect *fx);
void host_kmod_reply(struct host *host, const struct cmn_effect *fx);

/* ---- host_recovery.c ---- */
/* The keys wait_cause, wait_reason and wait_remedy, if recovery is waiting. */
void host_show_wait(struct ctl_conn *conn, const struct mlog *mlog);
/* Takes node=ID. Answers waiting=N: the mirrors with unmerged dirty bits of its old machine. */
void host_confirm_off(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
/* host_witness.c: ends the connection itself, perhaps later. */
void host_witnesses_remove(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);

/* ---- host_ctl.c, host_admin.c, host_show.c ---- */
void host_ctl(void *ctx, struct ctl_conn *conn, const struct ctl_req *req);
void host_admin(struct mlog *mlog, struct ctl_conn *conn, const struct ctl_req *req);
/* Not @asks_kernel: the module is not asked how many marks it has; no leg states are shown. */
void host_show_status(struct host *host, struct ctl_conn *conn, const char *uuid,
		      bool asks_kernel, uint64_t since_ms);
/* All that lib/report reads. With life= of this process, the events after number after=. */
void host_show_report(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
void host_show_stats(struct host *host, struct ctl_conn *conn, const char *uuid);
void host_show_dump(struct host *host, struct ctl_conn *conn, const char *uuid);

/* ---- mlog.c ---- */
void mlog_types_init(struct host *host);
struct mlog *mlog_find(struct host *host, const char *uuid);
struct mlog *mlog_of(const struct cml *cml);	/* never NULL */
/* CTR of an instance of the module; @req as the stock client's would be. Returns 0 or negative
 * errno with @err. */
int mlog_ctr_kmod(struct host *host, const struct kabi_req *req, struct mlog **out,
		  struct cm_errmsg *err) CM_MUST_CHECK;
/* What steps left to do: new tables to look at, logs without instances to free once they are at
 * rest. */
void mlog_chores(struct host *host);
/* The name of the lock over the out-of-sync area of log @uuid. */
void mlog_own_name(const char *uuid, char name[HOST_OWN_NAME_BYTES]);
/* Reads and writes of its device under way. One that hangs with its path lands some day. */
uint32_t mlog_io_count(const struct mlog *mlog);
/* This node is not a member of the log, and is neither joining nor leaving it. */
bool mlog_has_left(const struct mlog *mlog);
/* How many instances of it run that this process knows. */
uint32_t mlog_known_running(const struct mlog *mlog);
/* Before the answer to RESUME (running) and POSTSUSPEND (not): for the next process. */
void mlog_note_running(struct mlog *mlog, uint64_t luid, bool running);
/* All of them, at the clean end. False when one is in the middle of something: the core still has
 * it. */
bool mlog_drop_all(struct host *host);

/* Those of the core; the kernel's go on, and the file tells the next process of them. */
void mlog_instances_forget(struct mlog *mlog);
/* Free a log that is in host->mlog[] no more, or was made in part. Its file in /run stays while the
 * kernel has a table of it: an orphan's, a suspended one, or at our end. */
void mlog_free(struct mlog *mlog);

/* ---- rest.c; of the stock client only ---- */
/* No RESUME of the tables that are suspended now counts any more. Returns 0, or -EBUSY and nothing
 * is changed: the log runs, or is about to. */
int rest_begin(struct mlog *mlog) CM_MUST_CHECK;
/* The next RESUME counts again. */
void rest_end(struct mlog *mlog);
/* Sees each request that is meant for the core. True: it has been answered here instead. */
bool rest_answers(struct host *host, struct reg_inst *inst, const struct kabi_req *req);
/* Does only a mirror that is not suspended ask @req? */
bool rest_is_disproved_by(const struct kabi_req *req);

/* ---- retire.c ---- */
void retire_type_init(struct host *host);
/*
 * A table with @ctr is being loaded. Is it of another shape than the log's, which is at rest? Then
 * the log is closed, its instances are retired, and the caller makes it anew. Else nothing happens.
 */
bool retire_for(struct mlog *mlog, const struct kabi_ctr *ctr);
bool retire_is_of(const struct reg_inst *inst);
/* An instance that we do not know is suspended. Nothing happens when it is known. */
void retire_add(struct host *host, const char *uuid, uint64_t luid);
/* Its table is resumed after all: it is forgotten, so that its kernel tells all anew. */
void retire_undo(struct host *host, struct reg_inst *inst);

/* ---- phantom.c; of the stock client only ---- */
/* An instance was made by @ctr. With HOST_DOUBTS_MAX others in doubt it is believed. */
void phantom_doubt(struct host *host, const struct kabi_req *ctr);
/* Sees each request before its instance is looked for, which it may make again. */
void phantom_request(struct host *host, const struct kabi_req *req);
void phantom_tick(void *ctx, uint64_t now_ms);

/* ---- orphan.c ---- */
/* What a former process of this boot left running, and its locks that nobody needs any more. After
 * clu_create(), before the first view. */
void orphan_scan(struct host *host);
/* Does any file in @run_dir tell of running instances? Their tables are not looked for. */
bool orphan_any(const char *run_dir);
/* Have the kernels of the orphans ask, so that they get to know us. */
void orphan_wake(struct host *host);
/* An instance came back, or ended. Nothing happens for others. */
void orphan_luid_gone(struct host *host, const char *uuid, uint64_t luid);
/* POSTSUSPEND of one that has not come back: it counts until its DTR, but its kernel shall not
 * replay a RESUME for a mere question. Nothing happens for others. */
void orphan_suspended(struct host *host, const char *uuid, uint64_t luid);
/* DTR of an instance that has not come back. */
void orphan_dtr(struct host *host, const char *uuid, uint64_t luid);
void orphan_tick(void *ctx, uint64_t now_ms);
void orphan_destroy(struct host *host);

/* ---- preflight.c ---- */
void preflight_start(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);

#endif
