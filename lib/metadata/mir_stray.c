/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_stray.c - LVs that a change has left which was cut short. They are removed without a
 * question, so none that a user can make by accident may be taken for one. */
#include <errno.h>
#include <string.h>

#include "lib/metadata/mir_sub.h"

static bool is_numbered(const char *suffix, const char *kind)
{
	size_t len = strlen(kind);

	return !strncmp(suffix, kind, len) && suffix[len] &&
	       !suffix[len + strspn(suffix + len, "0123456789")];
}

/* What stock lvm has taken out keeps its name, which it gives to no LV of a user's. */
static bool has_stray_name(const struct lv_node *lv, const char *suffix)
{
	if (is_numbered(suffix, MIR_NEW_LEG) || is_numbered(suffix, MIR_NEW_LOG) ||
	    is_numbered(suffix, MIR_NEW_COW))
		return lv_has_tag(lv, MIR_TAG_NEW);
	return is_numbered(suffix, "_mimage_") || !strcmp(suffix, "_mlog") ||
	       is_numbered(suffix, "_mlog_mimage_");
}

/* "error": the last leg, when its extents have become the LV's own. */
static bool has_stray_type(const struct lv_node *lv)
{
	return lv->type == &lv_type_linear || lv->type == &lv_type_error ||
	       (lv->type == &lv_type_mirror && strstr(lv->name, "_mlog"));
}

int mir_src_strays(struct mir_src *src, struct mir *mir)
{
	const struct mir_stem stem = mir_stem_of(mir->lv_name);
	size_t len = strlen(stem.text);

	for (const struct lv_node *const *at = vg_graph_seek(src->graph, stem.text);
	     *at && !strncmp((*at)->name, stem.text, len); at++) {
		const struct lv_node *lv = *at;

		if (mir->stray_count == MIR_STRAYS_MAX || !has_stray_name(lv, lv->name + len) ||
		    !lv->has_visible_flag || !has_stray_type(lv) ||
		    mir_src_is_in_use(src, lv->name))
			continue;
		mir->stray[mir->stray_count] = dm_pool_strdup(src->mem, lv->name);
		if (!mir->stray[mir->stray_count++])
			return -ENOMEM;
	}
	return 0;
}
