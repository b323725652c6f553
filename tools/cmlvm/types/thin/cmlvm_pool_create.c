/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_pool_create.c - creates two mirrors and makes a thin pool of them, under one VG lock.
 *
 * Until the last commit, both have the tags for which clvmd removes the LVs of a killed lvcreate.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/leg_wipe.h"
#include "lib/daemon/creations.h"
#include "lib/edit/draft.h"
#include "lib/edit/mir_edit.h"
#include "lib/edit/thin_edit.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_capacity.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/types/mirror/cmlvm_new_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"

/* These go to both mirrors. The metadata gets no stripes. */
#define OF_BOTH "mirrors mirrorlog regionsize alloc contiguous autobackup test yes quiet verbose " \
		OPTS_EVERYWHERE
#define OF_DATA "size extents stripes stripesize nosync "

struct part {
	struct vg_lv lv;
	struct args words;
	struct opts opts;
	bool exists;
};

struct creation {
	const struct vg_lv *pool;
	const struct opts *opts;
	struct thin_pool_request request;
	uint64_t metadata_bytes;	/* 0 means the default */
	bool is_by_policy;
	struct part data, metadata;
};

/* ---- checks ---- */

static int support_check(void)
{
	struct cm_errmsg err;

	if (clvmd_ping())
		return STOCK_FAILED;
	if (!pool_support_check(&err))
		return STOCK_OK;
	(void)fprintf(stderr, "  %s.\n", err.text);
	return STOCK_FAILED;
}

static int invalid(const struct opts *opts, const char *name)
{
	(void)fprintf(stderr, "  Invalid argument for --%s: %s\n", name, opts_value(opts, name));
	return STOCK_INVALID;
}

static int options_read(struct creation *c)
{
	const struct opts *opts = c->opts;
	const char *discards = opts_value(opts, "discards") ?: "passdown";
	uint64_t chunk_bytes = 0;

	if (opts_has(opts, "chunksize") &&
	    (!resolve_size(opts_value(opts, "chunksize"), 'k', &chunk_bytes) ||
	     !thin_chunk_is_valid(chunk_bytes / 512)))
		return invalid(opts, "chunksize");
	if (opts_has(opts, "poolmetadatasize") &&
	    (!resolve_size(opts_value(opts, "poolmetadatasize"), 'm', &c->metadata_bytes) ||
	     !c->metadata_bytes))
		return invalid(opts, "poolmetadatasize");
	if (opts_has(opts, "mirrorlog") && !opts_is(opts, "mirrorlog", "mirrored"))
		return invalid(opts, "mirrorlog");
	c->request.chunk_sect = (uint32_t)(chunk_bytes / 512);
	c->request.zeroes_new_chunks = !opts_is(opts, "zero", "n");
	for (c->request.discards = 0; c->request.discards <= THIN_DISCARDS_PASSDOWN;
	     c->request.discards++)
		if (!strcmp(discards, thin_discards_word(c->request.discards)))
			return STOCK_OK;
	return invalid(opts, "discards");
}

/* ---- the mirrors ---- */

/* The options in @part->words are followed by those that both mirrors get. */
static int part_create(const struct creation *c, struct part *part)
{
	struct new_mirror mirror = {
		.lv = &part->lv, .opts = &part->opts, .is_part = true,
		.start = opts_has(c->opts, "nosync") && part == &c->data ? LOG_START_NOSYNC :
									   LOG_START_EMPTY,
	};
	int code;

	opts_emit_only(c->opts, OF_BOTH, &part->words);
	args_addf(&part->words, "--name=%s", part->lv.lv);
	args_add(&part->words, part->lv.vg);
	opts_emit_positional(c->opts, 1, &part->words);
	opts_parse(opt_defs_of("lvcreate"), part->words.word, &part->opts);
	if (part->lv.policy.mirrors && policy_judge(&part->lv, &part->opts) != POLICY_MIRROR)
		return STOCK_FAILED;
	mirror.copies = log_copies_asked(&part->opts);
	if (!opts_has(c->opts, "test") && log_copies_check(&mirror.copies, &part->opts))
		return STOCK_FAILED;
	code = new_mirror_create(&mirror);
	part->exists = code == STOCK_OK && !opts_has(c->opts, "test");
	return code;
}

static void part_end(struct part *part, bool is_needed)
{
	struct new_mirror mirror = { .lv = &part->lv, .opts = &part->opts };

	if (part->exists && !is_needed)
		(void)new_mirror_remove(&mirror);
	if (part->opts.argv)
		opts_free(&part->opts);
	args_free(&part->words);
}

/* The metadata comes first, so that a size in percent can take all that is left for the data. */
static int parts_create(struct creation *c)
{
	const struct vg_model *model = metadata_model(c->pool->vg, c->opts);
	uint64_t extent_sect, data_sect = 0;
	unsigned int nr = 0;

	if (!model)
		return STOCK_FAILED;
	extent_sect = model->src.extent_sect;
	data_sect = policy_extents_asked(c->pool->vg, c->opts) * extent_sect;
	model = metadata_model(c->pool->vg, c->opts);
	c->request.chunk_sect = c->request.chunk_sect ?: pool_default_chunk_sect(data_sect);
	c->metadata.lv = c->data.lv = *c->pool;
	do
		(void)snprintf(c->metadata.lv.lv, VG_NAME_MAX, "cmirror_metadata%u", nr++);
	while (vg_model_lv(model, c->metadata.lv.lv));
	args_add(&c->metadata.words, "lvcreate");
	args_addf(&c->metadata.words, "--size=%" PRIu64 "s", c->metadata_bytes / 512 ?:
		  (pool_default_metadata_sect(data_sect, c->request.chunk_sect) / extent_sect + 1) *
		  extent_sect);
	args_add_all(&c->data.words, "lvcreate",
		     c->is_by_policy ? "--addtag=" POLICY_TAG_POOL : NULL);
	opts_emit_only(c->opts, opts_has(c->opts, "virtualsize") ? OF_DATA : OF_DATA "addtag",
		       &c->data.words);
	return part_create(c, &c->metadata) ?: part_create(c, &c->data);
}

/* ---- the pool ---- */

/* dm-thin formats its metadata only if that begins with zeros. Absent legs get a full copy. */
static int metadata_wipe(const struct mir *mir, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; !r && i < mir->leg_count; i++)
		if (!i || mir_sub_is_complete(&mir->leg[i]))
			r = leg_wipe(&mir->leg[i], err);
	return r;
}

static int pool_edit(struct creation *c, const char *text, struct draft *d)
{
	static const struct lv_word finished[] = {
		{ "tags", MIR_TAG_NEW, false }, { "tags", MIR_TAG_CREATING, false }, { 0 },
	};
	int r = draft_open(d, text, c->pool->vg, c->metadata.lv.lv) ?:
		metadata_wipe(d->mir, &d->err) ?: DRAFT_EDIT(d, mir_edit_lv_words, finished);

	c->request.data_lv = c->data.lv.lv;
	c->request.metadata_lv = c->metadata.lv.lv;
	d->lv = c->data.lv.lv;
	return r ?: DRAFT_EDIT(d, mir_edit_lv_words, finished) ?:
	       thin_edit_create_pool(d->text, d->vg, &c->request, &d->edited, &d->err);
}

static int pool_commit(struct creation *c)
{
	const struct vg_model *model = metadata_model(c->pool->vg, c->opts);
	struct draft d;
	int code = STOCK_FAILED;

	if (!model)
		return code;
	if (pool_edit(c, model->text, &d)) {
		(void)fprintf(stderr, "  %s.\n", d.err.text);
	} else {
		code = metadata_commit(c->pool->vg, d.edited, c->opts);
		free(d.edited);
	}
	draft_close(&d);
	return code;
}

int pool_create(const struct vg_lv *pool, const struct opts *opts, bool is_by_policy)
{
	struct creation c = { .pool = pool, .opts = opts, .is_by_policy = is_by_policy };
	bool is_test = opts_has(opts, "test");
	int code = options_read(&c) ?: support_check();

	if (code != STOCK_OK)
		return code;
	if (capacity_lacks_metadata(pool, 2 * new_mirror_leg_count(opts) + 2, opts) ||
	    capacity_lacks_log())
		return STOCK_FAILED;
	interrupts_defer();
	code = is_test ? STOCK_OK : metadata_begin(pool->vg, opts, EXTENTS_ALLOCATE);
	code = code ?: parts_create(&c);
	if (code == STOCK_OK && !is_test)
		code = pool_commit(&c);
	part_end(&c.data, code == STOCK_OK);
	part_end(&c.metadata, code == STOCK_OK);
	metadata_end();
	creation_end();
	return code;
}
