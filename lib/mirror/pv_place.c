/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/pv_place.h"

#include <errno.h>
#include <string.h>

#include "lib/metadata/vgtext.h"
#include "lib/mirror/failure_domain.h"

int pv_place_read(struct mir_src *src, const struct dm_config_node *pv, const char *const *vg_tags,
		  const struct pv_arrays *arrays, struct pv_place *place)
{
	const char *uuid = mir_src_join(src, dm_config_find_str(pv->child, "id", ""), "");
	const char *device = mir_src_join(src, dm_config_find_str(pv->child, "device", ""), "");
	const char **tags = mir_src_tags(src, &pv, 1);

	if (!uuid || !device || !tags)
		return -ENOMEM;
	*place = (struct pv_place){
		.uuid = uuid, .device = device, .tags = tags,
		.domain = domain_of_pv(vg_tags, tags, uuid),
		.array = domain_of_pv(vg_tags, tags, pv_array(arrays, uuid)),
		.is_allocatable = mir_src_has_word(pv, "status", "ALLOCATABLE"),
		.is_missing = mir_src_has_word(pv, "flags", "MISSING"),
		.is_offline = mir_tags_have(tags, VGTEXT_TAG_OFFLINE),
	};
	return 0;
}

bool pv_places_are_shared(const struct pv_place *one, const struct pv_place *other,
			  const char *const *vg_tags, bool counts_arrays)
{
	for (; *vg_tags; vg_tags++) {
		const char *domain = domain_declared_by(*vg_tags);

		if (domain && mir_tags_have(one->tags, domain) &&
		    mir_tags_have(other->tags, domain))
			return true;
	}
	return counts_arrays ? !strcmp(one->array, other->array) : !strcmp(one->uuid, other->uuid);
}
