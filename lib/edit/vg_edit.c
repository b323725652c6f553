/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/vg_edit.h"

#include <errno.h>
#include <string.h>

#include "lib/metadata/metadata_parse.h"

struct dm_config_node *vg_edit_pv(struct vg_edit *v, const char *uuid)
{
	for (struct dm_config_node *pv = v->pvs->child; pv; pv = pv->sib)
		if (!strcmp(dm_config_find_str(pv->child, "id", ""), uuid))
			return pv;
	cm_err_set(v->e.src.err, "it has no PV %s", uuid);
	return NULL;
}

void vg_edit_tag(struct vg_edit *v, struct dm_config_node *node, const char *prefix,
		 const char *name, bool is_wanted)
{
	const char *tag = mir_src_join(&v->e.src, prefix, name);

	v->lacks_memory |= !tag || mir_edit_word_set(&v->e, node, "tags", tag, is_wanted);
}

const char **vg_edit_tags(struct vg_edit *v, const struct dm_config_node *node)
{
	static const char *none[] = { NULL };
	const char **tags = mir_src_tags(&v->e.src, &node, 1);

	v->lacks_memory |= !tags;
	return tags ? tags : none;
}

int vg_edit_run(const char *text, const char *vg, vg_edit_fn *fn, const void *arg,
		char **out, struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = metadata_parse(text);
	struct vg_edit v = { .e = { .src.err = err, .tree = tree } };
	int r;

	cm_err_set(err, "out of memory");
	if (tree)
		v.vg = mir_edit_child(&(struct dm_config_node){ .child = tree->root }, vg, false);
	v.pvs = v.vg ? mir_edit_child(v.vg, "physical_volumes", false) : NULL;
	if (!v.pvs)
		return -ENOMEM;
	v.e.src.mem = tree->mem;
	v.tags = vg_edit_tags(&v, v.vg);
	r = fn(&v, arg);
	if (r)
		return r;
	*out = v.lacks_memory ? NULL : metadata_print(tree, true);
	return *out ? 0 : -ENOMEM;
}
