/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_users.h - which other nodes have an LV active. */
#ifndef CM_CMLVM_USERS_H
#define CM_CMLVM_USERS_H

#include "tools/cmlvm/cli/cmlvm_vg.h"

struct lv_user {
	uint32_t nodeid;
	char name[128];
	bool is_exclusive;
};

/* Does another node have @lv, or its origin, active exclusively? */
bool users_find_owner(const struct vg_lv *lv, const struct opts *opts, struct lv_user *owner);

/* Finds another node that has that LV active, or a volume of that thin pool; at best its owner. */
bool users_find_any(const char *dm_uuid, struct lv_user *node);

#define USERS_MAX 64

struct lv_users {
	size_t count;
	struct lv_user node[USERS_MAX];
};

/* Lists the other nodes that have that LV active, or with @takes_all all. False if unknown. */
bool users_list(const char *dm_uuid, bool takes_all, struct lv_users *list);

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
