/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * move_kind.h - pvmove as a kind of LV (doc/internals/pvmove.md). Its actions are "start" (with
 * make=), "finish", "abort" and "unwrap". The last three return -EALREADY if nothing is left to do.
 */
#ifndef CM_CLVMD_MOVE_KIND_H
#define CM_CLVMD_MOVE_KIND_H

#include "daemons/clvmd/lv_kind.h"

extern const struct lv_kind move_kind;
enum record_move move_state_of(const struct mir *mir);

/* Finishes and aborts the moves that are active here, and ends when there are none. */
extern const struct work_ops work_move_watch_ops;
bool move_watch_is_needed(void);

#endif
