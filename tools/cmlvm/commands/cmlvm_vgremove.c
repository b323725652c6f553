/* SPDX-License-Identifier: GPL-2.0-only */
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "lib/daemon/cluster_request.h"
#include "lib/locking/lvmlockd.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/lv_ops.h"
#include "tools/cmlvm/types/mirror/cmlvm_act.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"

#define ANNOUNCE_TIMEOUT_S 3

/* The shared VGs that are gone if the command succeeds. */
static void vgs_find(const struct opts *opts, struct args *vgs)
{
	char vg[VG_NAME_MAX];

	for (size_t i = 0; !opts_has(opts, "select") && i < opts->positional_count; i++)
		if (resolve_vg(opts->positional[i], vg) && lvmlockd_vg_has_lockspace(vg))
			args_add(vgs, vg);
}

/* Once its PVs are wiped, no node could tell a removed VG from a lost one. */
static void removal_announce(const char *vg)
{
	struct cm_errmsg ignored;

	(void)cluster_request(ANNOUNCE_TIMEOUT_S, NULL, NULL, &ignored, "vg-forget %s removed", vg);
}

/* Plain LVM would leave the legs' devices behind. Returns how to activate @lv again, or NULL. */
static const char *lv_stop(const struct vg_lv *lv, const struct opts *opts, int *code)
{
	const char *option = lv->thin || clvmd_is_exclusive(lv->vg, lv->lv) ? "-Kaey" :
									      act_local_option(lv);

	*code = STOCK_FAILED;
	if (!removal_is_confirmed(lv, opts, "", ""))
		return NULL;
	interrupts_defer();
	if (lv->thin ? lv_ops_of(lv)->activate(lv, OPT_ACT_OFF_LOCAL, opts) :
		       clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL))
		return NULL;
	*code = STOCK_OK;
	return option;
}

/* A VG that the command names may have no LV left but the hidden layer of a snapshot. */
static int plain_run(const struct vg_lvs *lvs, const struct args *named, const struct opts *opts)
{
	ARGS_AUTO vgs = {};

	for (size_t i = 0; i < named->count; i++)
		args_add(&vgs, named->word[i]);
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++)
		if (lv->lock == VG_LOCK_DLM)
			args_add_once(&vgs, lv->vg);
	return stores_run_flat(opts, &vgs);
}

static int vgs_remove(const struct vg_lvs *lvs, const struct args *named, const struct opts *opts)
{
	const char **stopped = cmlvm_alloc(lvs->count, sizeof(*stopped));
	int code = STOCK_OK;

	for (size_t i = 0; code == STOCK_OK && i < lvs->count; i++)
		if (!vg_lv_has_parent(&lvs->lv[i]) &&
		    vg_lv_mode_here(&lvs->lv[i]) == VG_LV_CLUSTERED)
			stopped[i] = lv_stop(&lvs->lv[i], opts, &code);
	if (code == STOCK_OK)
		code = plain_run(lvs, named, opts);
	for (size_t i = 0; code != STOCK_OK && i < lvs->count; i++) {
		const struct vg_lv *lv = &lvs->lv[i];
		const struct vg_model *left = stopped[i] ? metadata_model(lv->vg, opts) : NULL;

		if (vg_model_lv(left, lv->lv))
			(void)act_self(lv->vg, lv->lv, opts, "lvchange", stopped[i]);
	}
	free((void *)stopped);
	return code;
}

int cmd_vgremove(struct opts *opts)
{
	ARGS_AUTO vgs = {};
	VG_LVS_AUTO lvs = {};
	int code;

	if ((!opts->positional_count && !opts_has(opts, "select")) || opts_has(opts, "test"))
		return stock_exec(opts->argv);
	(void)unsetenv("LVM_VG_NAME");	/* lvs would take the VG names for LV names */
	vgs_find(opts, &vgs);
	(void)vg_lvs_of_vgs_find(opts, &lvs);
	code = vgs_remove(&lvs, &vgs, opts);
	for (size_t i = 0; code == STOCK_OK && i < vgs.count; i++)
		removal_announce(vgs.word[i]);
	return code;
}
