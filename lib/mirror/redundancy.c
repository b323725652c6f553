/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/redundancy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/lvm/lvm_cmd.h"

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
		"lvm", "lvs", "--readonly", "--shared", "--noheadings", "--reportformat", "basic",
		"--separator", " ", "--config", config,
		"-o", "vg_name,lv_name,vg_uuid,lv_uuid,segtype,stripes,lv_tags", NULL,
	};
	char *out = NULL;
	int r = lvm_cmd_run((char *const *)argv, LVS_TIMEOUT_S, &out, err);

	if (!r)
		redundancy_parse(out, fn, ctx);
	free(out);
	return r;
}
