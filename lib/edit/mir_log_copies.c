/* SPDX-License-Identifier: GPL-2.0-only */
/* mir_log_copies.c - the edit that places a log copy beside each leg; see mir_edit.h. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "lib/edit/log_size.h"
#include "lib/edit/mir_edit_int.h"
#include "lib/metadata/free_extents.h"
#include "lib/mirror/mir_legs.h"

#define LOG_REGION_MAX_SECT	4096u
#define NAME_BYTES		160u

struct placing {
	struct mir_edit *edit;
	const struct log_request *request;
	const char *log_name;
	int64_t extent_count;	/* of each copy */
	uint32_t reusable;	/* mask of the old copies that are large enough and not yet taken */
	uint32_t count;
	struct dm_config_node *copy[MIR_LOGS_MAX];	/* a new one has the key "" */
};

static int size_choose(struct placing *p)
{
	const struct mir *mir = p->edit->mir;
	uint64_t extent_sect = p->edit->src.extent_sect;
	uint64_t len_sect = mir->has_log ? mir->log.len_sect : extent_sect;
	int r;

	if (len_sect < p->request->min_extents * extent_sect)
		len_sect = p->request->min_extents * extent_sect;
	r = log_size_grow(mir->len_sect, mir->region_size_sect, extent_sect, &len_sect,
			  p->edit->src.err);
	p->extent_count = (int64_t)(len_sect / extent_sect);
	if (len_sect == mir->log.len_sect)
		p->reusable = leg_bit(mir->log_count) - 1;
	return r;
}

const char *mir_edit_named_ranges(const struct log_request *request,
				  const struct dm_config_node *pv)
{
	const char *device = dm_config_find_str(pv->child, "device", "");
	size_t len = strlen(device);

	for (uint32_t i = 0; i < request->pv_count; i++) {
		const char *word = request->pv[i];

		if (!strncmp(word, device, len) && (!word[len] || word[len] == ':'))
			return word + len;
	}
	return NULL;
}

static bool holds(const struct dm_config_node *pv, const struct mir_sub *sub, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (mir_sub_uses_pv(&sub[i], dm_config_find_str(pv->child, "id", "")))
			return true;
	return false;
}

/* A hidden, writable LV with the single segment @seg, which may be NULL after a lack of memory. */
static int lv_add(struct placing *p, struct dm_config_node *seg, struct dm_config_node **out)
{
	struct mir_edit *e = p->edit;
	struct dm_config_node *lv = mir_edit_parse(e,
		"lv { id=\"id\" status=[\"READ\", \"WRITE\"] flags=[] segment_count=1 }");

	if (!lv || !seg)
		return -ENOMEM;
	mir_edit_segments_replace(lv, seg);
	lv->key = "";
	lv->parent = e->lvs;
	lv->sib = e->leg->sib;
	e->leg->sib = lv;
	*out = lv;
	return mir_edit_id_renew(e, lv);
}

static int copy_reuse(struct placing *p, const struct dm_config_node *pv)
{
	const struct mir_sub *old = p->edit->mir->log_copy;

	for_each_leg(index, p->reusable) {
		if (!holds(pv, &old[index], 1))
			continue;
		p->reusable &= ~leg_bit(index);
		p->copy[p->count++] = mir_edit_child(p->edit->lvs, old[index].lv_name, false);
		return 0;
	}
	return -ENOSPC;
}

/* The old copies are still in the text, so their extents, which are in use, are not chosen. */
static int copy_allocate(struct placing *p, const struct dm_config_node *pv)
{
	const char *ranges = mir_edit_named_ranges(p->request, pv);
	int64_t start = free_extents_find(&p->edit->src, pv, ranges ? ranges : "", p->extent_count);
	char text[256];

	if (start < 0)
		return -ENOSPC;
	(void)snprintf(text, sizeof(text), "segment1 { start_extent=0 extent_count=%" PRId64
		       " type=\"striped\" stripe_count=1 stripes=[\"%.32s\", %" PRId64 "] }",
		       p->extent_count, pv->key, start);
	return lv_add(p, mir_edit_parse(p->edit, text), &p->copy[p->count++]);
}

static bool is_separate_log_pv(const struct placing *p, const struct dm_config_node *pv)
{
	const struct mir *mir = p->edit->mir;

	if (holds(pv, mir->leg, mir->leg_count))
		return false;
	if (p->request->pv_count && !p->request->old_leg_count)
		return mir_edit_named_ranges(p->request, pv);
	return !p->request->is_new && holds(pv, mir->log_copy, mir->log_count);
}

/* On a PV of @leg, or with NULL on a separate one. -ENOENT if there is no such PV. */
static int copy_place(struct placing *p, const struct mir_sub *leg, bool may_allocate)
{
	const struct dm_config_node *pv;
	int r = -ENOENT;

	for (int allocates = 0; allocates <= may_allocate; allocates++) {
		for (pv = p->edit->src.pvs->child; pv; pv = pv->sib) {
			if (pv->v || !(leg ? holds(pv, leg, 1) : is_separate_log_pv(p, pv)))
				continue;
			r = allocates ? copy_allocate(p, pv) : copy_reuse(p, pv);
			if (r != -ENOSPC)
				return r;
		}
	}
	return r;
}

static int no_room(const struct placing *p, const struct mir_sub *leg)
{
	cm_err_set(p->edit->src.err, "no room for a log copy of %s/%s: it needs %" PRId64
		   " free extent%s on %s", p->edit->src.vg_name, p->edit->mir->lv_name,
		   p->extent_count, p->extent_count > 1 ? "s" : "",
		   leg ? leg->seg->area->pv_device : "the separate log PV");
	return -ENOSPC;
}

static int copies_place(struct placing *p)
{
	const struct log_request *request = p->request;
	const struct mir *mir = p->edit->mir;
	int r;

	for (uint32_t nr = 0; nr < mir->leg_count; nr++) {
		bool needs_copy = nr >= request->old_leg_count;

		r = copy_place(p, &mir->leg[nr], needs_copy);
		if (r && needs_copy)
			return r == -ENOSPC ? no_room(p, &mir->leg[nr]) : r;
	}
	if (p->count == MIR_LOGS_MAX)
		return 0;
	r = copy_place(p, NULL, true);
	if (r == -ENOSPC && request->pv_count && !request->is_new)
		return no_room(p, NULL);
	return r == -ENOSPC || r == -ENOENT ? 0 : r;
}

/* Returns whether every old copy stays in its position. */
static bool unused_copies_remove(struct placing *p)
{
	const struct mir *mir = p->edit->mir;
	bool is_same = p->count == mir->log_count;

	for (uint32_t old = 0; old < mir->log_count; old++) {
		struct dm_config_node *lv = mir_edit_child(p->edit->lvs, mir->log_copy[old].lv_name,
							   false);
		uint32_t index = 0;

		while (index < p->count && p->copy[index] != lv)
			index++;
		is_same &= index == old;
		if (index == p->count)
			mir_edit_unlink(p->edit, lv);
	}
	return is_same;
}

/* A single log that becomes a copy gets a new id too, because its device gets another UUID. */
static int copy_name(struct placing *p, struct dm_config_node *copy)
{
	char name[NAME_BYTES];
	uint32_t number = 0;

	if (*copy->key && strcmp(copy->key, p->log_name) != 0)
		return 0;
	do
		(void)snprintf(name, sizeof(name), "%.128s_mimage_%u", p->log_name, number++);
	while (mir_edit_child(p->edit->lvs, name, false));
	copy->key = dm_pool_strdup(p->edit->src.mem, name);
	return copy->key ? mir_edit_id_renew(p->edit, copy) : -ENOMEM;
}

static struct dm_config_node *mirror_segment(const struct placing *p)
{
	uint64_t len_sect = (uint64_t)p->extent_count * p->edit->src.extent_sect;
	char text[(MIR_LOGS_MAX + 2) * NAME_BYTES];
	uint32_t region_sect = LOG_REGION_MAX_SECT;
	size_t len;

	while (region_sect > len_sect)
		region_sect /= 2;
	len = (size_t)snprintf(text, sizeof(text), "segment1 { start_extent=0 extent_count=%" PRId64
			       " type=\"mirror\" mirror_count=%u region_size=%u mirrors=[",
			       p->extent_count, p->count, region_sect);
	for (uint32_t i = 0; i < p->count; i++)
		len += (size_t)snprintf(text + len, sizeof(text) - len, "\"%.140s\", 0%s",
					p->copy[i]->key, i + 1 < p->count ? ", " : "] }");
	return mir_edit_parse(p->edit, text);
}

static int log_assemble(struct placing *p)
{
	struct mir_edit *e = p->edit;
	struct dm_config_node *old, *log;
	int r = 0;

	for (uint32_t i = 0; !r && i < p->count; i++)
		r = copy_name(p, p->copy[i]);
	if (!r)
		r = lv_add(p, mirror_segment(p), &log);
	if (r)
		return r;
	old = mir_edit_child(e->lvs, p->log_name, false);
	if (old && !e->mir->has_log) {
		cm_err_set(e->src.err, "logical volume %s/%s exists already", e->src.vg_name,
			   p->log_name);
		return -EEXIST;
	}
	if (old && p->request->old_leg_count)	/* the leg records stay valid */
		mir_edit_child(log, "id", true)->v = mir_edit_child(old, "id", true)->v;
	if (old)
		mir_edit_unlink(e, old);
	log->key = p->log_name;
	return e->mir->has_log ? 0 : mir_edit_log_attach(e, p->log_name);
}

static int log_mirror(struct mir_edit *e, const void *request)
{
	struct placing p = { .edit = e, .request = request, .log_name = mir_edit_log_name(e) };
	int r = p.log_name ? size_choose(&p) : -ENOMEM;

	if (!r && strlen(e->mir->dm_name) + strlen(MIR_LOG_COPY_SUFFIX) >= MIR_DM_NAME_BYTES) {
		cm_err_set(e->src.err, "the name is too long for the devices of a mirrored log");
		return -ENAMETOOLONG;
	}
	if (!r)
		r = copies_place(&p);
	if (r)
		return r;
	if (!unused_copies_remove(&p))
		return log_assemble(&p);
	cm_err_set(e->src.err, "%s/%s already has a log copy beside each leg", e->src.vg_name,
		   e->mir->lv_name);
	return -EALREADY;
}

int mir_edit_log_copies(const char *text, const char *vg_name, const char *lv_name,
			const struct log_request *request, char **out, struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, log_mirror, request, out, err);
}

static int log_single(struct mir_edit *e, const void *request)
{
	struct placing p = { .edit = e, .request = request, .log_name = mir_edit_log_name(e) };
	int r = p.log_name ? size_choose(&p) : -ENOMEM;

	if (!r)
		r = copy_place(&p, &e->mir->leg[e->mir->leg_count - 1], true);
	if (r)
		return r;
	p.copy[0]->key = p.log_name;
	return mir_edit_log_attach(e, p.log_name);
}

int mir_edit_single_log(const char *text, const char *vg_name, const char *lv_name,
			const struct log_request *request, char **out, struct cm_errmsg *err)
{
	return mir_edit_run(text, vg_name, lv_name, log_single, request, out, err);
}
