/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_domains.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/mirror/failure_domain.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

static struct {
	char vg[VG_NAME_MAX];
	struct args declared, pv_name, pv_tags;
	struct pv_arrays *arrays;
	bool counts_arrays;
} loaded;

const struct args *domains_load(const char *vg, const struct opts *opts)
{
	const struct vg_model *model;

	if (!strcmp(loaded.vg, vg))
		return &loaded.declared;
	args_free(&loaded.declared);
	args_free(&loaded.pv_name);
	args_free(&loaded.pv_tags);
	free(loaded.arrays);
	loaded.arrays = NULL;
	*loaded.vg = '\0';
	model = metadata_model(vg, opts);
	if (!model)
		return NULL;
	for_each_pv(pv, model) {
		args_add(&loaded.pv_name, pv->path);
		args_add(&loaded.pv_tags, vg_model_pv_tags(model, pv));
	}
	for (char *rest = strdupa(model->tags); rest;) {
		const char *domain = domain_declared_by(strsep(&rest, ","));

		if (domain)
			args_add(&loaded.declared, domain);
	}
	loaded.arrays = pv_arrays_read(model->text, vg);
	(void)snprintf(loaded.vg, sizeof(loaded.vg), "%s", vg);
	return &loaded.declared;
}

bool domains_pv_has_tag(const char *pv, const char *tag)
{
	for (size_t i = 0; *tag && i < loaded.pv_name.count; i++)
		if (!strcmp(loaded.pv_name.word[i], pv) &&
		    vg_tags_hold(loaded.pv_tags.word[i], tag))
			return true;
	return false;
}

bool domains_are_shared(const char *pv, const char *other)
{
	for (size_t i = 0; i < loaded.declared.count; i++)
		if (domains_pv_has_tag(pv, loaded.declared.word[i]) &&
		    domains_pv_has_tag(other, loaded.declared.word[i]))
			return true;
	return loaded.counts_arrays &&
	       !strcmp(pv_array(loaded.arrays, pv), pv_array(loaded.arrays, other));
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
