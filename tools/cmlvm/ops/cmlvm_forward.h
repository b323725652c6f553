/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_forward.h - a command for an LV that is exclusive on another node runs on that node.
 *
 * Device names differ between nodes, so PVs travel as UUIDs. No command is forwarded twice.
 */
#ifndef CM_CMLVM_FORWARD_H
#define CM_CMLVM_FORWARD_H

#include "tools/cmlvm/ops/cmlvm_users.h"

#define NOT_FORWARDED (-1)

/* False if the command for @lv is to run here. */
bool forward_target(const struct vg_lv *lv, const struct opts *opts, struct lv_user *node);
/* The same for the node that uses the thin pool of @lv. */
bool forward_pool_target(const struct vg_lv *lv, const struct opts *opts, struct lv_user *node);
/*
 * Runs @command for @lv, which is the first argument of @opts, or the --name of pvmove. The other
 * arguments are PVs. Returns the exit code, or NOT_FORWARDED.
 */
int forward_run(const char *command, const struct vg_lv *lv, const struct opts *opts);
/* The same with all @lvs in place of that argument, unless one of them is exclusive here. */
int forward_run_set(const char *command, const struct vg_lv *lvs, size_t count,
		    const struct opts *opts);
/* The same on @node, which forward_target() has found. */
int forward_run_on(const struct lv_user *node, const char *command, const struct vg_lv *lvs,
		   size_t count, const struct opts *opts);
/* forward_run() for an lvcreate, if it takes a thin snapshot. */
int forward_thin_snapshot(const struct opts *opts);
/* On that node: the command line for @argv, which begins with the VG. False after a message. */
bool forward_receive(char **argv, struct args *words);
bool forward_is_received(void);

#endif
