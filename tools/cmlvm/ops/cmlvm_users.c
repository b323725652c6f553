/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_users.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/paths.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/ops/cmlvm_change.h"

#define TIMEOUT_S	60
#define BUSY_TRIES	40
#define RETRY_MS	500

struct users {
	uint32_t own_nodeid;
	bool is_quorate, is_busy;
	struct lv_user node, exclusive, shared, temporary, opener;
	unsigned int count;	/* without the temporary ones */
	struct lv_user other[USERS_MAX];	/* all that have answered */
	bool is_user[USERS_MAX];
	size_t other_count;
};

static void status_line(void *ctx, const char *key, const char *value)
{
	struct users *users = ctx;

	if (!strcmp(key, "nodeid") && !users->own_nodeid)
		users->own_nodeid = (uint32_t)strtoul(value, NULL, 10);
	users->is_quorate |= !strcmp(key, "quorate") && !strcmp(value, "1");
}

static void reply_line(void *ctx, const char *key, const char *value)
{
	bool is_user = !strcmp(value, "exclusive") || !strcmp(value, "shared");
	struct users *users = ctx;

	if (!strcmp(key, "node"))
		(void)snprintf(users->node.name, sizeof(users->node.name), "%s", value);
	if (!strcmp(key, "nodeid"))
		users->node.nodeid = (uint32_t)strtoul(value, NULL, 10);
	users->is_busy |= !strcmp(key, "code") && strtol(value, NULL, 10) == -EBUSY;
	if (strcmp(key, "text") != 0 || users->node.nodeid == users->own_nodeid)
		return;
	users->node.is_exclusive = !strcmp(value, "exclusive");
	if (!strcmp(value, "open"))
		users->opener = users->node;
	if (!strcmp(value, "temporary"))
		users->temporary = users->node;
	if (!strcmp(value, "exclusive"))
		users->exclusive = users->node;
	if (!strcmp(value, "shared"))
		users->shared = users->node;
	users->count += is_user;
	if (users->other_count < USERS_MAX) {
		users->is_user[users->other_count] = is_user;
		users->other[users->other_count++] = users->node;
	}
}

static bool users_ask(const char *verb, const char *dm_uuid, struct users *users)
{
	struct cm_errmsg ignored;

	for (int tries = 0; tries < BUSY_TRIES; tries++, (void)poll(NULL, 0, RETRY_MS)) {
		int r;

		*users = (struct users){ .count = 0 };
		if (ctl_client_call(CLVMD_SOCKET, "status", TIMEOUT_S, status_line, users,
				    &ignored) || !users->is_quorate)
			return false;
		r = cluster_request(TIMEOUT_S, reply_line, users, &ignored, "%s %s", verb,
				    dm_uuid);
		if (r != -EAGAIN && !users->is_busy)
			return !r;
	}
	return false;
}

bool users_find_opener(const struct vg_lv *origin, struct lv_user *node)
{
	struct users users;
	bool is_found = users_ask("lv-open", origin->dm_uuid, &users) && users.opener.nodeid;

	*node = users.opener;
	return is_found;
}

bool users_find_owner(const struct vg_lv *lv, const struct opts *opts, struct lv_user *owner)
{
	struct vg_lv top = *lv;
	struct users users;

	if (lv->lock != VG_LOCK_DLM || lv->is_active_here || change_is_live(lv))
		return false;
	if ((vg_lv_has_parent(lv) && !change_find_in(opts, lv->vg, vg_lv_top(lv), &top)) ||
	    !users_ask("lv-use", top.dm_uuid, &users))
		return false;
	*owner = users.exclusive;
	return users.count == 1 && owner->nodeid;
}

bool users_find_any(const char *dm_uuid, struct lv_user *node)
{
	struct users users;

	if (!users_ask("lv-use", dm_uuid, &users))
		return false;
	*node = users.exclusive.nodeid ? users.exclusive : users.shared;
	return users.count;
}

bool users_list(const char *dm_uuid, bool takes_all, struct lv_users *list)
{
	struct users users;

	list->count = 0;
	if (!users_ask("lv-use", dm_uuid, &users))
		return false;
	for (size_t i = 0; i < users.other_count; i++)
		if (takes_all || users.is_user[i])
			list->node[list->count++] = users.other[i];
	return true;
}

enum users_wait users_await_temporary(const struct vg_lv *lv, uint32_t limit_s, bool takes_move)
{
	uint64_t end_ms = cm_clock_ms() + limit_s * 1000ULL;
	struct cm_errmsg ignored;
	struct users users;

	for (unsigned int round = 0; users_ask("lv-use", lv->dm_uuid, &users); round++) {
		if (!users.temporary.nodeid && !users.count)
			return round ? USERS_LEFT : USERS_NONE;
		if (users.count || interrupts_seen())
			return USERS_STAY;
		if (cm_clock_ms() >= end_ms)
			return USERS_LATE;
		if (!round)
			(void)fprintf(stderr, "  Waiting for %s, which has activated %s/%s for a "
				      "command.\n", users.temporary.name, lv->vg, lv->lv);
		else	/* its command may have left it to clvmd */
			(void)cluster_request(TIMEOUT_S, NULL, NULL, &ignored, "heal-yield %s %s",
					      lv->vg, takes_move ? lv->dm_uuid : "");
		(void)poll(NULL, 0, RETRY_MS * (round < 10 ? 1 + (int)round : 10));
	}
	return USERS_UNKNOWN;
}
