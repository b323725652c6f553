/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/pv_arrays.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/device/array_id.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"
#include "lib/metadata/pv_place.h"

struct pv_arrays {
	size_t count;
	struct pv_entry {
		char uuid[MIR_UUID_BYTES], device[256], array[ARRAY_ID_BYTES];
		struct array_ids ids;
	} pv[];
};

static bool declares_domain(const struct dm_config_node *vg)
{
	for (const struct dm_config_value *tag = mir_src_list(vg, "tags"); tag; tag = tag->next)
		if (tag->type == DM_CFG_STRING && domain_declared_by(tag->v.str))
			return true;
	return false;
}

/* Returns whether any array has several PVs. */
static bool names_assign(struct pv_arrays *arrays)
{
	struct array_member *member = calloc(arrays->count + 1, sizeof(*member));
	bool has_group = false;

	if (!member)
		return false;
	for (size_t i = 0; i < arrays->count; i++)
		member[i].ids = arrays->pv[i].ids.text;
	arrays_group(member, arrays->count);
	for (size_t i = 0; i < arrays->count; i++) {
		if (member[i].count > 1)
			memcpy(arrays->pv[i].array, member[i].name, ARRAY_ID_BYTES);
		has_group |= member[i].count > 1;
	}
	free(member);
	return has_group;
}

static struct pv_arrays *pvs_read(const struct dm_config_node *pvs)
{
	struct pv_arrays *arrays;
	size_t count = 0;

	for (const struct dm_config_node *node = pvs->child; node; node = node->sib)
		count++;
	arrays = calloc(1, sizeof(*arrays) + count * sizeof(*arrays->pv));
	for (const struct dm_config_node *node = pvs->child; arrays && node; node = node->sib) {
		struct pv_entry *pv = &arrays->pv[arrays->count++];

		(void)snprintf(pv->uuid, sizeof(pv->uuid), "%s",
			       dm_config_find_str(node->child, "id", ""));
		(void)snprintf(pv->device, sizeof(pv->device), "%s",
			       dm_config_find_str(node->child, "device", ""));
		pv->ids = array_ids_of(pv->device);
	}
	if (arrays && names_assign(arrays))
		return arrays;
	free(arrays);
	return NULL;
}

struct pv_arrays *pv_arrays_read(const char *text, const char *vg)
{
	CONFIG_AUTO *tree = metadata_parse_head(text);
	const struct dm_config_node *node = tree ? mir_src_vg(tree, vg) : NULL;
	const struct dm_config_node *pvs = node ? mir_src_child(node, "physical_volumes") : NULL;

	return pvs && !declares_domain(node) ? pvs_read(pvs) : NULL;
}

const char *pv_array(const struct pv_arrays *arrays, const char *pv)
{
	for (size_t i = 0; arrays && i < arrays->count; i++)
		if (*arrays->pv[i].array &&
		    (!strcmp(arrays->pv[i].uuid, pv) || !strcmp(arrays->pv[i].device, pv)))
			return arrays->pv[i].array;
	return pv;
}

const char *area_array(const struct pv_arrays *arrays, const struct mir *mir,
		       const struct mir_area *area)
{
	return domain_of_pv(mir->tag, area->pv_tag, pv_array(arrays, area->pv_uuid));
}

uint64_t sub_sect_on_array(const struct pv_arrays *arrays, const struct mir *mir,
			   const struct mir_sub *sub, const char *array)
{
	uint64_t sect = 0;

	for_each_sub_area(area, sub)
		if (!strcmp(area_array(arrays, mir, area), array))
			sect += seg->len_sect / seg->area_count;
	return sect;
}

const char *subs_common_array(const struct pv_arrays *arrays, const struct mir *mir,
			      const struct mir_sub *sub, uint32_t count, uint32_t least)
{
	for (uint32_t first = 0; first + least <= count; first++) {
		for_each_sub_area(area, &sub[first]) {
			const char *array = area_array(arrays, mir, area);
			uint32_t found = 1;

			for (uint32_t i = first + 1; i < count; i++)
				found += sub_sect_on_array(arrays, mir, &sub[i], array) != 0;
			if (found >= least)
				return array;
		}
	}
	return NULL;
}
