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
	cm_err_set(err, "%s/%s already has %u snapshots, which is the limit",
		   mir->vg_name, mir->lv_name, MIR_SNAPSHOTS_MAX);
	return -E2BIG;
}

static const struct {
	const char *word;
	enum snapshot_action_type type;
	int word_count;
} actions[] = {
	{ "create", ACTION_CREATE, 3 }, { "remove", ACTION_REMOVE, 2 },
	{ "extend", ACTION_EXTEND, 2 }, { "update", ACTION_UPDATE, 2 },
	{ "reload", ACTION_RELOAD, 1 }, { "grow", ACTION_GROW, 1 }, { "merge", ACTION_MERGE, 2 },
	{ "merged", ACTION_REMOVE, 1 }, { "prune", ACTION_PRUNE, 1 },
	{ "rollback", ACTION_MERGE, 2 }, { "trim", ACTION_TRIM, 2 },
};

int snapshot_action_parse(const char *text, const struct mir *mir, struct snapshot_action *action,
			  struct cm_errmsg *err)
{
	char word[16] = "", excess;
	int count, end = 0;

	*action = (struct snapshot_action){ .type = ACTION_NONE };
	if (!*text)
		return 0;
	count = sscanf(text, "%15s%n %127s%n%*[ ]%9u%n%c", word, &end, action->name, &end,
		       &action->chunk_sect, &end, &excess);
	for (size_t i = 0; !text[end] && i < CM_ARRAY_COUNT(actions); i++)
		if (!strcmp(word, actions[i].word) && count == actions[i].word_count)
			action->type = actions[i].type;
	if (!action->type) {
		cm_err_set(err, "action=%s: not an action on snapshots", text);
		return -EINVAL;
	}
	action->is_strict = !strcmp(word, "rollback");
	action->moves_data = mir->snapshot_count == (action->type == ACTION_REMOVE);
	if (action->type == ACTION_CREATE)
		return creation_check(mir, err);
	if (action->type == ACTION_REMOVE && count == 1 && mir->merging)
		(void)snprintf(action->name, sizeof(action->name), "%s",
			       mir->merging->store.lv_name);
	if (action->type == ACTION_PRUNE || mir_snapshot_find(mir, action->name) ||
	    (snapshot_action_reloads(action) && mir->snapshot_count))
		return 0;
	cm_err_set(err, "%s/%s has no snapshot %s", mir->vg_name, mir->lv_name, action->name);
	return -ENOENT;
}
