/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/redundancy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/mir_sub.h"

#define LVS_TIMEOUT_S 60

static void tag_take(struct redundancy *lv, const char *tag)
{
	size_t len = strlen(REDUNDANCY_TAG);
	uint32_t legs;

	if (strlen(tag) != len + 1 || strncmp(tag, REDUNDANCY_TAG, len) != 0)
		return;
	legs = (uint32_t)(tag[len] - '0');
	if (legs >= 2 && legs <= MIR_LEGS_MAX && legs > lv->legs_wanted)
		lv->legs_wanted = legs;
}

struct redundancy redundancy_of(const struct mir *mir)
{
	struct redundancy lv = { .legs = mir->is_plain ? 1 : mir_real_leg_count(mir) };

	(void)snprintf(lv.vg, sizeof(lv.vg), "%s", mir->vg_name);
	(void)snprintf(lv.lv, sizeof(lv.lv), "%s", mir->lv_name);
	(void)snprintf(lv.dm_uuid, sizeof(lv.dm_uuid), "%s", mir->dm_uuid);
	for (uint32_t i = 0; i < mir->tag_count; i++)
		tag_take(&lv, mir->tag[i]);
	return lv;
}

/* LVM also flags a PV whose leg the kernel has failed, so only the later text may show it. */
static bool has_lost_leg(const struct mir *mir, const struct dm_config_node *later_vg)
{
	const struct dm_config_node *pvs = mir_src_child(later_vg, "physical_volumes");

	for (const struct mir_sub *leg = mir->leg; leg < mir->leg + mir->leg_count; leg++) {
		if (!mir_sub_is_complete(leg))
			return true;
		for (const struct dm_config_node *pv = pvs ? pvs->child : NULL; pv; pv = pv->sib)
			if (mir_src_has_word(pv, "flags", "MISSING") &&
			    mir_sub_uses_pv(leg, dm_config_find_str(pv->child, "id", "")))
				return true;
	}
	return false;
}

/* Legs that are removed on purpose are not lost. */
static uint32_t wanted_after(const struct redundancy *lv, uint32_t had, bool has_lost)
{
	if (lv->legs < had && has_lost)
		return had > lv->legs_wanted ? had : lv->legs_wanted;
	if (lv->legs != had && (lv->legs >= lv->legs_wanted || had >= lv->legs_wanted))
		return 0;
	return lv->legs_wanted;
}

static bool may_lose_or_regain(const struct lv_node *lv)
{
	return lv->has_visible_flag &&
	       (lv_tag_suffix(lv, REDUNDANCY_TAG) || lv->type == &lv_type_mirror);
}

static void trees_compare(const char *vg, const struct dm_config_tree *before,
			  const struct dm_config_tree *after, redundancy_retag_fn *fn, void *ctx)
{
	const struct vg_graph *graph = vg_graph_of(before, vg);
	struct cm_errmsg ignored;

	if (!graph)
		return;
	for_each_lv(node, graph) {
		struct mir *old = NULL, *new = NULL;

		if (may_lose_or_regain(node) &&
		    !mir_any_from_tree(before, vg, node->name, &old, &ignored) &&
		    !mir_any_from_tree(after, vg, node->name, &new, &ignored)) {
			struct redundancy lv = redundancy_of(new);
			uint32_t wanted = wanted_after(&lv, redundancy_of(old).legs,
						       has_lost_leg(old, mir_src_vg(after, vg)));

			if (wanted != lv.legs_wanted)
				fn(ctx, &lv, wanted);
		}
		mir_free(old);
		mir_free(new);
	}
}

void redundancy_compare(const char *vg, const char *before, const char *after,
			redundancy_retag_fn *fn, void *ctx)
{
	CONFIG_AUTO *old = NULL, *new = NULL;

	if (!metadata_has_missing_pv(before) && !metadata_has_missing_pv(after) &&
	    !metadata_has_tag_prefix(before, REDUNDANCY_TAG))
		return;
	old = metadata_parse(before);
	new = metadata_parse(after);
	if (old && new)
		trees_compare(vg, old, new, fn, ctx);
}

static void uuid_append(struct redundancy *lv, const char *dashed)
{
	size_t len = strlen(lv->dm_uuid);

	for (; *dashed && len + 1 < sizeof(lv->dm_uuid); dashed++)
		if (*dashed != '-')
			lv->dm_uuid[len++] = *dashed;
}

/* lvs reports a mirror's legs as stripes. Its field data_copies is 1 for every mirror. */
static uint32_t leg_count(const char *type, const char *stripes)
{
	if (!strcmp(type, "mirror") || !strcmp(type, "raid1"))
		return (uint32_t)strtoul(stripes, NULL, 10);
	return 1;
}

void redundancy_parse(char *text, redundancy_fn *fn, void *ctx)
{
	while (text) {
		char vg_uuid[MIR_UUID_BYTES], lv_uuid[MIR_UUID_BYTES], type[32], stripes[4];
		struct redundancy lv = { .dm_uuid = "LVM-" };
		char *line = strsep(&text, "\n");
		int tags_at = 0;

		if (sscanf(line, "%127s %127s %38s %38s %31s %3[0-9] %n", lv.vg, lv.lv, vg_uuid,
			   lv_uuid, type, stripes, &tags_at) != 6)
			continue;
		if (*lv.lv == '[')	/* the hidden mirror of a thin pool */
			(void)sscanf(line, "%*s [%127[^]]", lv.lv);
		lv.legs = leg_count(type, stripes);
		uuid_append(&lv, vg_uuid);
		uuid_append(&lv, lv_uuid);
		for (line += tags_at; line;)
			tag_take(&lv, strsep(&line, ", "));
		if (lv.legs_wanted && strlen(lv.dm_uuid) == sizeof(lv.dm_uuid) - 1)
			fn(ctx, &lv);
	}
}

int redundancy_each(redundancy_fn *fn, void *ctx, struct cm_errmsg *err)
{
	static const char config[] = LVM_READONLY_CONFIG("list_item_separator = \",\" ");
	static const char *const argv[] = {
		"lvm", "lvs", "--readonly", "--shared", "--all", "--noheadings", "--reportformat",
		"basic", "--separator", " ", "--config", config,
		"-o", "vg_name,lv_name,vg_uuid,lv_uuid,segtype,stripes,lv_tags", NULL,
	};
	char *out = NULL;
	int r = lvm_cmd_run((char *const *)argv, LVS_TIMEOUT_S, &out, err);

	if (!r)
		redundancy_parse(out, fn, ctx);
	free(out);
	return r;
}
