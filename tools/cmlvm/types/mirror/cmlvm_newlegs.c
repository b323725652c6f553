/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/log_size.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/types/mirror/cmlvm_placement.h"

/* ---- where they can be ---- */

struct pvs {
	struct placement_pv *pv;
	size_t count;
	const struct legs *legs;
	const struct opts *opts; /* PVs are its arguments after the first */
	const char *alloc; /* as typed, or the mirror's own policy */
	bool uses_any; /* that is, or inherits, `anywhere` */
	struct args words; /* the strings of @pv */
};

/*
 * What the arguments say of PV @name, as one word: with all their ranges of extents, or without if
 * one of them has none. NULL: it is not meant. Without arguments all are.
 */
static const char *word_for(struct pvs *pvs, const char *name, const char *tags)
{
	const struct opts *opts = pvs->opts;
	bool is_whole = opts->positional_count < 2;
	const char *word = NULL, *whole;

	resolve_pv_emit(name, "", &pvs->words);
	whole = pvs->words.word[pvs->words.count - 1];
	for (size_t i = 1; i < opts->positional_count; i++) {
		const char *given = opts->positional[i], *ranges = resolve_pv_ranges(given);

		if (!resolve_pv_matches(given, name, tags))
			continue;
		is_whole |= !*ranges;
		if (is_whole)
			continue;
		args_addf(&pvs->words, "%s%s", word ? word : whole, ranges);
		word = pvs->words.word[pvs->words.count - 1];
	}
	return is_whole ? whole : word;
}

/* How many extents ":0-9:20+5:31" are; all, when one is open. Stock lvm judges the form. */
static uint64_t ranges_count(const char *ranges)
{
	uint64_t count = *ranges ? 0 : UINT64_MAX;
	unsigned int first, second;
	char sign;

	for (; ranges && *ranges; ranges = strchr(ranges + 1, ':')) {
		int n = sscanf(ranges, ":%u%c%u", &first, &sign, &second);

		if (ranges[1] == '-' || n < 1 || (n == 2 && sign != ':'))
			return UINT64_MAX;
		count += n == 1 || sign == ':' ? 1 : sign == '+' ? second : second - first + 1;
	}
	return count;
}

static const char *string_keep(struct pvs *pvs, const char *text)
{
	args_add(&pvs->words, text);
	return pvs->words.word[pvs->words.count - 1];
}

static void pv_add(struct pvs *pvs, const struct vg_model *model, const struct vgtext_pv *found)
{
	bool is_failed = args_hold(&pvs->legs->failed_pv, found->path);
	struct placement_pv *pv = &pvs->pv[pvs->count++];

	pv->name = string_keep(pvs, found->path);
	pv->tags = string_keep(pvs, vg_model_pv_tags(model, found));
	pv->holds_log = !is_failed && args_hold(&pvs->legs->log_pv, pv->name);
	pv->holds_leg = !is_failed && args_hold(&pvs->legs->leg_pv, pv->name);
	pv->word = word_for(pvs, pv->name, pv->tags);
	if (!pv->word || is_failed)
		return;
	pv->free_count = vg_model_pv_free(model, found);
	if (ranges_count(resolve_pv_ranges(pv->word)) < pv->free_count)
		pv->free_count = ranges_count(resolve_pv_ranges(pv->word));
}

static int pvs_read(const struct vg_lv *lv, struct pvs *pvs)
{
	const struct vg_model *model = metadata_model(lv->vg, pvs->opts);
	const char *unknown = model ? resolve_unknown_pv(model, pvs->opts) : NULL;

	if (unknown)
		fprintf(stderr, "  Physical Volume \"%s\" not found in Volume Group \"%s\".\n",
			unknown, lv->vg);
	if (!model || unknown)
		return STOCK_FAILED;
	pvs->pv = cmlvm_alloc(model->pvs->count, sizeof(*pvs->pv));
	for_each_pv(pv, model)
		pv_add(pvs, model, pv);
	return STOCK_OK;
}

/* ---- how they are made ---- */

/* 1 for a linear one; 0 after one line. */
static unsigned int stripe_count(const struct vg_lv *lv, const struct legs *legs,
				 const struct opts *opts)
{
	const char *given = opts_value(opts, "stripes");
	char *end;
	unsigned long count = given ? strtoul(given, &end, 10) : 1;

	if (given && (*end || !count || count > NEWLEGS_STRIPES_MAX)) {
		fprintf(stderr, "  Invalid argument for --stripes: %s\n", given);
		return 0;
	}
	if (count == 1 && opts_has(opts, "stripesize"))
		puts("  Ignoring stripesize argument with single stripe.");
	if (!(legs->extent_count % count))
		return (unsigned int)count;
	fprintf(stderr,
		"  --stripes %lu: a leg of %s/%s has %llu extents, which is not a multiple of "
		"it.\n",
		count, lv->vg, lv->lv, (unsigned long long)legs->extent_count);
	return 0;
}

static void layout_add(const struct opts *opts, unsigned int stripes, struct args *words)
{
	if (stripes == 1) {
		args_add(words, "--type=linear");
		return;
	}
	args_add(words, "--type=striped");
	args_addf(words, "--stripes=%u", stripes);
	opts_emit_only(opts, "stripesize", words);
}

/* A name that no LV has. */
static const char *name_add(const struct vg_lv *lv, const struct legs *legs, const char *kind,
			    struct args *names)
{
	char name[VG_NAME_MAX + 32];
	unsigned int nr = 0;

	do
		snprintf(name, sizeof(name), "%s%s%u", mir_stem_of(lv->lv).text, kind, nr++);
	while (args_hold(&legs->lv, name) || args_hold(names, name));
	args_add(names, name);
	return names->word[names->count - 1];
}

/* All of one more command but its PVs. */
static void command_add(const struct vg_lv *lv, uint64_t extent_count, unsigned int stripes,
			const struct pvs *pvs, const char *name, struct args *words)
{
	const struct opts *opts = pvs->opts;

	if (words->count)
		args_add(words, ";");
	args_add(words, "lvcreate");
	args_addf(words, "--alloc=%s", pvs->alloc);
	opts_emit_only(opts, "autobackup " OPTS_BUT_CONFIG, words);
	layout_add(opts, stripes, words);
	args_add(words, "--activate=n");
	args_add(words, "--setactivationskip=y");	/* nor by vgchange -ay, on any node */
	args_add(words, "--zero=n");
	args_add(words, "--wipesignatures=n");
	args_add(words, "--addtag=" MIR_TAG_NEW);
	args_addf(words, "--extents=%llu", (unsigned long long)extent_count);
	args_addf(words, "--name=%s", name);
	args_add(words, lv->vg);
}

static void commands_add(const struct placement *p, const struct pvs *pvs, struct newlegs *new)
{
	/* The log first: a leg that spans PVs might leave it no room. */
	if (p->log_extent_count) {
		command_add(p->lv, p->log_extent_count, 1, pvs,
			    name_add(p->lv, p->legs, MIR_NEW_LOG, &new->log), &new->make);
		args_add(&new->make, p->log.word[0]);
	}
	for (const struct args *on = p->leg; on < p->leg + p->leg_count; on++) {
		command_add(p->lv, p->legs->extent_count, p->stripe_count, pvs,
			    name_add(p->lv, p->legs, MIR_NEW_LEG, &new->leg), &new->make);
		for (size_t i = 0; i < on->count; i++)
			args_add(&new->make, on->word[i]);
	}
}

static struct placement placement_of(const struct vg_lv *lv, const struct pvs *pvs)
{
	return (struct placement){
		.lv = lv, .legs = pvs->legs, .opts = pvs->opts, .alloc = pvs->alloc,
		.is_anywhere = pvs->uses_any, .pv = pvs->pv, .pv_count = pvs->count,
		.stripe_count = 1,
	};
}

static int pvs_open(const struct vg_lv *lv, const struct legs *legs, const struct opts *opts,
		    struct pvs *pvs)
{
	const char *alloc = opts_has(opts, "alloc") ? opts_value(opts, "alloc") : legs->lv_alloc;

	*pvs = (struct pvs){ .legs = legs, .opts = opts, .alloc = alloc };
	pvs->uses_any = !strcmp(strcmp(alloc, "inherit") ? alloc : legs->vg_alloc, "anywhere");
	return pvs_read(lv, pvs);
}

static void pvs_close(struct pvs *pvs)
{
	free(pvs->pv);
	args_free(&pvs->words);
}

void newlegs_strays_remove(const struct vg_lv *lv, const struct mir *mir, const struct opts *opts)
{
	for (uint32_t i = 0; i < mir->stray_count && !opts_has(opts, "test"); i++) {
		struct vg_lv stray = *lv;

		(void)snprintf(stray.lv, sizeof(stray.lv), "%s", mir->stray[i]);
		(void)act_stock("lvremove", "--force", &stray, opts);
	}
}

int newlegs_named_pvs(const struct vg_lv *lv, const struct opts *opts, struct args *named)
{
	static const struct legs none;
	struct pvs pvs;
	int code;

	if (opts->positional_count < 2)
		return STOCK_OK;
	code = pvs_open(lv, &none, opts, &pvs);
	for (size_t i = 0; i < pvs.count; i++)
		if (pvs.pv[i].word)
			args_addf(named, "%s%s", pvs.pv[i].name, resolve_pv_ranges(pvs.pv[i].word));
	pvs_close(&pvs);
	return code;
}

/* ---- a log ---- */

uint64_t newlegs_log_extents(uint64_t extent_bytes, uint64_t lv_bytes, uint64_t region_bytes,
			  struct cm_errmsg *err)
{
	uint64_t extent_sect = extent_bytes / 512, log_sect = extent_sect;

	if (!extent_sect || region_bytes < 1024 || region_bytes / 512 > UINT32_MAX) {
		cm_err_set(err, "regions of %llu bytes", (unsigned long long)region_bytes);
		return 0;
	}
	if (log_size_grow(lv_bytes / 512, (uint32_t)(region_bytes / 512), extent_sect, &log_sect,
			  err))
		return 0;
	return log_sect / extent_sect;
}

static int log_size(struct placement *p)
{
	struct cm_errmsg err = { "" };

	p->log_extent_count = newlegs_log_extents(p->legs->extent_bytes, p->legs->lv_bytes,
						  p->legs->region_bytes, &err);
	if (p->log_extent_count)
		return STOCK_OK;
	fprintf(stderr, "  No log for %s/%s: %s\n", p->lv->vg, p->lv->lv, err.text);
	return STOCK_FAILED;
}

/* ---- all of them ---- */

int newlegs_plan(const struct vg_lv *lv, const struct legs *legs, unsigned int leg_count,
		 bool with_log, const struct opts *opts, struct newlegs *new)
{
	struct pvs pvs;
	int code = pvs_open(lv, legs, opts, &pvs);
	struct placement p = placement_of(lv, &pvs);

	memset(new, 0, sizeof(*new));
	p.leg_count = leg_count;
	if (code == STOCK_OK && with_log)
		code = log_size(&p);
	if (code == STOCK_OK && leg_count) {
		p.stripe_count = stripe_count(lv, legs, opts);
		code = p.stripe_count ? STOCK_OK : STOCK_INVALID;
	}
	if (code == STOCK_OK)
		code = placement_find(&p);
	if (code == STOCK_OK)
		commands_add(&p, &pvs, new);
	placement_free(&p);
	pvs_close(&pvs);
	return code;
}

void newlegs_free(struct newlegs *new)
{
	args_free(&new->leg);
	args_free(&new->log);
	args_free(&new->make);
}
