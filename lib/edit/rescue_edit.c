/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/rescue_edit.h"

#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/metadata/metadata_parse.h"

/* Unlinking leaves the node's own links, so a loop may remove it. */
#define for_each_child(node, parent) \
	for (struct dm_config_node *(node) = (parent) ? (parent)->child : NULL; (node); \
	     (node) = (node)->sib)

static bool is_part_of(const char *sub, const char *lv)
{
	size_t len = strlen(lv);

	return !strncmp(sub, lv, len) &&
	       (!strncmp(sub + len, "_mimage", 7) || !strncmp(sub + len, "_mlog", 5));
}

static void lv_flatten(struct mir_edit *e, const struct rescue_lv *lv)
{
	struct dm_config_node *node = mir_edit_child(e->lvs, lv->name, false);
	const struct mir *mir = lv->snapshot ? lv->snapshot->mirror : lv->mir;
	bool is_removed = lv->snapshot && !lv->copy;

	if (mir && !mir->is_plain && !is_removed)
		mir_edit_segments_take(
			node, mir_edit_child(e->lvs, (lv->copy ?: lv->remnant)->lv_name, false));
	for_each_child(other, e->lvs) {
		const char *store = lv_section_store(other);

		if ((mir && is_part_of(other->key, lv->name)) ||
		    (is_removed && (other == node || (store && !strcmp(store, lv->name)))))
			mir_edit_unlink(e, other);
	}
}

/* Of the VG or an LV. A lock type hides the write permission from older LVM. */
static int section_localize(struct mir_edit *e, struct dm_config_node *node)
{
	const struct dm_config_node *section = node;
	const char **tags = mir_src_tags(&e->src, &section, 1);
	int r = !tags;

	if (mir_src_has_word(node, "flags", "WRITE_LOCKED"))
		r |= mir_edit_word_set(e, node, "status", "WRITE", true) |
		     mir_edit_word_set(e, node, "flags", "WRITE_LOCKED", false);
	if (mir_tags_have(tags, STALE_TAG_SKIP))
		r |= mir_edit_word_set(e, node, "flags", "ACTIVATION_SKIP", false);
	for (; tags && *tags; tags++)
		if (!strncmp(*tags, "cmirror_", 8))
			mir_edit_tag_drop(node, *tags);
	mir_edit_value_drop(node, "lock_type");
	mir_edit_value_drop(node, "lock_args");
	return r;
}

static void pv_remove(struct mir_edit *e, struct dm_config_node *pvs,
		      const struct dm_config_node *pv)
{
	for_each_child(lv, e->lvs)
		for_each_child(seg, lv)
			if (seg->child && mir_src_has_word(seg, "stripes", pv->key))
				mir_edit_child(seg, "type", true)->v->v.str = "error";
	mir_edit_unlink(&(struct mir_edit){ .lvs = pvs }, pv);
}

char *rescue_edit(const char *text, const struct metadata_copies *copies,
		  const struct rescue_lv *lvs)
{
	struct mir_edit e = { .tree = metadata_parse(text) };
	struct dm_config_node *vg, *pvs;
	struct cm_errmsg ignored;
	char *edited;
	int r;

	if (!e.tree)
		return NULL;
	e.src = (struct mir_src){ .mem = e.tree->mem, .err = &ignored };
	vg = mir_edit_child(&(struct dm_config_node){ .child = e.tree->root }, copies->vg_name,
			    false);
	pvs = mir_edit_child(vg, "physical_volumes", false);
	e.lvs = mir_edit_child(vg, "logical_volumes", false);
	for (; lvs; lvs = lvs->next)
		lv_flatten(&e, lvs);
	r = section_localize(&e, vg) | mir_edit_word_set(&e, vg, "status", "EXPORTED", false);
	for_each_child(lv, e.lvs)
		r |= section_localize(&e, lv);
	for_each_child(pv, pvs) {
		const struct metadata_copy *copy =
			metadata_copies_find(copies, dm_config_find_str(pv->child, "id", ""));

		if (!copy || copy->is_missing)
			pv_remove(&e, pvs, pv);
		else
			r |= mir_edit_word_set(&e, pv, "flags", "MISSING", false) |
			     mir_edit_word_set(&e, pv, "status", "EXPORTED", false);
	}
	edited = r ? NULL : metadata_print(e.tree, true);
	dm_config_destroy(e.tree);
	return edited;
}
