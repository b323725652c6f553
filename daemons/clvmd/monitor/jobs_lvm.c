/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_lvm.c - the jobs that consist of an LVM command. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "daemons/clvmd/metadata/work_redundancy.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/survey/shared_vgs.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/marks.h"
#include "lib/lvm/fault_policy.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/transaction.h"

#define COMMAND_S 300

int job_settings(struct job_run *run)
{
	struct dm_config_tree *config;
	struct cm_errmsg err;
	int r = lvm_config_read(NULL, &config, &err);

	if (r) {
		cm_err_set(&run->note, "cannot read the policies in lvm.conf: %s", err.text);
		return r;
	}
	job_tell("", (struct fact){ .type = FACT_SETTINGS, .settings = {
		.is_monitoring = dm_config_tree_find_bool(config, "activation/monitoring", 1),
		/* "remove" is LVM's default, so it does not show a wish for a repair. */
		.replaces_legs = fault_policy_replaces(
			dm_config_tree_find_str(config, FAULT_POLICY_LEG, "remove")),
		.autoextend = autoextend_policy_of(config),
	} });
	dm_config_destroy(config);
	return 0;
}

int job_marks(struct job_run *run)
{
	int r = marks_update(run->vg->name, COMMAND_S, &run->note);

	return !r && *run->note.text ? JOB_DEFERRED : r;
}

int job_finish(struct job_run *run)
{
	struct work w = { .verb = "finish" };
	struct cm_errmsg err;
	int r;

	(void)snprintf(w.vg, sizeof(w.vg), "%s", run->vg->name);
	r = work_finish_ops.prepare(&w, &err);
	if (r)
		cm_err_set(&run->note, "cannot clean up %s yet: %s", w.vg, err.text);
	transaction_notify();
	return r ? r : job_end_removals(run) ?: job_mirror_stores(run);
}

static int loss_record(const struct model_lv *lv, struct cm_errmsg *err)
{
	struct work w = { .verb = "redundancy" };
	int r;

	(void)snprintf(w.vg, sizeof(w.vg), "%s", lv->vg->name);
	(void)snprintf(w.lv, sizeof(w.lv), "%s", lv->listing.name);
	(void)snprintf(w.dm_uuid, sizeof(w.dm_uuid), "%s", lv->dm_uuid);
	r = work_redundancy_record(&w, lv->listing.legs_untagged, err);
	mir_free(w.mir);
	vgtext_pvs_free(w.pvs);
	return r;
}

int job_redundancy(struct job_run *run)
{
	const struct model_lv *lv;
	struct cm_errmsg err;
	int r, failure = 0;

	dm_list_iterate_items(lv, &run->model->lvs)
		if (lv->listed_ms && lv->listing.legs_untagged)
			failure = loss_record(lv, &run->note) ?: failure;
	r = work_redundancy_ops.prepare(NULL, &err);
	if (r)
		cm_err_set(&run->note, "cannot look for LVs that have lost legs: %s", err.text);
	return r ?: failure;
}

int job_shared_vgs(struct job_run *run)
{
	struct cm_errmsg err;
	int r = shared_vgs_update(&err);

	if (r < 0)
		cm_err_set(&run->note, "cannot list the shared VGs: %s", err.text);
	return r;
}

/* Runs pvmove as an administrator would. */
int job_end_move(struct job_run *run)
{
	const struct record *record = &run->lv->record;
	bool aborts = run->job->option;
	char name[2 * CVW_NAME_BYTES + 16], *out = NULL;
	char *const argv[] = { (char *)"pvmove", (char *)(aborts ? "--abort" : "--background"),
			       name, NULL };
	struct cm_errmsg err = { .text = "" };
	int r;

	(void)snprintf(name, sizeof(name), "--name=%s/%s", record->vg, record->lv);
	r = lvm_cmd_run_at(CMLVM_PATH, argv, COMMAND_S, &out, &err);
	cm_err_set(&run->note, "the move of %s/%s %s %s. %s", record->vg, record->lv,
		   r ? "cannot yet be" : "was", aborts ? "aborted" : "finished",
		   !r && out ? out : err.text);
	free(out);
	return r;
}
