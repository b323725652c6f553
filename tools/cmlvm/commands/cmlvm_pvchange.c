/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_pvchange.c - pvchange and pvresize, which LVM refuses while another PV is missing. */
#include "tools/cmlvm/commands/cmlvm_commands.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/device/pvdev.h"
#include "lib/edit/pv_edit.h"
#include "lib/locking/lvmlockd.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

struct named_pvs {
	struct args device, uuid, vg;
	bool has_partial_vg, has_other_pv;
};

static void pv_row(void *ctx, char **field)
{
	struct named_pvs *pvs = ctx;

	if (!args_hold(&pvs->uuid, field[1])) {
		args_add(&pvs->device, field[0]);
		args_add(&pvs->uuid, field[1]);
		args_add(&pvs->vg, field[2]);
		pvs->has_other_pv |= strcmp(field[3], "dlm") != 0;
		pvs->has_partial_vg |= strtol(field[4], NULL, 10) > 0;
	}
}

/* Returns whether the command is ours. */
static bool pvs_find(const struct opts *opts, struct named_pvs *pvs)
{
	if (access(LVMLOCKD_SOCKET, F_OK) ||
	    opts_has_any(opts, "all select uuid metadataignore nolocking lockopt"))
		return false;
	for (size_t i = 0; i < opts->positional_count; i++)
		if (vg_report_pvs("pv_name,pv_uuid,vg_name,vg_lock_type,vg_missing_pv_count",
				  opts->positional[i], opts, pv_row, pvs) != STOCK_OK)
			return false;
	return pvs->has_partial_vg && !pvs->has_other_pv;
}

static int size_find(const char *device, const struct opts *opts, struct pv_change *change)
{
	const char *given = opts_value(opts, "setphysicalvolumesize");
	struct pvdev_area area[PVDEV_AREAS_MAX];
	uint8_t head[PVDEV_LABEL_BYTES];
	struct cm_errmsg err;
	uint32_t count;
	int fd;

	if (!pvdev_open(device, *change->uuids, head, &fd, &err)) {
		off_t end = lseek(fd, 0, SEEK_END);
		uint64_t bytes = (uint64_t)end;

		(void)close(fd);
		if (pvdev_label_areas(head, area, &count) || count > 1)
			cm_err_set(&err, "its second metadata area cannot move while PVs are "
				   "missing");
		else if (end < 0 || (given && !resolve_size(given, 'm', &bytes)) || !bytes ||
			 bytes > (uint64_t)end)
			cm_err_set(&err, "the device does not have that size");
		else
			change->size_sect = bytes / 512;
	}
	if (!change->size_sect)
		(void)fprintf(stderr, "  Cannot resize %s: %s.\n", device, err.text);
	return change->size_sect ? STOCK_OK : STOCK_FAILED;
}

static int edit(const void *change, const char *text, char **edited, struct cm_errmsg *err)
{
	return pv_edit(text, change, edited, err);
}

static int pv_change_run(const struct named_pvs *pvs, size_t i, const struct opts *opts)
{
	ARGS_AUTO added = {}, deleted = {};
	struct pv_change change = {
		.vg = pvs->vg.word[i], .uuids = (char *[]){ pvs->uuid.word[i], NULL },
		.allocatable = opts_value(opts, "allocatable"),
	};
	int code = STOCK_OK;

	for (const struct opt_given *at = opts->given; at < opts->given + opts->given_count; at++)
		if (words_hold("addtag deltag", at->name))
			args_add(*at->name == 'a' ? &added : &deleted,
				 at->value + (*at->value == '@'));
	change.added_tags = added.word;
	change.deleted_tags = deleted.word;
	if (!strcmp(opts->argv[0], "pvresize"))
		code = size_find(pvs->device.word[i], opts, &change);
	if (code == STOCK_OK && !opts_has(opts, "test"))
		code = metadata_edit(change.vg, opts, edit, &change);
	if (code == STOCK_OK)
		(void)printf("  Physical volume \"%s\" changed\n", pvs->device.word[i]);
	return code;
}

static int pvs_change(const struct named_pvs *pvs, const struct opts *opts)
{
	size_t done = 0, left;

	for (size_t i = 0; i < pvs->uuid.count; i++)
		done += pv_change_run(pvs, i, opts) == STOCK_OK;
	left = pvs->uuid.count - done;
	if (!strcmp(opts->argv[0], "pvresize"))
		(void)printf("  %zu physical volume(s) resized or updated / %zu physical volume(s) "
			     "not resized\n", done, left);
	else
		(void)printf("  %zu physical volume%s changed / %zu physical volume%s not "
			     "changed\n", done, done == 1 ? "" : "s", left, left == 1 ? "" : "s");
	return left ? STOCK_FAILED : STOCK_OK;
}

int cmd_pvchange(struct opts *opts)
{
	struct named_pvs pvs = { .has_other_pv = false };
	int code = opts->is_malformed || !pvs_find(opts, &pvs) ? stock_exec(opts->argv) :
		   precheck_command(opts->argv[0], opts) ?: pvs_change(&pvs, opts);

	args_free(&pvs.device);
	args_free(&pvs.uuid);
	args_free(&pvs.vg);
	return code;
}

int cmd_pv_state(struct opts *opts)
{
	char *const tags[] = { (char *)VGTEXT_TAG_OFFLINE, NULL };
	struct pv_change change = { .vg = opts->argv[1] };

	if (opts->positional_count < 3 || opts->given_count || opts->is_malformed) {
		(void)fputs("cmlvm pvstate is internal: use cmirrorctl leg\n", stderr);
		return STOCK_INVALID;
	}
	change.uuids = opts->argv + 3;
	if (!strcmp(opts->argv[2], "offline"))
		change.added_tags = tags;
	else
		change.deleted_tags = tags;
	return metadata_edit(change.vg, opts, edit, &change);
}
