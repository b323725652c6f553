/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * move_kind.h - pvmove as a kind of LV (doc/internals/pvmove.md). Its actions are "start" (with
 * make=), "finish", "abort" and "unwrap". The last three return -EALREADY if nothing is left to do.
 */
#ifndef CM_CLVMD_MOVE_KIND_H
#define CM_CLVMD_MOVE_KIND_H

#include "daemons/clvmd/transaction/lv_kind.h"

extern const struct lv_kind move_kind;

/* -EBUSY if the LV is being moved, and the command in @w would change its layout. */
int move_check_change(const struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;
#endif
