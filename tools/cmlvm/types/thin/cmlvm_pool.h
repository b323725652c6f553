/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_pool.h - a command's use of a thin pool on this node: its mirrors, its pin, its changes.
 *
 * The order of the locks is the pool's task, its pin, and the VG lock. Nothing is suspended under
 * the VG lock, because the pool needs that lock to grow. The functions that return int return an
 * exit code, after a message.
 */
#ifndef CM_CMLVM_POOL_H
#define CM_CMLVM_POOL_H

#include "lib/activate/pool_task.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

struct open_pool {
	const struct vg_lv *lv;		/* the pool or a volume, which messages name */
	const struct opts *opts;
	struct pool_task task;
	struct thin_pool *pool;		/* as the metadata had it last */
	bool is_open;
	bool keeps_mirrors;		/* They stay active even if no volume is. */
	struct cm_errmsg err;
};

/* Opens the pool of @lv, calls @work, and closes it, whatever @work has left. */
typedef int pool_work_fn(struct open_pool *p, const void *ctx);
int pool_work(const struct vg_lv *lv, const struct opts *opts, pool_work_fn *work, const void *ctx);
/* Prints p->err if @r is a failure. */
int pool_verdict(const struct open_pool *p, int r);

/* LVM, which runs in this process too, takes over the messages of libdevmapper. */
#define DEVICES(p, call) pool_verdict(p, (dmdev_log_to(NULL), (call)))

struct open_pools {
	size_t count;
	struct open_pool at[POOL_TASKS_MAX];
};
#define for_each_pool(p, pools) \
	for (struct open_pool *(p) = (pools)->at; (p) < (pools)->at + (pools)->count; (p)++)

/* Opens the pools of all @lvs. The second function must follow in any case. */
int pools_open(struct open_pools *pools, const struct vg_lv *lvs, size_t count,
	       const struct opts *opts);
int pools_close(struct open_pools *pools, int code);
struct open_pool *pools_find(struct open_pools *pools, const struct vg_lv *lv);

/* Activates a mirror that it needs, such as a template, here. */
int pool_mirror_start(struct open_pool *p, const char *name, const char *dm_uuid);
/* The same for its own two. */
int pool_start(struct open_pool *p);
/* That, and has it run here until it is closed. This ends any interrupted change. */
int pool_claim(struct open_pool *p);
/* Activates its mirrors, and keeps every node from running it until it is closed. */
int pool_hold(struct open_pool *p);
/* Reads the metadata again. The record follows it, and with a pin the devices do too. */
int pool_reread(struct open_pool *p);

/* An edit of thin_edit.h for the pool @p. */
typedef int pool_edit_fn(struct open_pool *p, const void *ctx, const char *text, char **edited,
			 struct cm_errmsg *err);
/* Takes the pool, and carries out the edit as one transaction. */
int pool_change(struct open_pool *p, pool_edit_fn *edit, const void *ctx);
/*
 * The same with one commit for all, and with their snapshots of one instant. The new volumes get
 * @tag, unless it is NULL, only if that has succeeded.
 */
int pools_change(struct open_pools *pools, pool_edit_fn *edit, const void *ctx, const char *tag);

/* These find the pool of @lv, and its mirror with the suffix "_tdata" or "_tmeta". */
int pool_find(const struct vg_lv *lv, const struct opts *opts, struct vg_lv *pool);
int pool_find_mirror(const struct vg_lv *lv, const char *suffix, const struct opts *opts,
		     struct vg_lv *mirror);

#endif
