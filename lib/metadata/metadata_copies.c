/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/metadata_copies.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"

int metadata_copies_add(struct metadata_copies *copies, const char *uuid, const char *path)
{
	struct metadata_copy *copy = reallocarray(copies->copy, copies->count + 1, sizeof(*copy));

	if (!copy)
		return -ENOMEM;
	copies->copy = copy;
	copy += copies->count;
	*copy = (struct metadata_copy){ .path = strdup(path), .is_missing = true };
	if (!copy->path)
		return -ENOMEM;
	(void)snprintf(copy->uuid, sizeof(copy->uuid), "%s", uuid);
	copies->count++;
	return 0;
}

void metadata_copies_free(struct metadata_copies *copies)
{
	for (uint32_t i = 0; i < copies->count; i++) {
		free(copies->copy[i].path);
		free(copies->copy[i].text);
	}
	free(copies->copy);
	copies->copy = NULL;
	copies->count = 0;
}

static bool copy_read(const struct metadata_copies *copies, struct metadata_copy *copy)
{
	struct vgtext_pv pv = { .uuid = copy->uuid, .path = copy->path };
	const struct metadata_copy *twin = copies->copy;
	uint64_t stamp = 0, stamp_before = copy->stamp;
	bool was_missing = copy->is_missing;
	struct cm_errmsg ignored;
	int r = *pv.path == '/' ? vgtext_stamp(&pv, &stamp) : -ENODEV;

	if (!r && !was_missing && stamp == stamp_before)
		return false;
	free(copy->text);
	copy->text = NULL;
	copy->seqno = 0;
	while (twin < copy && twin->stamp != stamp)
		twin++;
	if (stamp && twin < copy) {
		copy->text = strdup(twin->text);
		copy->seqno = twin->seqno;
		r = copy->text ? 0 : -ENOMEM;
	} else if (stamp) {
		r = vgtext_read(&(struct vgtext_pvs){ .count = 1, .pv = &pv }, copies->vg_name,
				copies->vg_uuid, &copy->text, &copy->seqno, &ignored);
	}
	copy->has_other_name = r == CM_E_LVM_OTHER_VG || (stamp && twin < copy &&
							  twin->has_other_name);
	copy->is_missing = r != 0;
	copy->is_damaged = vgtext_is_damage(r);
	copy->stamp = r ? 0 : stamp;
	return copy->is_missing != was_missing || copy->stamp != stamp_before;
}

/* A PV was restored to before a vgrename. If its text is the newest, our name is the old one. */
static bool former_name_read(const struct metadata_copies *copies, struct metadata_copy *copy)
{
	const struct metadata_copy *newest = metadata_copies_newest(copies);
	struct vgtext_pv pv = { .uuid = copy->uuid, .path = copy->path };
	uint64_t stamp, seqno;
	char *text;

	if (!newest || vgtext_stamp(&pv, &stamp))
		return false;
	text = vgtext_read_renamed(&(struct vgtext_pvs){ .count = 1, .pv = &pv }, copies->vg_name,
				   copies->vg_uuid, &seqno);
	if (!text || seqno >= newest->seqno) {
		free(text);
		return false;
	}
	copy->is_missing = false;
	copy->stamp = stamp;
	copy->seqno = seqno;
	copy->text = text;
	return true;
}

bool metadata_copies_read(struct metadata_copies *copies)
{
	bool has_changed = false;

	for (uint32_t i = 0; i < copies->count; i++)
		has_changed |= copy_read(copies, &copies->copy[i]);
	for (uint32_t i = 0; i < copies->count; i++)
		if (copies->copy[i].has_other_name && copies->copy[i].is_missing)
			has_changed |= former_name_read(copies, &copies->copy[i]);
	return has_changed;
}

const struct metadata_copy *metadata_copies_find(const struct metadata_copies *copies,
						 const char *uuid)
{
	for (uint32_t i = 0; i < copies->count; i++)
		if (!strcmp(copies->copy[i].uuid, uuid))
			return &copies->copy[i];
	return NULL;
}

const struct metadata_copy *metadata_copies_newest(const struct metadata_copies *copies)
{
	const struct metadata_copy *newest = NULL;

	for (uint32_t i = 0; i < copies->count; i++)
		if (copies->copy[i].text && (!newest || copies->copy[i].seqno > newest->seqno))
			newest = &copies->copy[i];
	return newest;
}

static bool has_prefix(const char *text, const char *prefix)
{
	return !strncmp(text, prefix, strlen(prefix));
}

static bool is_mark(const struct dm_config_node *section, const char *key, const char *word)
{
	if (!strcmp(key, "tags"))
		return has_prefix(word, STALE_TAG_LEG) || has_prefix(word, STALE_TAG_PV) ||
		       has_prefix(word, STALE_TAG_OFFLINE) || !strcmp(word, STALE_TAG_SKIP);
	if (strcmp(key, "flags") != 0)
		return false;
	if (!strcmp(word, "ACTIVATION_SKIP"))
		return mir_src_has_word(section, "tags", STALE_TAG_SKIP);
	return !strcmp(word, "MISSING");
}

/* A sum, so that an empty list equals an absent one. */
// NOLINTNEXTLINE(misc-no-recursion): no deeper than the parser has recursed
static uint64_t section_hash(const struct dm_config_node *section, uint64_t path)
{
	uint64_t sum = 0;

	for (const struct dm_config_node *node = section->child; node; node = node->sib) {
		uint64_t at = cm_hash64(path, node->key, strlen(node->key) + 1);

		if (!node->v)
			sum += section_hash(node, at);
		else if (!strcmp(node->key, "seqno") || !strcmp(node->key, "device") ||
			 has_prefix(node->key, "device_id"))
			continue;
		for (const struct dm_config_value *v = node->v; v; v = v->next) {
			if (v->type == DM_CFG_INT)
				at = cm_hash64(at + (uint64_t)v->v.i, "number", 6);
			else if (v->type == DM_CFG_STRING && !is_mark(section, node->key, v->v.str))
				at = cm_hash64(at, v->v.str, strlen(v->v.str) + 1);
			else
				continue;
			sum += at;
		}
	}
	return sum;
}

uint64_t metadata_content_hash(const char *text, const char *vg_name)
{
	CONFIG_AUTO *tree = metadata_parse(text);
	const struct dm_config_node *vg = tree ? mir_src_vg(tree, vg_name) : NULL;
	uint64_t hash = vg ? section_hash(vg, 0) : cm_hash64(0, text, strlen(text));

	return hash | 1U;
}

/* Of the PVs that a commit saw, which its text lists with a device name: what they hold now. */
struct holders {
	bool has_same, has_other;	/* than the given text; "other" includes "unknown" */
};

static struct holders holders_find(const struct metadata_copies *copies, const char *commit,
				   uint64_t stamp)
{
	struct holders found = { false, false };
	struct cm_errmsg ignored;
	struct vgtext_pvs *pvs;

	if (vgtext_pvs_from_text(commit, copies->vg_name, &pvs, &ignored))
		return (struct holders){ true, true };
	for (uint32_t i = 0; i < pvs->count; i++) {
		const struct metadata_copy *now = metadata_copies_find(copies, pvs->pv[i].uuid);

		if (*pvs->pv[i].path != '/')
			continue;
		if (now && now->stamp == stamp)
			found.has_same = true;
		else if (!now || now->is_missing || now->text)
			found.has_other = true;
	}
	vgtext_pvs_free(pvs);
	return found;
}

/* A commit that builds on a text overwrites a copy of it, unless that PV refuses writes. */
static bool may_precede(const struct metadata_copies *copies, const struct metadata_copy *copy,
			const struct metadata_copy *newest)
{
	return copy->seqno < newest->seqno &&
	       (holders_find(copies, copy->text, copy->stamp).has_other ||
		holders_find(copies, newest->text, copy->stamp).has_same);
}

const struct metadata_copy *metadata_copies_fork(const struct metadata_copies *copies,
						 uint64_t base)
{
	const struct metadata_copy *newest = metadata_copies_newest(copies);

	for (uint32_t i = 0; newest && i < copies->count; i++) {
		const struct metadata_copy *copy = &copies->copy[i];
		uint64_t content;

		if (!copy->text || copy->stamp == newest->stamp ||
		    may_precede(copies, copy, newest))
			continue;
		content = metadata_content_hash(copy->text, copies->vg_name);
		if (content != metadata_content_hash(newest->text, copies->vg_name) &&
		    (content != base || copy->seqno == newest->seqno))
			return copy;
	}
	return NULL;
}
