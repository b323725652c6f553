/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_geometry.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/log_size.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_newlegs.h"

#define REGION_DEFAULT_KIB 2048

uint64_t geometry_region_bytes(const struct opts *opts)
{
	int64_t kib = settings_int("activation/raid_region_size", REGION_DEFAULT_KIB);
	const char *given = opts_value(opts, "regionsize");
	uint64_t bytes;

	if (given)
		return *given != '-' && resolve_size(given, 'm', &bytes) ? bytes : 0;
	/* The older name counts if the newer one is not set. */
	if (kib == REGION_DEFAULT_KIB && !settings_is_overridden("activation/raid_region_size"))
		kib = settings_int("activation/mirror_region_size", kib);
	while (kib > 0 && kib & (kib - 1)) /* LVM rounds a setting down to a power of two */
		kib &= kib - 1;
	return (uint64_t)kib * 1024;
}

struct fitting {
	const struct vg_lv *lv;
	const struct log_request *log; /* NULL: only the regions */
	bool keeps_regions;
};

static int mirror_fit(const struct fitting *f, const struct mir *mir, const char *text,
		      char **edited, struct cm_errmsg *err)
{
	uint32_t region_sect = log_size_region(mir->len_sect, mir->region_size_sect);
	int r;

	if (!mir->is_new) {
		cm_err_set(err, "another command has changed %s/%s", f->lv->vg, f->lv->lv);
		return -ESTALE;
	}
	if (f->log) {
		r = log_size_enlarge(text, f->lv->vg, f->lv->lv, f->log, edited, err);
		region_sect = log_size_region_within(mir->len_sect, region_sect, mir->log.len_sect);
		if (r != -ENOSPC || f->keeps_regions || !region_sect)
			return r;
	}
	r = mir_edit_regions(text, f->lv->vg, f->lv->lv, region_sect, edited, err);
	if (!r)
		(void)printf("  Using increased mirror region size of %u KiB.\n", region_sect / 2);
	return r;
}

static int text_fit(void *ctx, const char *text, char **edited)
{
	const struct fitting *f = ctx;
	struct cm_errmsg err;
	struct mir *mir = NULL;
	int r = mir_from_text(text, f->lv->vg, f->lv->lv, &mir, &err);

	if (!r)
		r = mirror_fit(f, mir, text, edited, &err);
	mir_free(mir);
	if (!r || r == -EALREADY)
		return STOCK_OK;
	(void)fprintf(stderr, "  Cannot create the mirror: %s.\n", err.text);
	return STOCK_FAILED;
}

int geometry_fit_regions(const struct vg_lv *lv, const struct opts *opts)
{
	if (opts_has(opts, "regionsize"))
		return STOCK_OK;
	return metadata_edit(lv->vg, opts, text_fit, &(struct fitting){ .lv = lv });
}

int geometry_fit_log(const struct vg_lv *lv, const struct opts *opts)
{
	struct args named = ARGS_EMPTY;
	int code = newlegs_named_pvs(lv, opts, &named);
	const struct log_request log = {
		.pv = (const char *const *)named.word, .pv_count = (uint32_t)named.count,
	};
	struct fitting fitting = { lv, &log, opts_has(opts, "regionsize") };

	if (code == STOCK_OK)
		code = metadata_edit(lv->vg, opts, text_fit, &fitting);
	args_free(&named);
	return code;
}

struct vg_sizes {
	uint64_t extent_bytes, free_bytes;
};

static void sizes_row(void *sizes, const char *line)
{
	char *copy = cmlvm_strdup(line), *field[2];

	if (vg_row_split(copy, field, 2))
		*(struct vg_sizes *)sizes = (struct vg_sizes){ strtoull(field[0], NULL, 10),
							       strtoull(field[1], NULL, 10) };
	free(copy);
}

void geometry_emit_region(const char *vg, const struct opts *opts, struct args *words)
{
	const char *size = opts_value(opts, "size"), *extents = opts_value(opts, "extents");
	struct vg_sizes sizes = { 0, 0 };
	uint32_t usual_sect, region_sect;
	uint64_t bytes;

	if (opts_has(opts, "regionsize") || settings_load(opts) != STOCK_OK ||
	    vg_report("vgs", "vg_extent_size,vg_free", vg, opts, sizes_row, &sizes) != STOCK_OK)
		return;
	if (extents && !strchr(extents, '%'))
		bytes = strtoull(extents, NULL, 10) * sizes.extent_bytes;
	else if (!size || !resolve_size(size, 'm', &bytes))
		bytes = sizes.free_bytes / 2; /* the most that a percentage can mean */
	usual_sect = (uint32_t)(geometry_region_bytes(opts) / 512);
	/* LVM rounds up to whole extents on every stripe. */
	bytes += (opts_has(opts, "stripes") ? NEWLEGS_STRIPES_MAX : 1) * sizes.extent_bytes;
	region_sect = log_size_region_within(bytes / 512, usual_sect, sizes.extent_bytes / 512);
	if (region_sect > usual_sect)
		args_addf(words, "--regionsize=%us", region_sect);
}
