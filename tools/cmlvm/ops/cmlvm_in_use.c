/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_in_use.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/process.h"
#include "lib/locking/lvmlockd.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

#define LOCK_RETRIES 15

static struct held_lock {
	struct held_lock *next;
	struct args names;	/* those of struct lvmlockd_lv */
	int fd;
} *held_locks;
static bool has_timed_out;

static void lock_keep(const struct lvmlockd_lv *lv, int fd)
{
	struct held_lock *lock = cmlvm_alloc(1, sizeof(*lock));

	*lock = (struct held_lock){ held_locks, {}, fd };
	args_add_all(&lock->names, lv->vg_name, lv->vg_lock_args, lv->lv_name, lv->lv_uuid,
		     lv->lv_lock_args);
	held_locks = lock;
}

/* 0: free, or exclusive on this node. -EBUSY: shared on this node. -EAGAIN: in use elsewhere. */
static int lock_probe(const struct vg_lv *lv, const struct opts *opts, bool keeps_lock)
{
	enum lvmlockd_mode mode = LVMLOCKD_UN;
	struct lvmlockd_lv lock;
	struct cm_errmsg err;
	int fd, r;

	if (has_timed_out || !vg_lv_lock(lv, opts, &lock))
		return -ENOLCK;
	if (!lvmlockd_query_lv(&lock, &mode, &err) && mode != LVMLOCKD_UN)
		return mode == LVMLOCKD_SH ? -EBUSY : 0;
	r = lvmlockd_lv_hold(&lock, &fd, &err);
	has_timed_out = r == -ETIMEDOUT;
	if (!r && keeps_lock)
		lock_keep(&lock, fd);
	else if (!r)
		(void)close(fd);
	return r;
}

bool in_use_check(const struct vg_lv *lv, const struct opts *opts, bool keeps_lock)
{
	int r = vg_lv_mode_here(lv) == VG_LV_CLUSTERED ? -EAGAIN : lock_probe(lv, opts, keeps_lock);

	/* A command on another node may hold it for another snapshot. */
	for (int i = 0; r == -EAGAIN && keeps_lock && vg_lv_has_parent(lv) && i < LOCK_RETRIES &&
	     !clvmd_is_active(lv->vg, lv->origin); i++) {
		(void)poll(NULL, 0, 1000);
		r = lock_probe(lv, opts, true);
	}
	return r == -EAGAIN || r == -EBUSY || (r && clvmd_is_active(lv->vg, vg_lv_top(lv)));
}

bool in_use_lock(const struct vg_lv *lv, const struct opts *opts)
{
	return lock_probe(lv, opts, true) != -EAGAIN;
}

bool in_use_holds_locks(void)
{
	return held_locks && !has_timed_out;
}

void in_use_release_locks(void)
{
	while (held_locks) {
		struct held_lock *lock = held_locks;
		char **name = lock->names.word;
		struct lvmlockd_lv lv = { name[0], name[1], name[2], name[3], name[4], NULL };

		held_locks = lock->next;
		lvmlockd_lv_release(&lv, lock->fd);
		args_free(&lock->names);
		free(lock);
	}
}

/* A lock lasts as long as its connection, and lvm closes inherited ones: a child keeps them. */
bool in_use_keep_across_exec(void)
{
	pid_t child;

	if (!held_locks)
		return true;
	child = process_fork((struct process){ .orphan_signal = SIGKILL, .blocks_signals = true });
	if (child < 0)
		(void)fprintf(stderr, "  Cannot keep the LV locks: %s.\n", strerror(errno));
	if (child)
		return child > 0;
	for (;;)
		(void)pause();
}
