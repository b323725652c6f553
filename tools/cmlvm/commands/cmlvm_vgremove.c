/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_vgremove.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

#define ANNOUNCE_TIMEOUT_S 3

static bool is_shared_here(const struct vg_lv *lv)
{
	return vg_lv_is_ours(lv) && vg_lv_mode_here(lv) == VG_LV_CLUSTERED;
}

/* The shared VGs that are gone if the command succeeds. */
static void vgs_find(const struct opts *opts, struct args *vgs)
{
	char vg[VG_NAME_MAX], lockspace[VG_NAME_MAX + 32];

	for (size_t i = 0; !opts_has(opts, "select") && i < opts->positional_count; i++) {
		if (!resolve_vg(opts->positional[i], vg))
			continue;
		(void)snprintf(lockspace, sizeof(lockspace), "/sys/kernel/dlm/lvm_%s", vg);
		if (!access(lockspace, F_OK))
			args_add(vgs, vg);
	}
}

/* Once its PVs are wiped, no node could tell a removed VG from a lost one. */
static void removal_announce(const char *vg)
{
	char request[CTL_REQ_MAX];
	struct cm_errmsg ignored;

	(void)snprintf(request, sizeof(request), "request text=\"vg-forget %s removed\"", vg);
	(void)!ctl_client_call(CLVMD_SOCKET, request, ANNOUNCE_TIMEOUT_S, NULL, NULL, &ignored);
}

static void targets_find(int argc, char **argv, struct args *vgs, struct vg_lvs *lvs)
{
	char **copy = cmlvm_alloc((size_t)argc + 1, sizeof(*copy)), unknown[64];
	struct opts opts;

	memcpy(copy, argv, (size_t)argc * sizeof(*copy));
	opts_parse_known(opt_defs_vgremove, argc, copy, &opts, unknown, sizeof(unknown));
	(void)unsetenv("LVM_VG_NAME");	/* lvs would take the VG names for LV names */
	if ((opts.positional_count || opts_has(&opts, "select")) &&
	    !opts_has_any(&opts, "help longhelp version test")) {
		vgs_find(&opts, vgs);
		(void)vg_lvs_of_vgs_find(&opts, lvs);
	}
	opts_free(&opts);
	free(copy);
}

/* Activating a mirror that is active only requests its shared lock again. */
static void lock_restore(const struct vg_lv *lv)
{
	if (is_shared_here(lv) && !clvmd_is_exclusive(lv->vg, lv->lv) &&
	    clvmd_activate(lv, CLVMD_LOCAL, CLVMD_BY_LISTS, NULL))
		(void)fprintf(stderr, "  WARNING: %s/%s may be locked exclusively. Run lvchange "
			      "-aly %s/%s on this node.\n", lv->vg, lv->lv, lv->vg, lv->lv);
}

int cmd_vgremove(int argc, char **argv)
{
	struct vg_lvs lvs = { NULL, 0 };
	struct args vgs = ARGS_EMPTY;
	bool has_shared = false;
	int code;

	targets_find(argc, argv, &vgs, &lvs);
	for (size_t i = 0; i < lvs.count; i++)
		has_shared |= is_shared_here(&lvs.lv[i]);
	if (!has_shared && !vgs.count) {
		vg_lvs_free(&lvs);
		return stock_exec(argv);
	}
	if (has_shared) {
		interrupts_defer();	/* ^C at a prompt ends only the stock command */
		code = stock_spawn(&(struct args){ argv, (size_t)argc });
		for (size_t i = 0; i < lvs.count; i++)
			lock_restore(&lvs.lv[i]);
	} else {
		code = stock_exec_and_return(argv);
	}
	for (size_t i = 0; code == STOCK_OK && i < vgs.count; i++)
		removal_announce(vgs.word[i]);
	args_free(&vgs);
	vg_lvs_free(&lvs);
	return code;
}
