/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_users.h - which other nodes have an LV active. */
#ifndef CM_CMLVM_USERS_H
#define CM_CMLVM_USERS_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

struct lv_user {
	uint32_t nodeid;
	char name[128];
};

/* Does another node have @lv, or its origin, active exclusively? */
bool users_find_owner(const struct vg_lv *lv, const struct opts *opts, struct lv_user *owner);

/* Does another node have @origin, or a snapshot of it, open? */
bool users_find_opener(const struct vg_lv *origin, struct lv_user *node);

enum users_wait {
	USERS_NONE,
	USERS_LEFT,
	USERS_LATE,	/* the time is up */
	USERS_STAY,	/* or the command is interrupted */
	USERS_UNKNOWN,
};

/*
 * Waits up to @limit_s while other nodes have @lv active, and all of them only temporarily. With
 * @takes_move, a move in the background gives way, because the caller will keep @lv active.
 */
enum users_wait users_await_temporary(const struct vg_lv *lv, uint32_t limit_s, bool takes_move);

#endif
