/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/domain_edit.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "lib/edit/vg_edit.h"
#include "lib/mirror/failure_domain.h"

#define NAME_LEN_MAX 100U

#define for_each_pv(pv, v) for (struct dm_config_node *(pv) = (v)->pvs->child; (pv); \
				(pv) = (pv)->sib)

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
	struct dm_config_node *pv = vg_edit_pv(v, uuid);

	if (!pv)
		return -ENOENT;
	for (const char **tag = vg_edit_tags(v, pv); *tag; tag++) {
		if (!is_declared(v, *tag))
			continue;
		vg_edit_tag(v, pv, "", *tag, false);
		if (!has_pv(v, *tag))
			vg_edit_tag(v, v->vg, DOMAIN_TAG, *tag, false);
	}
	vg_edit_tag(v, pv, "", name, true);
	return 0;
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
	vg_edit_tag(v, v->vg, DOMAIN_TAG, change->name, true);
	if (may_rename && !has_pv(v, preferred)) {
		vg_edit_tag(v, v->vg, DOMAIN_TAG_PREFERRED, preferred, false);
		vg_edit_tag(v, v->vg, DOMAIN_TAG_PREFERRED, change->name, true);
	}
	return r;
}

/* The tag of a preference also declares its domain, which has to stay one. */
static void preference_set(struct vg_edit *v, const char *name)
{
	for (const char **tag = v->tags; *tag; tag++) {
		const char *old = domain_preferred((const char *[]){ *tag, NULL });

		if (old)
			vg_edit_tag(v, v->vg, DOMAIN_TAG_PREFERRED, old, false);
		if (old && has_pv(v, old))
			vg_edit_tag(v, v->vg, DOMAIN_TAG, old, true);
	}
	if (name)
		vg_edit_tag(v, v->vg, DOMAIN_TAG_PREFERRED, name, true);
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
	vg_edit_tag(v, v->vg, DOMAIN_TAG, name, false);
	vg_edit_tag(v, v->vg, DOMAIN_TAG_PREFERRED, name, false);
	return 0;
}

static int pv_tags_change(struct vg_edit *v, const void *arg)
{
	const struct pv_tag_change *change = arg;

	for_each_pv(pv, v)
		for (const char **tag = vg_edit_tags(v, pv); *tag; tag++)
			if (!strncmp(*tag, change->prefix, strlen(change->prefix)))
				vg_edit_tag(v, pv, "", *tag, false);
	for (size_t i = 0; i < change->pair_count; i++) {
		struct dm_config_node *pv = vg_edit_pv(v, change->pair[2 * i]);

		if (!pv)
			return -ENOENT;
		vg_edit_tag(v, pv, change->prefix, change->pair[2 * i + 1], true);
	}
	return 0;
}

int domain_edit(const char *text, const struct domain_change *change, char **out,
		struct cm_errmsg *err)
{
	return vg_edit_run(text, change->vg, domain_change, change, out, err);
}

int domain_edit_pv_tags(const char *text, const struct pv_tag_change *change, char **out,
			struct cm_errmsg *err)
{
	return vg_edit_run(text, change->vg, pv_tags_change, change, out, err);
}
