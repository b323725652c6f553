/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_former_pv.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/device/pv_binding.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/lv_check.h"

#define SEGMENT_FIELDS "vg_name,lv_name,pv_uuid,pv_missing,pvseg_start"
enum { SEG_VG, SEG_LV, SEG_PV, SEG_MISSING, SEG_START };

struct search {
	const struct opts *opts;
	struct args parts;	/* pairs of a VG and an LV */
};

static bool names_lun_of(const struct opts *opts, const char *pv_uuid)
{
	struct stat st;

	/* With its old UUID, the extents still belong to their LVs. */
	if (!strcmp(opts_value(opts, "uuid") ?: "", pv_uuid))
		return false;
	for (size_t i = 0; i < opts->positional_count; i++)
		if (!stat(opts->positional[i], &st) && S_ISBLK(st.st_mode) &&
		    pv_binding_was_on(pv_uuid, st.st_rdev))
			return true;
	return false;
}

static void segment_add(void *ctx, char **field)
{
	struct search *search = ctx;
	const char *lv;

	if (!*field[SEG_MISSING])
		return;
	lv = vg_brackets_drop(field[SEG_LV]);
	/* A mirror's failed leg does not return to a LUN with another label. */
	if (*lv && !strstr(lv, "_mimage") && !strstr(lv, "_mlog") &&
	    names_lun_of(search->opts, field[SEG_PV]))
		args_add_all(&search->parts, field[SEG_VG], lv);
}

static bool part_refuses(const char *vg, const char *part, const struct opts *opts)
{
	const struct lv_node *owner = lv_owner(vg_model_lv(metadata_model_quietly(vg, opts), part));
	char name[2 * VG_NAME_MAX + 2];
	VG_LVS_AUTO lvs = {};

	(void)snprintf(name, sizeof(name), "%s/%s", vg, owner ? owner->name : part);
	(void)vg_lvs_find_named(opts, (const char *[]){ name }, 1, &lvs);
	return lvs.count && lvs.lv->lock == VG_LOCK_DLM && lv_refuses(lvs.lv, opts, DO_REUSE_LUN);
}

static bool creates_pvs(const struct opts *opts)
{
	const char *command = opts->argv[0];

	return !strcmp(command, "pvcreate") || !strcmp(command, "vgcreate") ||
	       (!strcmp(command, "vgextend") && !opts_has(opts, "restoremissing"));
}

bool former_pv_refuses(const struct opts *opts)
{
	struct search search = { opts, {} };
	bool is_refused = false;

	if (!creates_pvs(opts) || access(PV_BINDING_DIR, F_OK))
		return false;
	(void)vg_report_pvs(SEGMENT_FIELDS, NULL, opts, segment_add, &search);
	for (size_t i = 0; i < search.parts.count && !is_refused; i += 2)
		is_refused = part_refuses(search.parts.word[i], search.parts.word[i + 1], opts);
	args_free(&search.parts);
	commit_check_forget_failure();	/* these commands also mend what fails a report */
	stock_messages_free();
	return is_refused;
}
