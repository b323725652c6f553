/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_leg_change.c - leg offline and leg online for a command on another node. The action is
 * offline, online or overwrite, followed by ",ID" for each leg, in hex. Without legs it changes
 * nothing. The note is "1" if the mirror is active on this node.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/worker/work.h"
#include "lib/daemon/legs_ctl.h"

#define COMMIT_MS 30000U

/* 0 if one of @ids is not in @set. */
static uint32_t legs_parse(const char *ids, const struct leg_set *set)
{
	uint32_t legs = 0;

	for (; ids; ids = strchr(ids + 1, ',')) {
		uint32_t nr = 0;

		while (nr < set->count && set->id[nr] != strtoul(ids + 1, NULL, 16))
			nr++;
		if (nr == set->count)
			return 0;
		legs |= leg_bit(nr);
	}
	return legs;
}

static bool action_is(const char *action, const char *word)
{
	return !strncmp(action, word, strlen(word));
}

static int legs_change(const char *log_uuid, const char *action, struct cm_errmsg *err)
{
	struct legs_report report;
	int r = legs_ctl_status(CMIRRORD_SOCKET, log_uuid, &report, err);
	uint32_t legs;

	if (r)
		return r;
	legs = legs_parse(strchr(action, ','), &report.status.set);
	if (!legs) {
		cm_err_set(err, "its legs have changed");
		return -ESTALE;
	}
	if (action_is(action, "offline,"))
		return legs_ctl_offline(CMIRRORD_SOCKET, log_uuid, legs, COMMIT_MS, err);
	if (!action_is(action, "online,") && !action_is(action, "overwrite,")) {
		cm_err_set(err, "unknown action");
		return -EOPNOTSUPP;
	}
	if (action_is(action, "online,") && (legs & report.status.states.diverged)) {
		cm_err_set(err, "the leg has diverged; to discard its data, add --overwrite");
		return -EBUSY;
	}
	legs &= report.status.states.offline;
	return legs ? legs_ctl_online(CMIRRORD_SOCKET, log_uuid, legs, COMMIT_MS, err) : 0;
}

static int leg_change(struct work *w, struct cm_errmsg *err)
{
	struct record record;

	if (!w->words || !cvw_dm_uuid_is_valid(w->words) || record_read(w->words, &record) ||
	    (record.phase != RECORD_ACTIVE && record.phase != RECORD_CHANGING))
		return 0;
	(void)snprintf(w->note, sizeof(w->note), "1");
	return strchr(w->action, ',') ? legs_change(record.log_uuid, w->action, err) : 0;
}

const struct work_ops work_leg_change_ops = { .verb = "leg-change", .prepare = leg_change };
/* Only 0.4.0 sends it. */
const struct work_ops work_copy_query_ops = { .verb = "copy-query", .prepare = leg_change };
