// SPDX-License-Identifier: GPL-2.0-only
/* copier.c - divides copy jobs into chunks, as far as memory and the throttle allow. */
#include <linux/mm.h>
#include <linux/moduleparam.h>
#include <linux/slab.h>

#include "compat/gfp.h"
#include "compat/workqueue.h"
#include "mirror/copier.h"

#define RESERVE		COPIER_CHUNKS_MAX
#define MEMORY_SHARE	8		/* all mirrors' buffers take at most this part of the RAM */
#define KEEP_JIFFIES	(HZ / 2)	/* buffers outlast the gap between two resync ranges */
#define REST_MIN_NS	(20 * NSEC_PER_MSEC)	/* timers are too coarse for shorter rests */
#define REST_MAX_NS	(2ULL * NSEC_PER_SEC)

static unsigned int resync_throttle = 100;
module_param(resync_throttle, uint, 0644);
MODULE_PARM_DESC(resync_throttle, "Percentage of time that resync I/O may take");

static atomic_long_t buffer_pages;

/* ---- the throttle, which all mirrors share ---- */

static u32 throttle_percent(const struct copier *copier)
{
	return READ_ONCE(copier->is_urgent) ? 100 : clamp(READ_ONCE(resync_throttle), 1U, 100U);
}

/* Time is charged when a chunk ends, so a hung leg does not stop the copies of other mirrors. */
static void throttle_charge(struct copier *copier, u64 start_ns)
{
	static u64 charged_ns, paid_ns;
	static DEFINE_SPINLOCK(lock);
	u32 percent = throttle_percent(copier);
	u64 now_ns;

	if (percent == 100)
		return;
	spin_lock(&lock);
	now_ns = ktime_get_ns();
	start_ns = max(start_ns, charged_ns);
	charged_ns = now_ns;
	paid_ns = max(paid_ns, start_ns) + div_u64((now_ns - start_ns) * 100, percent);
	paid_ns = min(paid_ns, now_ns + REST_MAX_NS);
	if (paid_ns > now_ns + REST_MIN_NS)
		copier->rest_until_ns = paid_ns;
	spin_unlock(&lock);
}

static unsigned long throttle_rest_jiffies(const struct copier *copier)
{
	u64 now_ns = ktime_get_ns();

	if (throttle_percent(copier) == 100 || now_ns >= copier->rest_until_ns)
		return 0;
	return nsecs_to_jiffies(copier->rest_until_ns - now_ns) + 1;
}

/* ---- buffers ---- */

static u32 pages_for(u32 grains)
{
	return 2 * grains * GRAIN_PAGES;
}

static void chunk_free(struct copier_chunk *chunk)
{
	u32 i;

	for (i = 0; chunk && i < pages_for(chunk->grains) && chunk->page[i]; i++) {
		set_page_private(chunk->page[i], 0);
		put_page(chunk->page[i]);
	}
	kfree(chunk);
}

static struct copier_chunk *chunk_alloc(struct copier *copier, u32 grains, gfp_t gfp)
{
	struct copier_chunk *chunk;
	u32 i;

	chunk = kzalloc(struct_size(chunk, page, pages_for(grains)), gfp);
	if (!chunk)
		return NULL;
	chunk->copier = copier;
	chunk->grains = grains;
	for (i = 0; i < pages_for(grains); i++) {
		chunk->page[i] = alloc_page(gfp);
		if (!chunk->page[i]) {
			chunk_free(chunk);
			return NULL;
		}
	}
	return chunk;
}

static struct copier_chunk *buffer_add(struct copier *copier, sector_t count)
{
	u32 grains = min_t(u32, DIV_ROUND_UP_SECTOR_T(count, GRAIN_SECT), CHUNK_GRAINS_MAX);
	struct copier_chunk *chunk = NULL;

	if (atomic_long_read(&buffer_pages) < totalram_pages() / MEMORY_SHARE)
		chunk = chunk_alloc(copier, grains, CMK_GFP_NOWAIT | __GFP_NOMEMALLOC);
	if (chunk)
		atomic_long_add(pages_for(grains), &buffer_pages);
	return chunk;
}

static void buffer_free(struct copier *copier, u32 nr)
{
	if (!copier->chunk[nr])
		return;
	atomic_long_sub(pages_for(copier->chunk[nr]->grains), &buffer_pages);
	chunk_free(copier->chunk[nr]);
	copier->chunk[nr] = NULL;
}

static void buffers_free(struct copier *copier)
{
	u32 i;

	for (i = 0; i < RESERVE; i++)
		buffer_free(copier, i);
}

/* NULL if one has to end first. */
static struct copier_chunk *idle_chunk(struct copier *copier, sector_t count)
{
	u32 i, limit = DIV_ROUND_UP(COPIER_CHUNKS_MAX * throttle_percent(copier), 100);
	struct copier_chunk **chunk = copier->chunk;

	for (i = 0; i < limit; i++) {
		if (!chunk[i])
			chunk[i] = buffer_add(copier, count);
		if (!chunk[i])
			return i || chunk[RESERVE]->job ? NULL : chunk[RESERVE];
		if (!chunk[i]->job)
			return chunk[i];
	}
	return NULL;
}

/* ---- jobs ---- */

static struct copier_job *first_job(struct copier *copier)
{
	struct copier_job *job;

	spin_lock_irq(&copier->lock);
	job = list_first_entry_or_null(&copier->jobs, struct copier_job, link);
	spin_unlock_irq(&copier->lock);
	return job;
}

static void job_dequeue(struct copier *copier, struct copier_job *job)
{
	job->start = job->end;
	spin_lock_irq(&copier->lock);
	list_del_init(&job->link);
	spin_unlock_irq(&copier->lock);
}

static bool chunk_begin(struct copier *copier)
{
	struct copier_job *job = first_job(copier);
	struct copier_chunk *chunk = job ? idle_chunk(copier, job->end - job->start) : NULL;

	if (!chunk)
		return false;
	chunk->job = job;
	chunk->start = job->start;
	chunk->count = min_t(sector_t, job->end - job->start, chunk->grains * GRAIN_SECT);
	chunk->start_ns = ktime_get_ns();
	job->chunks++;
	job->start += chunk->count;
	if (job->start == job->end)
		job_dequeue(copier, job);
	cmk_chunk_start(chunk);
	return true;
}

static void chunk_end(struct copier *copier, u32 nr)
{
	struct copier_chunk *chunk = copier->chunk[nr];
	struct copier_job *job = chunk->job;

	chunk->job = NULL;
	copier->used_at = jiffies;
	throttle_charge(copier, chunk->start_ns);
	if (chunk->is_spent)
		buffer_free(copier, nr);
	if (job->read_failed || job->failed)
		job_dequeue(copier, job);
	if (!--job->chunks && job->start == job->end)
		job->done(job);
}

/* Returns whether any is still in flight. */
static bool chunks_advance(struct copier *copier)
{
	bool is_busy = false;
	u32 i;

	for (i = 0; i <= RESERVE; i++) {
		struct copier_chunk *chunk = copier->chunk[i];

		if (!chunk || !chunk->job)
			continue;
		if (!atomic_read_acquire(&chunk->pending) && cmk_chunk_advance(chunk))
			chunk_end(copier, i);
		else
			is_busy = true;
		cond_resched();
	}
	return is_busy;
}

static void copier_work(struct work_struct *work)
{
	struct copier *copier = container_of(to_delayed_work(work), struct copier, work);
	bool is_busy = chunks_advance(copier);
	unsigned long rest = throttle_rest_jiffies(copier);

	while (!rest && chunk_begin(copier)) {
		is_busy = true;
		cond_resched();
	}
	if (is_busy)
		return;
	if (rest || time_in_range_open(jiffies, copier->used_at, copier->used_at + KEEP_JIFFIES))
		queue_delayed_work(copier->wq, &copier->work, rest ?: KEEP_JIFFIES);
	else
		buffers_free(copier);
}

void cmk_copier_submit(struct copier *copier, struct copier_job *job)
{
	job->read_failed = false;
	job->failed = 0;
	job->chunks = 0;
	spin_lock_irq(&copier->lock);
	list_add_tail(&job->link, &copier->jobs);
	cmk_copier_wake(copier);
	spin_unlock_irq(&copier->lock);
}

void cmk_copier_set_urgent(struct copier *copier, bool is_urgent)
{
	WRITE_ONCE(copier->is_urgent, is_urgent);
	if (is_urgent)
		cmk_copier_wake(copier);
}

int cmk_copier_init(struct copier *copier)
{
	spin_lock_init(&copier->lock);
	INIT_LIST_HEAD(&copier->jobs);
	INIT_DELAYED_WORK(&copier->work, copier_work);
	/* Not the target's: comparing must not delay its writes, nor run at their priority. */
	copier->wq = alloc_workqueue("cmirror-copy", WQ_MEM_RECLAIM | WQ_PERCPU, 0);
	if (!copier->wq)
		return -ENOMEM;
	copier->chunk[RESERVE] = chunk_alloc(copier, 1, GFP_KERNEL);
	if (!copier->chunk[RESERVE])
		return -ENOMEM;
	copier->chunk[RESERVE]->is_reserve = true;
	return bioset_init(&copier->bios, BIO_POOL_SIZE, 0, BIOSET_NEED_BVECS);
}

void cmk_copier_exit(struct copier *copier)
{
	if (!copier->wq)
		return;
	WARN_ON(first_job(copier));	/* its lock also waits for the last completion */
	cancel_delayed_work_sync(&copier->work);
	destroy_workqueue(copier->wq);
	buffers_free(copier);
	chunk_free(copier->chunk[RESERVE]);
	bioset_exit(&copier->bios);
}
