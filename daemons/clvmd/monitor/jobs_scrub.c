/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_scrub.c - runs the pending scrubs that fall to this node, one at a time. */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/prctl.h>

#include "base/clock.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/scrub/scrub.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/scrub_reason.h"

#define TURN_MS	600000U	/* then a new job continues, with a new copy of the model */

struct queue {
	size_t count;
	struct entry {
		const struct model_lv *lv;
		struct scrub_vg *vg;
		struct scrub_request request;
	} *entry;
};

/* Users' requests first, then the oldest. */
static int entry_compare(const void *one, const void *other)
{
	const struct scrub_request *a = &((const struct entry *)one)->request;
	const struct scrub_request *b = &((const struct entry *)other)->request;

	if (a->is_manual != b->is_manual)
		return a->is_manual ? -1 : 1;
	return (a->time_s > b->time_s) - (a->time_s < b->time_s);
}

static int vg_open(const struct model_vg *from, struct scrub_vg *vg, struct cm_errmsg *err)
{
	vg->copies = (struct metadata_copies){ .vg_name = from->name, .vg_uuid = from->uuid };
	return copies_add_all(&vg->copies, from) ?:
	       scrub_replicas_sync(from->name, &vg->nodes, err);
}

static void wait_explain(const struct model_lv *lv, int r, const struct cm_errmsg *err)
{
	if (r != -ESTALE && scrub_reason_set(lv->dm_uuid, err->text) && r != -EREMOTE)
		work_say("info %s/%s: the scrub waits: %s", lv->vg->name, lv->listing.name,
			 err->text);
}

static bool queue_add_vg(struct queue *queue, const struct model *model,
			 const struct model_vg *from, struct scrub_vg *vg)
{
	const struct model_lv *lv;
	struct cm_errmsg err = { .text = "out of memory" };
	int r = 0;

	dm_list_iterate_items(lv, &model->lvs) {
		struct scrub_record record;

		if (lv->vg != from || !lv_can_be_scrubbed(lv))
			continue;
		if (!vg->copies.vg_name)
			r = vg_open(from, vg, &err);
		record = scrub_store_read(lv->dm_uuid);
		if (!scrub_pending(&record))
			continue;
		if (r)
			wait_explain(lv, r, &err);
		else
			queue->entry[queue->count++] = (struct entry){ lv, vg, record.request };
	}
	return !r;
}

static int activate(const struct scrub *scrub, struct cm_errmsg *err)
{
	return healing_activate(scrub->mir, err);
}

/* Returns whether all have finished. */
static bool queue_run(const struct queue *queue, uint64_t requests_stamp)
{
	struct scrub_pace pace = { .percent = conf_current().scrub_percent };
	uint64_t end_ms = cm_clock_ms() + TURN_MS;
	bool is_done = true;

	for (const struct entry *at = queue->entry; at < queue->entry + queue->count; at++) {
		struct scrub scrub = {
			.vg = at->vg, .dm_uuid = at->lv->dm_uuid, .pace = &pace, .end_ms = end_ms,
			.requests_stamp = requests_stamp, .activate = activate,
		};
		int r = scrub_run(&scrub);

		if (r)
			wait_explain(at->lv, r, &scrub.err);
		is_done &= !r;
		if (scrub_must_stop(&scrub)) {
			scrub_stamp_advance(SCRUB_STAMP_REQUESTS);
			return false;
		}
	}
	return is_done;
}

/* The process ends after this, and frees what it has allocated. */
int job_scrub(struct job_run *run)
{
	static struct scrub_vg *vgs;
	static struct queue queue;
	uint64_t requests_stamp = scrub_stamp(SCRUB_STAMP_REQUESTS);
	const struct model_vg *vg;
	bool is_complete = true;
	size_t nr = 0;

	(void)prctl(PR_SET_PDEATHSIG, SIGKILL);	/* the next monitor resumes it */
	vgs = calloc(dm_list_size(&run->model->vgs) + 1, sizeof(*vgs));
	queue.entry = calloc(dm_list_size(&run->model->lvs) + 1, sizeof(*queue.entry));
	if (!vgs || !queue.entry)
		return -ENOMEM;
	dm_list_iterate_items(vg, &run->model->vgs)
		is_complete &= queue_add_vg(&queue, run->model, vg, &vgs[nr++]);
	qsort(queue.entry, queue.count, sizeof(*queue.entry), entry_compare);
	return queue_run(&queue, requests_stamp) && is_complete ? 0 : JOB_DEFERRED;
}
