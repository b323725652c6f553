/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_discard.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/metadata/mir.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define RANGES_AT_ONCE 32u /* liblvm2cmd takes 64 words */

struct range_query {
	const char *parent; /* NULL: the ranges of every LV */
	struct args *ranges;
};

static void range_row(void *ctx, const char *line)
{
	const struct range_query *query = ctx;
	char *copy = cmlvm_strdup(line), *field[2], *rest = NULL;

	if (vg_row_split(copy, field, 2) &&
	    (!query->parent || !strcmp(vg_top_name(field[0]), query->parent)))
		for (char *at = strtok_r(field[1], " ", &rest); at; at = strtok_r(NULL, " ", &rest))
			if (*at == '/') /* a mirrored log lies on sub-LVs */
				args_add(query->ranges, at);
	free(copy);
}

static void failure_print(const struct vg_lv *lv)
{
	stock_messages_print(STOCK_SHOW_ERRORS);
	(void)fprintf(stderr, "  WARNING: devices/issue_discards: extents freed from %s/%s are not "
		      "discarded.\n", lv->vg, lv->lv);
}

static int ranges_read(const struct vg_lv *lv, const struct opts *opts, struct range_query query)
{
	return vg_report("lvs", "lv_parent,seg_pe_ranges", lv->vg, opts, range_row, &query);
}

void discard_prepare(const struct vg_lv *lv, const struct opts *opts, struct args *ranges)
{
	if (settings_bool("devices/issue_discards", false) && !opts_has(opts, "test") &&
	    ranges_read(lv, opts, (struct range_query){ lv->lv, ranges }) != STOCK_OK)
		failure_print(lv);
}

static void command_begin(const char *name, const struct opts *opts, struct args *words)
{
	args_add(words, name);
	args_add(words, "--yes");
	args_add(words, "--autobackup=n");
	opts_emit_only(opts, OPTS_EVERYWHERE, words);
}

/* With this name and tag, clvmd cleans the LV up if the command is killed (mir_stray.c). */
static int ranges_discard(const struct vg_lv *lv, const struct opts *opts, char *const *range,
			  size_t count)
{
	struct args create = ARGS_EMPTY, remove = ARGS_EMPTY;
	int code;

	command_begin("lvcreate", opts, &create);
	args_add(&create, "--activate=n");
	args_add(&create, "--setactivationskip=y");
	args_add(&create, "--zero=n");
	args_add(&create, "--alloc=normal");
	args_add(&create, "--extents=100%PVS");
	args_add(&create, "--addtag=" MIR_TAG_NEW);
	args_addf(&create, "--name=%s" MIR_NEW_LEG "%d", lv->lv, getpid());
	args_add(&create, lv->vg);
	for (size_t i = 0; i < count && i < RANGES_AT_ONCE; i++)
		args_add(&create, range[i]);
	command_begin("lvremove", opts, &remove);
	args_addf(&remove, "%s/%s" MIR_NEW_LEG "%d", lv->vg, lv->lv, getpid());
	code = metadata_run(&create, opts, NULL, NULL);
	/* LVM skips a PV after pvchange -x n, and uses the others. */
	if (code == STOCK_OK && stock_messages_hold("not allocatable"))
		failure_print(lv);
	if (code == STOCK_OK)
		code = stock_run(&remove, NULL, NULL);
	args_free(&create);
	args_free(&remove);
	return code;
}

void discard_freed(const struct vg_lv *lv, const struct opts *opts, const struct args *ranges)
{
	struct args used = ARGS_EMPTY, freed = ARGS_EMPTY;
	int code;

	if (!ranges->count)
		return;
	code = ranges_read(lv, opts, (struct range_query){ NULL, &used });
	for (size_t i = 0; i < ranges->count; i++)
		if (!args_hold(&used, ranges->word[i]))
			args_add(&freed, ranges->word[i]);
	for (size_t i = 0; i < freed.count && code == STOCK_OK; i += RANGES_AT_ONCE)
		code = ranges_discard(lv, opts, &freed.word[i], freed.count - i);
	if (code != STOCK_OK)
		failure_print(lv);
	args_free(&used);
	args_free(&freed);
}
