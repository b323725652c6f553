/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_vgimport.c - LVM needs the VG's lockspace for an import, but refuses to start it while the
 * VG is exported.
 */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/locking/lvmlockd.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"

#define FIELDS "vg_name,vg_uuid,vg_lock_type,vg_lock_args,vg_exported"
enum { NAME, UUID, LOCK_TYPE, LOCK_ARGS, EXPORTED };

static void lockspace_start(void *, char **field)
{
	struct lvmlockd_lv vg;
	struct cm_errmsg err;

	if (!*field[EXPORTED] ||
	    strcmp(field[LOCK_TYPE], "dlm") != 0)
		return;
	vg = (struct lvmlockd_lv){ field[NAME], field[LOCK_ARGS], .vg_uuid = field[UUID] };
	if (lvmlockd_vg_start(&vg, &err))
		(void)fprintf(stderr, "  Cannot start the lockspace of %s: %s.\n", vg.vg_name,
			      err.text);
}

int cmd_vgimport(struct opts *opts)
{
	if (!opts->is_malformed && !opts_has_any(opts, "test nolocking lockopt") &&
	    (opts->positional_count || opts_has_any(opts, "all select")) &&
	    !access(LVMLOCKD_SOCKET, F_OK))
		(void)vg_report_vgs(FIELDS, opts, lockspace_start, NULL);
	return stock_exec(opts->argv);
}
