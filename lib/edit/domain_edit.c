/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/domain_edit.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/mirror/failure_domain.h"

#define NAME_LEN_MAX 100U

struct vg_edit {
	struct mir_edit e;
	struct dm_config_node *vg, *pvs;
	const char **tags;	/* of the VG, before the edit */
	bool lacks_memory;
};

typedef int vg_edit_fn(struct vg_edit *v, const void *arg);

#define for_each_pv(pv, v) for (struct dm_config_node *(pv) = (v)->pvs->child; (pv); \
				(pv) = (pv)->sib)

static void tag_set(struct vg_edit *v, struct dm_config_node *node, const char *prefix,
		    const char *name, bool is_wanted)
{
	const char *tag = mir_src_join(&v->e.src, prefix, name);

	v->lacks_memory |= !tag || mir_edit_word_set(&v->e, node, "tags", tag, is_wanted);
}

static const char **tags_of(struct vg_edit *v, const struct dm_config_node *node)
{
	static const char *none[] = { NULL };
	const char **tags = mir_src_tags(&v->e.src, &node, 1);

	v->lacks_memory |= !tags;
	return tags ? tags : none;
}

static bool has_pv(const struct vg_edit *v, const char *name)
{
	for_each_pv(pv, v)
		if (mir_src_has_word(pv, "tags", name))
			return true;
	return false;
}

static bool is_declared(const struct vg_edit *v, const char *name)
{
	return domain_of_pv(v->tags, (const char *[]){ name, NULL }, NULL);
}

static int pv_assign(struct vg_edit *v, const char *uuid, const char *name)
{
	for_each_pv(pv, v) {
		if (strcmp(dm_config_find_str(pv->child, "id", ""), uuid) != 0)
			continue;
		for (const char **tag = tags_of(v, pv); *tag; tag++) {
			if (!is_declared(v, *tag))
				continue;
			tag_set(v, pv, "", *tag, false);
			if (!has_pv(v, *tag))
				tag_set(v, v->vg, DOMAIN_TAG, *tag, false);
		}
		tag_set(v, pv, "", name, true);
		return 0;
	}
	cm_err_set(v->e.src.err, "it has no PV %s", uuid);
	return -ENOENT;
}

static bool is_valid_name(const char *name)
{
	for (const char *c = name; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr("_+.-/=!:#&", *c))
			return false;
	return *name && *name != '-' && strlen(name) <= NAME_LEN_MAX &&
	       strncmp(name, "cmirror_", 8) != 0 && strncmp(name, "/dev/", 5) != 0;
}

static int domain_add(struct vg_edit *v, const struct domain_change *change)
{
	const char *preferred = domain_preferred(v->tags);
	bool may_rename = preferred && has_pv(v, preferred) && !has_pv(v, change->name);
	int r = 0;

	if (!is_valid_name(change->name) && !is_declared(v, change->name)) {
		cm_err_set(v->e.src.err, "the name of a domain is an LVM tag of up to %u "
			   "characters, such as east", NAME_LEN_MAX);
		return -EINVAL;
	}
	for (size_t i = 0; !r && i < change->pv_count; i++)
		r = pv_assign(v, change->pv[i], change->name);
	tag_set(v, v->vg, DOMAIN_TAG, change->name, true);
	if (may_rename && !has_pv(v, preferred)) {
		tag_set(v, v->vg, DOMAIN_TAG_PREFERRED, preferred, false);
		tag_set(v, v->vg, DOMAIN_TAG_PREFERRED, change->name, true);
	}
	return r;
}

/* The tag of a preference also declares its domain, which has to stay one. */
static void preference_set(struct vg_edit *v, const char *name)
{
	for (const char **tag = v->tags; *tag; tag++) {
		const char *old = domain_preferred((const char *[]){ *tag, NULL });

		if (old)
			tag_set(v, v->vg, DOMAIN_TAG_PREFERRED, old, false);
		if (old && has_pv(v, old))
			tag_set(v, v->vg, DOMAIN_TAG, old, true);
	}
	if (name)
		tag_set(v, v->vg, DOMAIN_TAG_PREFERRED, name, true);
}

static int domain_change(struct vg_edit *v, const void *arg)
{
	const struct domain_change *change = arg;
	const char *name = change->name;

	if (change->op == DOMAIN_ADD)
		return domain_add(v, change);
	if (name && (!is_declared(v, name) || (change->op == DOMAIN_PREFER && !has_pv(v, name)))) {
		cm_err_set(v->e.src.err, "it has no domain %s; see cmirrorctl domain %s", name,
			   change->vg);
		return -ENOENT;
	}
	if (change->op == DOMAIN_PREFER) {
		preference_set(v, name);
		return 0;
	}
	/* The PVs keep the tag, which may have other uses. */
	tag_set(v, v->vg, DOMAIN_TAG, name, false);
	tag_set(v, v->vg, DOMAIN_TAG_PREFERRED, name, false);
	return 0;
}

static int array_tags_set(struct vg_edit *v, const void *arrays)
{
	for_each_pv(pv, v) {
		for (const char **tag = tags_of(v, pv); *tag; tag++)
			if (!strncmp(*tag, ARRAY_TAG, strlen(ARRAY_TAG)))
				tag_set(v, pv, "", *tag, false);
		tag_set(v, pv, ARRAY_TAG, pv_array(arrays, dm_config_find_str(pv->child, "id", "")),
			true);
	}
	return 0;
}

static int vg_edit_run(const char *text, const char *vg, vg_edit_fn *fn, const void *arg,
		       char **out, struct cm_errmsg *err)
{
	struct vg_edit v = { .e = { .src = { .err = err, .mem = dm_pool_create("edit", 4096) },
				    .tree = metadata_parse(text) } };
	int r = -ENOMEM;

	cm_err_set(err, "out of memory");
	if (v.e.tree && v.e.src.mem)
		v.vg = mir_edit_child(&(struct dm_config_node){ .child = v.e.tree->root }, vg,
				      false);
	v.pvs = v.vg ? mir_edit_child(v.vg, "physical_volumes", false) : NULL;
	if (v.pvs) {
		v.tags = tags_of(&v, v.vg);
		r = fn(&v, arg);
	}
	if (!r) {
		*out = v.lacks_memory ? NULL : metadata_print(v.e.tree, true);
		r = *out ? 0 : -ENOMEM;
	}
	if (v.e.tree)
		dm_config_destroy(v.e.tree);
	if (v.e.src.mem)
		dm_pool_destroy(v.e.src.mem);
	return r;
}

int domain_edit(const char *text, const struct domain_change *change, char **out,
		struct cm_errmsg *err)
{
	return vg_edit_run(text, change->vg, domain_change, change, out, err);
}

int domain_edit_array_tags(const char *text, const char *vg, const struct pv_arrays *arrays,
			   char **out, struct cm_errmsg *err)
{
	return vg_edit_run(text, vg, array_tags_set, arrays, out, err);
}
