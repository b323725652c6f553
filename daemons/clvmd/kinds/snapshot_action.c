/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_action.c - parses the actions of snapshot_kind.h. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/kinds/snapshot_kind.h"

static int creation_check(const struct mir *mir, struct cm_errmsg *err)
{
	if (mir->snapshot_count < MIR_SNAPSHOTS_MAX)
		return 0;
	cm_err_set(err, "%s/%s already has %u snapshots, which is the limit in shared mode",
		   mir->vg_name, mir->lv_name, MIR_SNAPSHOTS_MAX);
	return -E2BIG;
}

int snapshot_action_parse(const char *text, const struct mir *mir, struct snapshot_action *action,
			  struct cm_errmsg *err)
{
	char excess;

	*action = (struct snapshot_action){ .type = ACTION_NONE };
	if (!*text)
		return 0;
	if (!strcmp(text, "prune")) {
		action->type = ACTION_PRUNE;
		action->moves_data = !mir->snapshot_count;
		return 0;
	}
	if (sscanf(text, "create %127s%*[ ]%9u%c", action->name, &action->chunk_sect,
		   &excess) == 2) {
		action->type = ACTION_CREATE;
		action->moves_data = !mir->snapshot_count;
		return creation_check(mir, err);
	}
	if (sscanf(text, "remove %127s%c", action->name, &excess) == 1) {
		action->type = ACTION_REMOVE;
		action->moves_data = mir->snapshot_count == 1;
	} else if (sscanf(text, "extend %127s%c", action->name, &excess) == 1) {
		action->type = ACTION_EXTEND;
	} else {
		cm_err_set(err, "action=%s: create NAME CHUNK, remove NAME, extend NAME or prune",
			   text);
		return -EINVAL;
	}
	if (mir_snapshot_find(mir, action->name))
		return 0;
	cm_err_set(err, "%s/%s has no snapshot %s", mir->vg_name, mir->lv_name, action->name);
	return -ENOENT;
}
