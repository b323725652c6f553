/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_autoextend.c - dmeventd's job for cluster snapshots: extend a store that passes the
 * threshold. Only the node of the store's active server does so.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/host_services.h"
#include "daemons/clvmd/work.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/mirror/autoextend.h"
#include "lib/mirror/lvm_cmd.h"
#include "lib/mirror/lvm_config.h"

#define POLL_MS			1000
#define POLICY_AGE_MS		10000u
#define RETRY_MS		10000u
#define STATUS_TIMEOUT_S	10
#define EXTEND_TIMEOUT_S	600

struct candidate {
	char name[2 * CSNAPD_NAME_BYTES];
	struct store_usage usage;
	uint64_t retry_ms;	/* after a failure; else 0 */
};

struct round {
	uint32_t attached_count, count;
	struct candidate at[CSNAPD_STORES_MAX];
};

static void candidate_add(void *ctx, const struct csnapd_status *status)
{
	const struct csnapd_store *store = &status->store;
	struct round *round = ctx;
	struct candidate *candidate = &round->at[round->count];

	round->attached_count++;
	if (status->role != SNAP_SERVER || status->health != SNAP_VALID ||
	    status->used_chunks * 100 <= status->store_chunks * AUTOEXTEND_THRESHOLD_MIN ||
	    round->count == CSNAPD_STORES_MAX)
		return;
	*candidate = (struct candidate){ .usage = {
		.chunk_sect = store->chunk_sect, .origin_sect = store->origin_sect,
		.store_sect = status->store_chunks * store->chunk_sect,
		.used_sect = status->used_chunks * store->chunk_sect,
	} };
	(void)snprintf(candidate->name, sizeof(candidate->name), "%s/%s", store->vg, store->lv);
	round->count++;
}

static const struct autoextend_policy *policy_get(void)
{
	static struct autoextend_policy policy;
	static uint64_t expiry_ms;
	struct dm_config_tree *config;
	struct cm_errmsg err;

	if (cm_clock_ms() < expiry_ms)
		return &policy;
	expiry_ms = cm_clock_ms() + POLICY_AGE_MS;
	if (lvm_config_read(NULL, &config, &err)) {
		work_say("log cannot read the autoextend policy of snapshots: %s", err.text);
		return &policy;
	}
	policy.threshold = dm_config_tree_find_int64(config, AUTOEXTEND_THRESHOLD, 100);
	policy.percent = dm_config_tree_find_bool(config, "activation/monitoring", 1) ?
			 dm_config_tree_find_int64(config, AUTOEXTEND_PERCENT, 0) : 0;
	dm_config_destroy(config);
	return &policy;
}

static void extend(struct candidate *candidate, const struct round *last)
{
	char *const argv[] = { (char *)"lvextend", (char *)"--use-policies", candidate->name,
			       NULL };
	struct cm_errmsg err;

	for (uint32_t i = 0; i < last->count; i++)
		if (!strcmp(last->at[i].name, candidate->name))
			candidate->retry_ms = last->at[i].retry_ms;
	if (cm_clock_ms() < candidate->retry_ms ||
	    !autoextend_size_sect(policy_get(), &candidate->usage))
		return;
	if (!lvm_cmd_run_at(CMLVM_PATH, argv, EXTEND_TIMEOUT_S, NULL, &err)) {
		work_say("log snapshot %s was extended by policy", candidate->name);
		candidate->retry_ms = 0;
		return;
	}
	if (!candidate->retry_ms)
		work_say("log cannot extend snapshot %s, retrying: %s", candidate->name, err.text);
	candidate->retry_ms = cm_clock_ms() + RETRY_MS;
}

/* Runs until the last store is detached, or clvmd closes its standard input. */
static int autoextend_watch(struct work *w, struct cm_errmsg *err)
{
	struct pollfd input = { .fd = STDIN_FILENO, .events = POLLIN };
	static struct round now, last;

	(void)w;
	do {
		now.attached_count = now.count = 0;
		if (csnapd_status(CSNAPD_SOCKET, STATUS_TIMEOUT_S, candidate_add, &now, err))
			continue;
		if (!now.attached_count)
			break;
		for (uint32_t i = 0; i < now.count; i++)
			extend(&now.at[i], &last);
		last = now;
	} while (poll(&input, 1, POLL_MS) <= 0);
	return 0;
}

const struct work_ops work_autoextend_ops = { .verb = "autoextend", .prepare = autoextend_watch };
