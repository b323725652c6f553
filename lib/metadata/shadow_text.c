/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/shadow_text.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"

#define LV_LIMIT "\nmax_lv = "

/* ---- line by line, so that the rest stays as LVM has written it ---- */

static bool has_key(const char *line, const char *key)
{
	return !strncmp(line, key, strlen(key)) && strspn(line + strlen(key), " =");
}

static bool has_id(const char *line, const char *uuid)
{
	return has_key(line, "id") && memmem(line, strcspn(line, "\n"), uuid, strlen(uuid));
}

/* Returns false if @line, which is in the section of @pv, stays as it is. */
static bool pv_line_write(FILE *out, const char *line, const struct vgtext_pv *pv)
{
	char path[2 * PATH_MAX];

	if (has_key(line, "id"))
		(void)fprintf(out, "id = \"%s\"\n", pv->uuid);
	else if (has_key(line, "device") && strlen(pv->path) < PATH_MAX)
		(void)fprintf(out, "device = \"%s\"\n", dm_escape_double_quotes(path, pv->path));
	else if (has_key(line, "status"))
		(void)fprintf(out, "status = [%s]\nflags = [%s]\n",
			      pv->is_allocatable ? "\"ALLOCATABLE\"" : "",
			      vgtext_pv_is_absent(pv) ? "\"MISSING\"" : "");
	else
		return has_key(line, "flags");
	return true;
}

static void lines_move(const char *text, const struct vgtext_pvs *from, const struct vgtext_pvs *to,
		       FILE *out, uint32_t *pv_count, uint32_t *moved_count)
{
	const struct vgtext_pv *pv = NULL;

	for (size_t len; *text; text += len) {
		text += strspn(text, "\t");
		len = strcspn(text, "\n");
		len += text[len] == '\n';
		if (*text == '}')
			pv = NULL;
		for (uint32_t i = 0; has_key(text, "id") && i < from->count; i++)
			if (has_id(text, from->pv[i].uuid))
				pv = &to->pv[i];
		*pv_count += has_key(text, "pe_start");
		*moved_count += pv && has_key(text, "status");
		if (has_id(text, from->vg_uuid))
			(void)fprintf(out, "id = \"%s\"\n", to->vg_uuid);
		else if (!pv || !pv_line_write(out, text, pv))
			(void)fwrite(text, 1, len, out);
	}
}

int shadow_text_move(const char *text, const struct vgtext_pvs *from, const struct vgtext_pvs *to,
		     char **out, struct cm_errmsg *err)
{
	uint32_t pv_count = 0, moved_count = 0;
	char *moved = NULL;
	size_t size;
	FILE *file = open_memstream(&moved, &size);
	int r;

	cm_err_set(err, "out of memory");
	if (!file)
		return -ENOMEM;
	lines_move(text, from, to, file, &pv_count, &moved_count);
	r = ferror(file) ? -ENOMEM : 0;
	if (fclose(file))
		r = -ENOMEM;
	if (!r && (pv_count != from->count || moved_count != from->count)) {
		cm_err_set(err, "the physical volumes have changed during the command: try again");
		r = -ESTALE;
	}
	if (r)
		free(moved);
	else
		*out = moved;
	return r;
}

int shadow_text_hide_offline(const char *text, const char *vg_name, char **out,
			     struct cm_errmsg *err)
{
	struct vgtext_pvs *pvs;
	int r = vgtext_pvs_from_text(text, vg_name, &pvs, err);

	if (r)
		return r;
	for (struct vgtext_pv *pv = pvs->pv; pv < pvs->pv + pvs->count; pv++)
		pv->is_flagged |= pv->is_offline;
	r = shadow_text_move(text, pvs, pvs, out, err);
	vgtext_pvs_free(pvs);
	return r;
}

int shadow_text_set_reservation(char **text, const char *source)
{
	const char *wanted = strstr(source, "\npr = [") ?: "", *rest;
	const char *at = strstr(*text, "\npr = [") ?: strstr(*text, "\npr=[");
	char *edited;

	rest = at ? strchrnul(at + 1, '\n') : strstr(*text, "\nextent_size");
	if (!rest || (!at && !*wanted))
		return 0;
	if (asprintf(&edited, "%.*s%.*s%s", (int)((at ?: rest) - *text), *text,
		     *wanted ? 1 + (int)strcspn(wanted + 1, "\n") : 0, wanted, rest) < 0)
		return -ENOMEM;
	free(*text);
	*text = edited;
	return 0;
}

int shadow_text_set_lv_limit(char **text, const char *source)
{
	const char *wanted = strstr(source, LV_LIMIT), *at = strstr(*text, LV_LIMIT);
	char *edited;

	if (!at || !wanted)
		return -EBADMSG;
	if (asprintf(&edited, "%.*s%.*s%s", (int)(at - *text), *text,
		     1 + (int)strcspn(wanted + 1, "\n"), wanted, strchrnul(at + 1, '\n')) < 0)
		return -ENOMEM;
	free(*text);
	*text = edited;
	return 0;
}

int shadow_text_add_vg_tag(char **text, const char *tag)
{
	const char *at = strstr(*text, "{\n") ?: "", *list = NULL;
	char *edited;

	while (*at && !list && !has_key(at, "physical_volumes")) {
		at = strchrnul(at, '\n');
		at += strspn(at, "\n\t ");
		list = has_key(at, "tags") ? strchr(at, '[') : NULL;
	}
	if (!*at)
		return -EBADMSG;
	at = list ? list + 1 : at;
	if (asprintf(&edited, "%.*s%s\"%s\"%s%s", (int)(at - *text), *text, list ? "" : "tags = [",
		     tag, list ? ", " : "]\n", at) < 0)
		return -ENOMEM;
	free(*text);
	*text = edited;
	return 0;
}

/* ---- allocations ---- */

static bool is_absent(const struct dm_config_node *vg, const char *pv_key,
		      const struct vgtext_pvs *pvs)
{
	const struct dm_config_node *all = mir_src_child(vg, "physical_volumes");
	const struct dm_config_node *pv = all ? mir_src_child(all, pv_key) : NULL;

	for (uint32_t i = 0; pv && i < pvs->count; i++)
		if (!strcmp(pvs->pv[i].uuid, dm_config_find_str(pv->child, "id", "")))
			return !vgtext_pv_is_in_service(&pvs->pv[i]);
	return false;
}

static int64_t absent_extents(const struct dm_config_node *vg, const struct dm_config_node *lv,
			      const struct vgtext_pvs *pvs)
{
	int64_t count = 0;

	for (const struct dm_config_node *seg = lv ? lv->child : NULL; seg; seg = seg->sib)
		for (const struct dm_config_value *v = mir_src_list(seg, "stripes"); v; v = v->next)
			if (v->type == DM_CFG_STRING && is_absent(vg, v->v.str, pvs))
				count += dm_config_find_int64(seg->child, "extent_count", 0);
	return count;
}

/* A flag alone says nothing of a leg: it stays until all legs on that PV are current. */
static bool is_stale(const char *text, const struct dm_config_node *vg,
		     const struct dm_config_node *leg, const struct vgtext_pvs *pvs)
{
	char tag[sizeof(STALE_TAG_LEG) + MIR_UUID_BYTES + 2];

	for (struct vgtext_pvs one = { .count = 1, .pv = pvs->pv }; one.pv < pvs->pv + pvs->count;
	     one.pv++)
		if ((*one.pv->path != '/' || one.pv->is_offline) && absent_extents(vg, leg, &one))
			return true;
	(void)snprintf(tag, sizeof(tag), "\"" STALE_TAG_LEG "%.38s\"",
		       dm_config_find_str(leg->child, "id", ""));
	return strstr(text, tag);
}

static bool gains_absent_pv(const struct dm_config_node *vg, const struct dm_config_node *old,
			    const struct dm_config_node *lv, const struct vgtext_pvs *pvs)
{
	for (struct vgtext_pvs one = { .count = 1, .pv = pvs->pv }; one.pv < pvs->pv + pvs->count;
	     one.pv++)
		if (absent_extents(vg, lv, &one) && !absent_extents(vg, old, &one))
			return true;
	return false;
}

/* The name of an LV that has wrongly gained absent extents, or NULL. */
static const char *misplaced_find(const char *text, const struct dm_config_node *before,
				  const struct dm_config_node *after, const struct vgtext_pvs *pvs)
{
	const struct dm_config_node *old_lvs = mir_src_child(before, "logical_volumes");
	const struct dm_config_node *lvs = mir_src_child(after, "logical_volumes");
	const char *new_absent = NULL;
	bool has_present_leg = false;

	for (const struct dm_config_node *lv = lvs ? lvs->child : NULL; lv; lv = lv->sib) {
		const struct dm_config_node *old = old_lvs ? mir_src_child(old_lvs, lv->key) : NULL;
		int64_t had = absent_extents(before, old, pvs);
		int64_t has = absent_extents(after, lv, pvs);
		bool is_leg = strstr(lv->key, "_mimage_");

		if (old && has > had &&
		    (!had || !is_leg ||
		     (gains_absent_pv(after, old, lv, pvs) && !is_stale(text, before, old, pvs))))
			return lv->key;
		if (!old && has)
			new_absent = lv->key;
		has_present_leg |= !old && !has && is_leg;
	}
	return has_present_leg ? NULL : new_absent;
}

int shadow_text_check(const char *before, const char *after, const char *vg_name,
		      const struct vgtext_pvs *pvs, struct cm_errmsg *err)
{
	CONFIG_AUTO *old = metadata_parse(before), *new = metadata_parse(after);
	const struct dm_config_node *old_vg = old ? mir_src_vg(old, vg_name) : NULL;
	const struct dm_config_node *new_vg = new ? mir_src_vg(new, vg_name) : NULL;
	int r = old_vg && new_vg ? 0 : -EBADMSG;
	const char *lv = r ? NULL : misplaced_find(before, old_vg, new_vg, pvs);

	if (r)
		cm_err_set(err, "the metadata of volume group %s cannot be parsed", vg_name);
	if (lv) {
		cm_err_set(err, "Insufficient free space: %s/%s would need extents on a missing "
			   "or offline PV. Add a PV, or name the PVs to use.", vg_name, lv);
		r = -ENOSPC;
	}
	return r;
}
