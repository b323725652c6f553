/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_vgextend.c - gives the new PVs of a shared VG a metadata area as large as the others have.
 *
 * The smallest area limits the whole VG and cannot grow, so LVM's default size would undo the room
 * that the VG was created with. A size in the command or in lvm.conf stands.
 */
#include <inttypes.h>
#include <stdio.h>

#include "lib/locking/lvmlockd.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"

#define DEFAULT_AREA_BYTES (1U << 20)	/* with the label before it */

/* Returns 0 if the VG is unreadable, which LVM then reports. */
static uint64_t smallest_area_bytes(const char *vg, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(vg, opts);

	commit_check_forget_failure();
	stock_messages_free();
	return model ? vgtext_room(model->pvs).area_bytes : 0;
}

/* LVM keeps the label of a PV that pvcreate has made. */
static void shrinkage_report(const char *vg, const struct opts *opts, uint64_t before_bytes)
{
	uint64_t now_bytes = smallest_area_bytes(vg, opts);

	if (now_bytes && now_bytes < before_bytes)
		(void)fprintf(stderr, "  WARNING: A new PV limits the metadata area of %s to %"
			      PRIu64 " KiB, instead of %" PRIu64 ". To undo that, run vgreduce "
			      "and pvremove on the PV, and let vgextend create it anew.\n",
			      vg, now_bytes >> 10, before_bytes >> 10);
}

int cmd_vgextend(struct opts *opts)
{
	char vg[VG_NAME_MAX], size[32];
	uint64_t area_bytes;
	int code;

	if (opts->is_malformed || opts_has_any(opts, "restoremissing metadatasize") ||
	    !opts->positional_count || !resolve_vg(opts->positional[0], vg) ||
	    !lvmlockd_vg_has_lockspace(vg))
		return stock_exec(opts->argv);
	area_bytes = smallest_area_bytes(vg, opts);
	if (area_bytes <= DEFAULT_AREA_BYTES)
		return stock_exec(opts->argv);
	code = settings_load(opts);
	if (code != STOCK_OK)
		return code;
	if (settings_int("metadata/pvmetadatasize", 0))
		return stock_exec(opts->argv);
	(void)snprintf(size, sizeof(size), "%" PRIu64 "s", area_bytes / 512);
	opts_set(opts, "metadatasize", size);
	opts_rebuild_argv(opts);
	code = stock_exec_and_return(opts->argv);
	if (code == STOCK_OK)
		shrinkage_report(vg, opts, area_bytes);
	return code;
}
