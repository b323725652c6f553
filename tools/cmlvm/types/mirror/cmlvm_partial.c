/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_partial.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/common/cmlvm_worker.h"

/* Plain LVM runs the log as a mirror, which holds the first write until its copy is repaired. */
static bool lacks_log_copy(const struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(lv->vg, opts);
	MIR_AUTO *mir = model && model->is_partial ? vg_model_mir(model, lv->lv) : NULL;

	for (uint32_t i = 0; mir && mir->log_count > 1 && i < mir->log_count; i++)
		if (!mir_sub_is_complete(&mir->log_copy[i]))
			return true;
	return false;
}

bool partial_activation_is_refused(const struct opts *opts)
{
	const char *activate = opts_value(opts, "activate");
	bool is_by_vg = !strcmp(opts->argv[0], "vgchange"), is_refused = false;
	VG_LVS_AUTO lvs = {};

	if ((!is_by_vg && strcmp(opts->argv[0], "lvchange") != 0) || !activate ||
	    !strchr(activate, 'y') ||
	    !(opts_has(opts, "partial") || opts_is(opts, "activationmode", "partial")))
		return false;
	(void)(is_by_vg ? vg_lvs_of_vgs_find : vg_lvs_find)(opts, &lvs);
	for (size_t i = 0; i < lvs.count && !is_refused; i++) {
		const struct vg_lv *lv = &lvs.lv[i];

		is_refused = lv->lock != VG_LOCK_DLM && !lv->is_active_here &&
			     lacks_log_copy(lv, opts);
		if (is_refused)
			(void)fprintf(stderr, "  Cannot activate %s/%s without a copy of its log: "
				      "the kernel would hang. Use cmirrorctl rescue %s.\n", lv->vg,
				      lv->lv, lv->vg);
	}
	return is_refused;
}

static bool needs_all_pvs(const struct vg_lv *lv)
{
	return lv->lock == VG_LOCK_DLM && lv->is_vg_partial && !lv->is_active_here &&
	       (!lv->is_mirror || lv->has_snapshots);
}

static bool has_returned_pv(const char *vg, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(vg, opts);

	if (!model)
		return false;
	for_each_pv(pv, model)
		if (pv->is_flagged && *pv->path == '/')
			return true;
	return false;
}

static void partial_add(void *dm_names, char **field)
{
	if (strchr(field[0], '/') && !strcmp(field[1], "partial"))
		args_add(dm_names, strrchr(field[0], '/') + 1);
}

static void pvs_restore(const struct vg_lv *lv)
{
	char arg[sizeof(lv->lv) + 4];

	(void)snprintf(arg, sizeof(arg), "lv=%s", lv->lv);
	worker_client_try("marks", lv->vg, arg);
}

void partial_pvs_restore(const struct vg_lvs *lvs, const struct opts *opts)
{
	const char *mode = opts_value(opts, "activate"), *read = "", *done = "";
	ARGS_AUTO partial = {};

	/* The worker finds devices by lvm.conf, and needs clvmd to recognize a restored PV. */
	if (!mode || !strchr(mode, 'y') ||
	    opts_has_any(opts, "test readonly nolocking devices devicesfile"))
		return;
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++) {
		if (!needs_all_pvs(lv) || !strcmp(lv->vg, done))
			continue;
		if (strcmp(lv->vg, read) != 0) {
			read = lv->vg;
			args_free(&partial);
			if (has_returned_pv(lv->vg, opts) && clvmd_is_running())
				(void)vg_report_lvs("lv_dm_path,lv_health_status", lv->vg, opts,
						    partial_add, &partial);
		}
		if (args_hold(&partial, lv->dm_name)) {
			done = lv->vg;
			pvs_restore(lv);
		}
	}
}
