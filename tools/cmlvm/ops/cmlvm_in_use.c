/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_in_use.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/process.h"
#include "lib/locking/lvmlockd.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

static bool holds_locks, has_timed_out;

struct probe {
	const struct vg_lv *lv;
	int result;	/* 0: free, or exclusive on this node. -EAGAIN: in use. */
	int fd;
};

static void lock_probe(void *ctx, const char *line)
{
	enum lvmlockd_mode mode = LVMLOCKD_UN;
	struct probe *probe = ctx;
	char copy[512], *field[2];
	struct cm_errmsg err;
	struct lvmlockd_lv lv = {
		.vg_name = probe->lv->vg, .lv_name = vg_lv_top(probe->lv), .lv_lock_args = "dlm",
	};

	(void)snprintf(copy, sizeof(copy), "%s", line);
	if (!vg_row_split(copy, field, 2))
		return;
	lv.vg_lock_args = field[0];
	lv.lv_uuid = field[1];
	if (!lvmlockd_query_lv(&lv, &mode, &err) && mode != LVMLOCKD_UN)
		probe->result = mode == LVMLOCKD_SH ? -EAGAIN : 0;
	else
		probe->result = lvmlockd_lv_hold(&lv, &probe->fd, &err);
}

bool in_use_check(const struct vg_lv *lv, const struct opts *opts, bool keeps_lock)
{
	struct probe probe = { .lv = lv, .result = -ENOLCK, .fd = -1 };
	char name[2 * VG_NAME_MAX + 2];

	if (vg_lv_mode_here(lv) == VG_LV_CLUSTERED)
		return true;
	(void)snprintf(name, sizeof(name), "%s/%s", lv->vg, vg_lv_top(lv));
	if (!has_timed_out)
		(void)vg_report("lvs", "vg_lock_args,lv_uuid", name, opts, lock_probe, &probe);
	has_timed_out |= probe.result == -ETIMEDOUT;
	if (probe.fd >= 0 && keeps_lock)
		holds_locks = true;
	else if (probe.fd >= 0)
		(void)close(probe.fd);
	return probe.result == -EAGAIN || (probe.result && clvmd_is_active(lv->vg, vg_lv_top(lv)));
}

/* A lock lasts as long as its connection, and lvm closes inherited ones: a child keeps them. */
bool in_use_keep_across_exec(void)
{
	pid_t child;

	if (!holds_locks)
		return true;
	child = process_fork((struct process){ .orphan_signal = SIGKILL, .blocks_signals = true });
	if (child < 0)
		(void)fprintf(stderr, "  Cannot keep the LV locks: %s.\n", strerror(errno));
	if (child)
		return child > 0;
	for (;;)
		(void)pause();
}
