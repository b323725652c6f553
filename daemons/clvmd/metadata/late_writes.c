/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/late_writes.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/sysfs.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "lib/activate/guard.h"
#include "lib/cluster/clu.h"
#include "lib/daemon/cluster_request.h"
#include "lib/locking/pv_hold.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/free_extents.h"

#define ASK_TIMEOUT_S 60

static uint64_t seqno_of(const struct vg_model *model)
{
	return (uint64_t)dm_config_find_int64(model->src.vg->child, "seqno", 0);
}

/* ---- on every node ---- */

struct search {
	const char *pv_uuid;
	struct bits free;
	uint64_t start_sect, extent_sect, extent_count;	/* the count is 0 until they are read */
	bool has_write, hits_free;
};

static void write_note(void *ctx, const struct late_write *write)
{
	struct search *search = ctx;
	char hold[CVW_NAME_BYTES + MIR_UUID_BYTES + 2];
	uint64_t nr;

	if (cm_sysfs_line(hold, sizeof(hold), PV_HOLDS_DIR "/%" PRIu64, (uint64_t)write->dev) &&
	    !strstr(hold, search->pv_uuid))
		return;
	search->has_write = true;
	if (!search->extent_count)
		return;
	nr = (write->start_sect - MIN(write->start_sect, search->start_sect)) / search->extent_sect;
	for (; nr < search->extent_count &&
	       search->start_sect + nr * search->extent_sect < write->end_sect; nr++)
		search->hits_free |= bits_test(&search->free, nr);
}

static int extents_check(const struct vg_model *model, struct search *search)
{
	const struct dm_config_node *pv = mir_src_pv(&model->src, search->pv_uuid);
	int r = pv ? free_extents_map(&model->src, pv, &search->free) : -ENODEV;

	if (r)
		return r;
	search->start_sect = (uint64_t)dm_config_find_int64(pv->child, "pe_start", 0);
	search->extent_count = (uint64_t)dm_config_find_int64(pv->child, "pe_count", 0);
	search->extent_sect = model->src.extent_sect;
	r = guard_late_writes_each(write_note, search);
	bits_free(&search->free);
	return search->hits_free ? -EBUSY : r;
}

static int late_writes_reply(struct work *w, struct cm_errmsg *err)
{
	struct search search = { .pv_uuid = w->action };
	struct vg_model *model = NULL;
	char *text = NULL;
	int r = w->words && w->action ? guard_late_writes_each(write_note, &search) : -EINVAL;

	cm_err_set(err, "a late write may land in free extents");
	if (r || !search.has_write)
		return r;
	if (!lvm_cmd_vg_text_unlocked(CM_RUN_DIR, w->words, WORK_TEXT_WAIT_S, &text, err))
		model = vg_model_parse(text, w->words, err);
	r = model ? extents_check(model, &search) : -EIO;
	if (!r)
		(void)snprintf(w->note, sizeof(w->note), "%" PRIu64, seqno_of(model));
	vg_model_free(model);
	free(text);
	return r;
}

const struct work_ops work_late_writes_ops = {
	.verb = "late-writes", .prepare = late_writes_reply,
};

/* ---- on the node that asks ---- */

struct inquiry {
	uint64_t seqno;
	uint32_t doubtful[CLU_NODES_MAX], count;
	uint32_t nodeid;	/* whose reply is being read */
	long code;
};

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct inquiry *inquiry = ctx;

	if (!strcmp(key, "nodeid"))
		inquiry->nodeid = (uint32_t)strtoul(value, NULL, 10);
	if (!strcmp(key, "code"))
		inquiry->code = strtol(value, NULL, 10);
	if (strcmp(key, "text") != 0 || inquiry->code ||
	    (*value && strtoull(value, NULL, 10) != inquiry->seqno))
		return;
	for (uint32_t i = inquiry->count; i--;)
		if (inquiry->doubtful[i] == inquiry->nodeid)
			inquiry->doubtful[i] = inquiry->doubtful[--inquiry->count];
}

bool late_writes_spare_free_extents(const struct vg_model *model, const char *pv_uuid)
{
	struct inquiry inquiry = { .seqno = seqno_of(model) };
	const char *vg = model->src.vg_name;
	struct cm_errmsg ignored;

	if (vg_lockspace_members(vg, inquiry.doubtful, CLU_NODES_MAX, &inquiry.count, &ignored) ||
	    !inquiry.count)
		return false;
	return !cluster_request(ASK_TIMEOUT_S, reply_line, &inquiry, &ignored, "late-writes %s %s",
				vg, pv_uuid) && !inquiry.count;
}
