/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_geometry.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/log_size.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"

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

void geometry_emit_region(const char *vg, const struct opts *opts, struct args *words)
{
	const struct vg_model *model = metadata_model(vg, opts);
	uint32_t usual_sect, region_sect;
	uint64_t bytes, extent_bytes, free_bytes = 0;

	if (!model || opts_has(opts, "regionsize") || settings_load(opts) != STOCK_OK)
		return;
	extent_bytes = model->src.extent_sect * 512;
	for_each_pv(pv, model)
		free_bytes += vg_model_pv_free(model, pv) * extent_bytes;
	/* Half of the free space is the most that a percentage can mean. */
	bytes = resolve_extents(opts, extent_bytes) * extent_bytes ?: free_bytes / 2;
	usual_sect = (uint32_t)(geometry_region_bytes(opts) / 512);
	/* LVM rounds up to whole extents on every stripe. */
	bytes += (opts_has(opts, "stripes") ? NEWLEGS_STRIPES_MAX : 1) * extent_bytes;
	region_sect = log_size_region_within(bytes / 512, usual_sect, extent_bytes / 512);
	if (region_sect > usual_sect)
		args_addf(words, "--regionsize=%us", region_sect);
}
