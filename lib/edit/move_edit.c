/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/edit/move_edit.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/mir_edit_int.h"
#include "lib/format/legs.h"

#define REGION_SECT	4096U		/* LVM's default */
#define REGIONS_WANTED	(1U << 20)	/* at most */

/* ---- the order of the legs ---- */

#define ORDER_TAG	"cmirror_order"	/* then for each leg ":" and the start of its UUID */
#define ORDER_ID_LEN	6U

void move_order_tag(const struct mir *mir, char tag[MOVE_ORDER_BYTES])
{
	int len = snprintf(tag, MOVE_ORDER_BYTES, ORDER_TAG);

	for_each_leg(nr, mir_real_legs(mir))
		len += snprintf(tag + len, MOVE_ORDER_BYTES - (size_t)len, ":%.*s",
				(int)ORDER_ID_LEN, mir->leg[nr].uuid);
}

/* Replaces *@text, unless the legs that @order names come before the others already. */
static int named_legs_first(char **text, const char *vg_name, const char *lv_name,
			    const char *order, struct cm_errmsg *err)
{
	MIR_AUTO *mir = NULL;
	int r = mir_any_from_text(*text, vg_name, lv_name, &mir, err);
	char *edited = NULL;
	uint32_t legs = 0;

	if (r)
		return r;
	for_each_leg(nr, mir_real_legs(mir))
		if (!mir->is_plain && memmem(order, strlen(order), mir->leg[nr].uuid, ORDER_ID_LEN))
			legs |= leg_bit(nr);
	if (legs & (legs + 1))
		r = mir_edit_legs_first(*text, vg_name, lv_name, legs, &edited, err);
	if (edited) {
		free(*text);
		*text = edited;
	}
	return r;
}

/* ---- start ---- */

static int start(struct mir_edit *e, const void *tag)
{
	static const char *const kept[] = { "READ", "WRITE", "WRITE_LOCKED", NULL };
	const char *name = mir_src_join(&e->src, mir_stem_of(e->mir->lv_name).text,
					MOVE_NEW_SUFFIX);
	struct dm_config_node *lv = name ? mir_edit_child(e->lvs, name, false) : NULL;

	if (!lv || !mir_src_has_word(lv, "tags", MIR_TAG_NEW)) {
		cm_err_set(e->src.err, "no extents are reserved for moving %s/%s", e->src.vg_name,
			   e->mir->lv_name);
		return -ENOENT;
	}
	lv->key = mir_src_join(&e->src, e->mir->lv_name, MOVE_SUFFIX);
	mir_edit_tag_drop(lv, MIR_TAG_NEW);
	mir_edit_value_drop(lv, "lock_args");
	if (!lv->key || mir_edit_filter(e, lv, kept, true))
		return -ENOMEM;
	mir_edit_tag_drop(e->lv, MOVE_TAG_FAILED);
	return mir_edit_tag_add(e, e->lv, tag);
}

static uint32_t region_size(uint64_t len_sect)
{
	uint32_t sect = REGION_SECT;

	while (sect > len_sect)
		sect /= 2;
	while (len_sect / sect > REGIONS_WANTED && sect < 1U << 30)
		sect *= 2;
	return sect;
}

static int start_check(const char *text, const struct mir *before, struct cm_errmsg *err)
{
	MIR_AUTO *mir = NULL;
	int r = mir_from_text(text, before->vg_name, before->lv_name, &mir, err);

	if (!r && !mir->move->range_count) {
		cm_err_set(err, "the extents of %s/%s have changed: try again", mir->vg_name,
			   mir->lv_name);
		r = -EINVAL;
	}
	return r;
}

int move_edit_start(const char *text, const char *vg_name, const char *lv_name, char **out,
		    struct cm_errmsg *err)
{
	char *wrapped = NULL, *edited = NULL;
	MIR_AUTO *mir = NULL;
	int r = mir_any_from_text(text, vg_name, lv_name, &mir, err);

	if (!r && mir->move) {
		cm_err_set(err, "%s/%s is already being moved", vg_name, lv_name);
		r = -EBUSY;
	}
	if (!r && mir->is_plain)
		r = mir_edit_wrap(text, vg_name, lv_name, region_size(mir->len_sect), &wrapped,
				  err);
	if (!r)
		r = mir_edit_run(wrapped ? wrapped : text, vg_name, lv_name, start,
				 wrapped ? MOVE_TAG_PLAIN : MOVE_TAG, &edited, err);
	if (!r)
		r = start_check(edited, mir, err);
	if (r)
		free(edited);
	else
		*out = edited;
	free(wrapped);
	return r;
}

/* ---- finish ---- */

/* NULL without memory. */
static struct dm_config_node *segment_make(struct mir_edit *e, const struct mir_seg *seg,
					   uint32_t number)
{
	uint64_t extent_sect = e->src.extent_sect;
	struct dm_config_node *node;
	char *text = NULL;
	size_t size = 0;
	FILE *out = open_memstream(&text, &size);

	if (!out)
		return NULL;
	(void)fprintf(out, "segment%u { start_extent=%" PRIu64 " extent_count=%" PRIu64
		      " type=\"striped\" stripe_count=%u ", number, seg->start_sect / extent_sect,
		      seg->len_sect / extent_sect, seg->area_count);
	if (seg->area_count > 1)
		(void)fprintf(out, "stripe_size=%u ", seg->stripe_sect);
	for (uint32_t i = 0; i < seg->area_count; i++) {
		const struct dm_config_node *pv = mir_src_pv(&e->src, seg->area[i].pv_uuid);
		uint64_t base = (uint64_t)dm_config_find_int64(pv->child, "pe_start", 0);

		(void)fprintf(out, "%s\"%s\", %" PRIu64, i ? ", " : "stripes=[", pv->key,
			      (seg->area[i].off_sect - base) / extent_sect);
	}
	(void)fputs("] }", out);
	node = fclose(out) ? NULL : mir_edit_parse(e, text);
	free(text);
	return node;
}

/* Gives @lv the segments that @sub has after the move. */
static int segments_write(struct mir_edit *e, const struct mir_sub *sub, struct dm_config_node *lv)
{
	struct dm_config_node *last = NULL;
	struct mir_sub moved;

	if (move_map(e->mir, sub, &moved) < 0)
		return -ENOMEM;
	for (uint32_t i = 0; i < moved.seg_count; i++) {
		struct dm_config_node *seg = segment_make(e, &moved.seg[i], i + 1);

		if (!seg)
			return -ENOMEM;
		if (last)
			last->sib = seg;
		else
			mir_edit_segments_replace(lv, seg);
		seg->parent = lv;
		last = seg;
	}
	mir_edit_child(lv, "segment_count", true)->v->v.i = moved.seg_count;
	return 0;
}

/* @order points to a buffer for the legs in the tag of move_order_tag(). */
static int finish(struct mir_edit *e, const void *order)
{
	const struct mir *mir = e->mir;
	struct dm_config_node *lv = e->lv;
	int r = 0;

	if (!mir->move) {
		cm_err_set(e->src.err, "%s/%s is not being moved", mir->vg_name, mir->lv_name);
		return -EALREADY;
	}
	if (mir->move->has_failed) {
		cm_err_set(e->src.err, "the destination of %s/%s has failed, so the move can "
			   "only be aborted", mir->vg_name, mir->lv_name);
		return -EIO;
	}
	mir_edit_tag_drop(lv, mir->move->tag);
	mir_edit_tag_drop(lv, MOVE_TAG_FAILED);
	if (mir->move->destination_lv) {
		struct dm_config_node *to =
			mir_edit_child(e->lvs, mir->move->destination_lv, false);

		(void)snprintf(*(char *const *)order, MOVE_ORDER_BYTES, "%s",
			       mir_src_tag_suffix(to, ORDER_TAG) ?: "");
		mir_edit_unlink(e, to);
	}
	if (mir_real_leg_count(mir) == 1) {
		mir_edit_log_unlink(e);
		mir_edit_unlink(e, mir_edit_child(e->lvs, mir->leg[0].lv_name, false));
		return segments_write(e, &mir->leg[0], lv);
	}
	for (uint32_t i = 0; !r && i < mir_sub_count(mir); i++) {
		const struct mir_sub *sub = mir_sub_at(mir, i);

		if (i < mir_real_leg_count(mir) || i >= mir->leg_count)
			r = segments_write(e, sub, mir_edit_child(e->lvs, sub->lv_name, false));
	}
	return r;
}

int move_edit_finish(const char *text, const char *vg_name, const char *lv_name, char **out,
		     struct cm_errmsg *err)
{
	char order[MOVE_ORDER_BYTES] = "", *edited = NULL, *last;
	int r = mir_edit_run(text, vg_name, lv_name, finish, &(char *){ order }, &edited, err);

	while (!r && (last = strrchr(order, ':')) != strchr(order, ':')) {
		*last = '\0';
		r = named_legs_first(&edited, vg_name, lv_name, order, err);
	}
	if (r)
		free(edited);
	else
		*out = edited;
	return r;
}

static int destination_drop(struct mir_edit *e, const void *)
{
	const struct move *move = e->mir->move;

	if (move && move->destination_lv)
		mir_edit_unlink(e, mir_edit_child(e->lvs, move->destination_lv, false));
	return 0;
}

int move_edit_abort(const char *text, const char *vg_name, const char *lv_name, char **out,
		    struct cm_errmsg *err)
{
	char *dropped = NULL;
	int r = mir_edit_run(text, vg_name, lv_name, destination_drop, NULL, &dropped, err) ?:
		move_edit_finish(dropped, vg_name, lv_name, out, err);

	free(dropped);
	return r;
}
