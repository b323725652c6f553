/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_domains.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/pv_place.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

static struct {
	char vg[VG_NAME_MAX];
	struct dm_pool *mem;
	const char **vg_tags;
	struct args declared;
	struct pv_place *pv;
	size_t pv_count;
	struct pv_arrays *arrays;
	bool counts_arrays;
} loaded;

/* Missing PVs all have the same name. */
#define for_each_named(at, name) \
	for (const struct pv_place *(at) = loaded.pv; (at) < loaded.pv + loaded.pv_count; (at)++) \
		if (!strcmp((at)->device, name))

void domains_forget(void)
{
	if (loaded.mem)
		dm_pool_destroy(loaded.mem);
	args_free(&loaded.declared);
	free(loaded.pv);
	free(loaded.arrays);
	memset(&loaded, 0, sizeof(loaded));
}

/* Copies what it needs, because the model ends with the next change of the VG. */
static bool places_read(const struct vg_model *model)
{
	struct mir_src src = model->src;

	src.mem = loaded.mem = dm_pool_create("domains", 1024);
	loaded.vg_tags = src.mem ? mir_src_tags(&src, &src.vg, 1) : NULL;
	if (!loaded.vg_tags)
		return false;
	loaded.pv = cmlvm_alloc(model->pvs->count, sizeof(*loaded.pv));
	for (const struct dm_config_node *pv = src.pvs->child; pv; pv = pv->sib)
		if (pv_place_read(&src, pv, loaded.vg_tags, loaded.arrays,
				  &loaded.pv[loaded.pv_count++]))
			return false;
	return true;
}

const struct args *domains_load(const char *vg, const struct opts *opts)
{
	static bool is_freed_at_exit;	/* libdevmapper reports pools that are left */
	const struct vg_model *model;

	if (!strcmp(loaded.vg, vg))
		return &loaded.declared;
	domains_forget();
	model = metadata_model(vg, opts);
	if (!model)
		return NULL;
	is_freed_at_exit = is_freed_at_exit || !atexit(domains_forget);
	loaded.arrays = pv_arrays_read(model->text, vg);
	if (!places_read(model)) {
		(void)fputs("  Out of memory.\n", stderr);
		domains_forget();
		return NULL;
	}
	for (const char **tag = loaded.vg_tags; *tag; tag++)
		if (domain_declared_by(*tag))
			args_add(&loaded.declared, domain_declared_by(*tag));
	(void)snprintf(loaded.vg, sizeof(loaded.vg), "%s", vg);
	return &loaded.declared;
}

bool domains_pv_has_tag(const char *pv, const char *tag)
{
	for_each_named(place, pv)
		if (mir_tags_have(place->tags, tag))
			return true;
	return false;
}

bool domains_are_shared(const char *pv, const char *other)
{
	for_each_named(one, pv)
		for_each_named(two, other)
			if (pv_places_are_shared(one, two, loaded.vg_tags, loaded.counts_arrays))
				return true;
	return !strcmp(pv, other);
}

const struct pv_arrays *domains_arrays(void)
{
	return loaded.arrays;
}

void domains_count_arrays(bool counts)
{
	loaded.counts_arrays = counts && loaded.arrays;
}

void domains_warn_shared(const char *vg, const char *lv)
{
	(void)fprintf(stderr, "  WARNING: Two legs of %s/%s share an array, and fail together; see "
		      "cmirrorctl domain %s.\n", vg, lv, vg);
}
