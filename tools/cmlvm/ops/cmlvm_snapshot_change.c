/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_snapshot_change.c - lvextend and lvremove of a snapshot. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/format/snap_size.h"
#include "lib/lvm/autoextend.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_degraded.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_ask.h"

static int inactive_check(const struct vg_lv *lv, const struct opts *opts)
{
	struct origin origin;

	return origin_read(lv, opts, &origin) != STOCK_OK ||
	       origin_refuses(&origin, opts, DO_CHANGE_SNAPSHOT_PLAIN) ?
	       STOCK_FAILED : SNAPSHOT_PASS;
}

/* @command is lvextend or lvremove. */
static int action_run(const char *command, const struct vg_lv *lv, const struct opts *opts,
		      const struct change_edit *edit)
{
	char action[VG_NAME_MAX + 16];

	(void)snprintf(action, sizeof(action), "%s %s", command + strlen("lv"), lv->lv);
	return change_run(command, opts, edit, lv,
			  (struct clvmd_change){ .kind = "snapshot", .action = action });
}

/* The size is absolute, so that two nodes which decide at once extend the store only once. */
static int extend_by_policy(const struct vg_lv *lv, const struct report_snapshot *status,
			    const struct opts *opts)
{
	const struct autoextend_policy policy = {
		settings_int(AUTOEXTEND_THRESHOLD, 100), settings_int(AUTOEXTEND_PERCENT, 20),
	};
	const struct store_usage usage = {
		.chunk_sect = (uint32_t)(status->chunk_bytes / 512),
		.origin_sect = status->size_bytes / 512, .store_sect = status->store_bytes / 512,
		.used_sect = status->used_bytes / 512,
	};
	uint64_t size_sect = autoextend_size_sect(&policy, &usage);
	char size[48];

	if (!size_sect)
		return STOCK_OK;
	(void)snprintf(size, sizeof(size), "--size=%" PRIu64 "s", size_sect);
	return action_run("lvextend", lv, opts,
			  &(struct change_edit){ .without = "usepolicies", .word = size });
}

static void sizes_row(void *is_maximal, const char *line)
{
	char *copy = cmlvm_strdup(line), *field[3];

	if (vg_row_split(copy, field, 3)) {
		uint64_t store_sect = strtoull(field[0], NULL, 10) / 512;
		uint64_t origin_sect = strtoull(field[1], NULL, 10) / 512;
		uint32_t chunk_sect = (uint32_t)(strtoull(field[2], NULL, 10) / 512);

		*(bool *)is_maximal = chunk_sect && origin_sect &&
				      store_sect >= snap_full_store_sect(chunk_sect, origin_sect);
	}
	free(copy);
}

/*
 * "-l +100%ORIGIN" asks for a store that cannot fill, as Incus does before every restore. If the
 * store has that size already, LVM 2.03.16 succeeds, but 2.03.31 fails without a reason.
 */
static bool stays_maximal(const struct vg_lv *lv, const struct opts *opts)
{
	const char *extents = opts_value(opts, "extents");
	char name[2 * VG_NAME_MAX];
	bool is_maximal = false;

	if (!extents || strcasecmp(extents, "+100%ORIGIN") != 0 || opts_has(opts, "size"))
		return false;
	(void)snprintf(name, sizeof(name), "%s/%s", lv->vg, lv->lv);
	(void)vg_report("lvs", "lv_size,origin_size,chunk_size", name, opts, sizes_row,
			&is_maximal);
	if (is_maximal)
		(void)printf("  Snapshot %s already has its maximum size.\n", name);
	return is_maximal;
}

static int extend(const struct vg_lv *lv, const struct opts *opts)
{
	struct lv_check check = { .lv = lv, .opts = opts };

	if (change_is_refused(lv, opts))
		return STOCK_FAILED;
	if (opts_has_any(opts, "resizefs fs fsmode")) {
		(void)fprintf(stderr, "  Cannot extend snapshot %s/%s: only its store grows, so "
			      "leave out --resizefs and --fs.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	if (lv_check_refuses(&check, DO_EXTEND_SNAPSHOT_LIVE))
		return STOCK_FAILED;
	if (stays_maximal(lv, opts))
		return STOCK_OK;
	return opts_has(opts, "usepolicies") ? extend_by_policy(lv, &check.snapshot, opts) :
					       action_run("lvextend", lv, opts, NULL);
}

int snapshot_resize(const char *command, const struct vg_lv *lv, struct opts *opts)
{
	const char *size = opts_value(opts, opts_has(opts, "size") ? "size" : "extents");
	bool is_live;
	int code;

	if (!lv->is_snapshot || !vg_lv_is_ours(lv))
		return SNAPSHOT_PASS;
	is_live = change_is_live(lv);
	if (!is_live && strcmp(command, "lvreduce") != 0 && stays_maximal(lv, opts))
		return STOCK_OK;
	if (!is_live && !degraded_is_inactive(lv, opts))
		return inactive_check(lv, opts);
	if (is_live && (!strcmp(command, "lvreduce") || (size && *size == '-')) &&
	    lv_refuses(lv, opts, DO_REDUCE_LIVE))
		return STOCK_FAILED;
	code = precheck_command(command, opts);
	if (code != STOCK_OK)
		return code;
	return is_live ? extend(lv, opts) : degraded_change(command, lv, opts);
}

static bool holds_origin(const struct vg_lvs *lvs, const struct vg_lv *snapshot)
{
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++)
		if (!strcmp(lv->vg, snapshot->vg) && !strcmp(lv->lv, snapshot->origin))
			return true;
	return false;
}

int snapshot_remove(const struct vg_lv *lv, const struct vg_lvs *lvs, const struct opts *opts)
{
	struct opts one = *opts;

	if (!vg_lv_is_origin_or_snapshot(lv))
		return SNAPSHOT_PASS;
	if (lv->is_snapshot && holds_origin(lvs, lv))
		return STOCK_OK;
	/* LVM removes the snapshots before it asks for the lock of their origin. */
	if (!change_is_live(lv))
		return inactive_check(lv, opts);
	if (!lv->is_snapshot)
		return SNAPSHOT_PASS;
	if (change_is_refused(lv, opts))
		return STOCK_FAILED;
	if (!opts_has_any(opts, "yes force") &&
	    !ask_yes("Do you really want to remove active logical volume %s/%s", lv->vg, lv->lv)) {
		(void)fprintf(stderr, "  Logical volume %s/%s not removed.\n", lv->vg, lv->lv);
		return STOCK_FAILED;
	}
	one.positional_count = 0;
	return action_run("lvremove", lv, &one, &(struct change_edit){ .without = "select" });
}
