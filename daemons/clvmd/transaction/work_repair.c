/* SPDX-License-Identifier: GPL-2.0-only */
/* work_repair.c - a mirror that has lost a disk: our lvconvert, as an administrator runs it. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_config.h"

#define REPAIR_TIMEOUT_S 600

/* What switches off lvm's own repairs switches off ours. */
static int check_monitoring(struct cm_errmsg *err)
{
	CONFIG_AUTO *config = NULL;
	int r = lvm_config_read(NULL, &config, err);

	if (r)
		return r;
	if (!dm_config_tree_find_bool(config, "activation/monitoring", 1)) {
		cm_err_set(err, "activation/monitoring is 0 in lvm.conf");
		r = -EPERM;
	}
	return r;
}

/* What is not active any more is not ours to repair, and nobody waits for it. */
static int check_active(const struct work *w, bool *is_parked, struct cm_errmsg *err)
{
	struct record rec;

	if (!record_read(w->dm_uuid, &rec) &&
	    (rec.phase == RECORD_ACTIVE || rec.phase == RECORD_CHANGING)) {
		*is_parked = rec.phase == RECORD_CHANGING;
		return 0;
	}
	cm_err_set(err, "it is not active any more");
	return -ENODEV;
}

static void say_lines(char *out)
{
	for (char *line; (line = strsep(&out, "\n"));)
		if (*line)
			work_say("log %s", line + strspn(line, " "));
}

static int repair_by_policy(const struct work *w, struct cm_errmsg *err)
{
	char name[2 * CVW_NAME_BYTES + 1], *out = NULL;
	char *const argv[] = { (char *)"lvconvert", (char *)"--repair", (char *)"--use-policies",
			       (char *)"--yes", (char *)"--background", name, NULL };
	int r = check_monitoring(err);

	if (!r && !record_is_monitored(w->dm_uuid)) {
		cm_err_set(err, "%s/%s is not monitored: lvchange --monitor y, or lvconvert "
			   "--repair", w->vg, w->lv);
		r = -EPERM;
	}
	(void)snprintf(name, sizeof(name), "%s/%s", w->vg, w->lv);
	if (!r)
		r = lvm_cmd_run_at(CMLVM_PATH, argv, REPAIR_TIMEOUT_S, &out, err);
	if (out)
		say_lines(out);
	free(out);
	return r;
}

int work_empty_change(const struct work *w, struct cm_errmsg *err)
{
	char request[CTL_REQ_MAX] = "change empty=1";
	int r = ctl_req_add(request, sizeof(request), "vg", w->vg);

	if (!r)
		r = ctl_req_add(request, sizeof(request), "lv", w->lv);
	CM_ASSERT(!r);
	return ctl_client_call(CLVMD_SOCKET, request, REPAIR_TIMEOUT_S, NULL, NULL, err);
}

static int tables_catch_up(struct work *w, struct cm_errmsg *err)
{
	(void)snprintf(w->note, sizeof(w->note), "plain LVM had removed the missing devices, and "
		       "the tables were reloaded to match");
	return work_empty_change(w, err);
}

static int repair_prepare(struct work *w, struct cm_errmsg *err)
{
	struct mir_live live;
	bool is_behind = false, is_parked = false;
	int r = work_read_any(w, false, err);

	if (!r)
		r = check_active(w, &is_parked, err);
	if (!r && !is_parked)	/* its table may be that of before a commit */
		r = work_table_check(w, &live, &is_behind, err);
	return r ? r : is_behind ? tables_catch_up(w, err) : repair_by_policy(w, err);
}

const struct work_ops work_repair_ops = {
	.verb = "repair", .prepare = repair_prepare, .is_recovery = true,
};
