// SPDX-License-Identifier: GPL-2.0-only
/* csnap_request.c - the client's side of csnap_wire.h: the queue, the window and the answers. */
#include "snapshot/csnap.h"

#define DM_MSG_PREFIX "csnap"

static_assert(sizeof(struct csnap_record) == CSNAP_RECORD_BYTES);

/*
 * While the server is busy for this node, writes gather into a batch that shares one packet, copy
 * and commit. It leaves when it is as large as all requests in flight, with the next answer, or
 * after a clock tick.
 */
static void send_schedule(struct csnap_store *store, enum csnap_record_type type)
{
	if (type == CSNAP_LOOKUP || ++store->batch_count >= READ_ONCE(store->slots_used))
		queue_work(csnap_wq, &store->work);
	else
		queue_delayed_work(csnap_wq, &store->batch_timeout, 1);
}

/* These three run under store->lock. */
static void queue_add(struct csnap_store *store, struct csnap_request *request, bool is_first)
{
	list_add(&request->link, is_first ? &store->queue : store->queue.prev);
	if (request->type == CSNAP_LOOKUP)
		INIT_LIST_HEAD(&request->write_link);
	else
		list_add(&request->write_link, is_first ? &store->writes : store->writes.prev);
}

static void queue_remove(struct csnap_request *request)
{
	list_del(&request->link);
	list_del(&request->write_link);
}

/* Failed or held reads keep their slots, but must not hide every write. */
static struct csnap_request *queue_first(struct csnap_store *store, bool only_write)
{
	if (only_write)
		return list_first_entry_or_null(&store->writes, struct csnap_request, write_link);
	return list_first_entry_or_null(&store->queue, struct csnap_request, link);
}

void csnap_request_submit(struct csnap_store *store, struct csnap_request *request,
			  struct csnap_bio *owner, enum csnap_record_type type)
{
	unsigned long flags;

	request->owner = owner;
	request->type = type;
	request->chunk = owner->bio->bi_iter.bi_sector >> store->chunk_shift;
	request->count = csnap_chunk_count(store, owner->bio);
	/* Both conditions are set before requests_end() takes this lock. */
	spin_lock_irqsave(&store->lock, flags);
	if (csnap_target_refusal(owner->target, owner->bio)) {
		WRITE_ONCE(owner->was_cancelled, true);
	} else if (!READ_ONCE(store->is_invalid)) {
		atomic_inc(&owner->pending);
		atomic_inc(&store->waiting);
		queue_add(store, request, false);
		send_schedule(store, type);
	}
	spin_unlock_irqrestore(&store->lock, flags);
}

static void request_end(struct csnap_store *store, struct csnap_request *request)
{
	atomic_dec(&store->waiting);
	csnap_bio_put(request->owner);
}

/* Cancels the requests of @target. Without one, ends all requests as answered. */
static void requests_end(struct csnap_store *store, const struct csnap_target *target)
{
	struct csnap_request *request, *next;
	struct csnap_slot *slot;
	LIST_HEAD(ended);

	lockdep_assert_held(&store->mutex);
	for (slot = store->window; slot < store->window + CSNAP_WINDOW; slot++) {
		if (slot->request && (!target || slot->request->owner->target == target)) {
			list_add_tail(&slot->request->link, &ended);
			slot->request = NULL;
		}
	}
	spin_lock_irq(&store->lock);
	list_for_each_entry_safe(request, next, &store->queue, link) {
		if (target && request->owner->target != target)
			continue;
		queue_remove(request);
		list_add_tail(&request->link, &ended);
	}
	spin_unlock_irq(&store->lock);
	list_for_each_entry_safe(request, next, &ended, link) {
		if (target)
			WRITE_ONCE(request->owner->was_cancelled, true);
		request_end(store, request);
	}
}

void csnap_requests_cancel(struct csnap_store *store, const struct csnap_target *target)
{
	requests_end(store, target);
}

void csnap_requests_invalidate(struct csnap_store *store)
{
	struct csnap_target *snapshot;

	if (store->is_invalid)
		return;
	DMWARN("%s: the snapshot is invalid", store->id);
	WRITE_ONCE(store->is_invalid, true);
	requests_end(store, NULL);
	list_for_each_entry(snapshot, &store->snapshots, link)
		dm_table_event(snapshot->ti->table);
}

void csnap_requests_restart(struct csnap_store *store)
{
	u32 i = CSNAP_WINDOW;

	spin_lock_irq(&store->lock);
	while (i--)
		if (store->window[i].request)
			queue_add(store, store->window[i].request, true);
	spin_unlock_irq(&store->lock);
	memset(store->window, 0, sizeof(store->window));
	WRITE_ONCE(store->slots_used, 0);
}

/* Ends the requests that an answer to another one has made unnecessary. */
static struct csnap_request *queue_pop(struct csnap_store *store, bool only_write)
{
	struct csnap_request *request;

	for (;;) {
		spin_lock_irq(&store->lock);
		request = queue_first(store, only_write);
		if (request)
			queue_remove(request);
		else
			store->batch_count = 0;
		spin_unlock_irq(&store->lock);
		if (!request || request->type != CSNAP_PRESERVE ||
		    !csnap_cache_is_preserved(&store->cache, request->chunk, request->count))
			return request;
		request_end(store, request);
	}
}

u32 csnap_requests_encode(struct csnap_store *store)
{
	u32 i, count = 0;

	for (i = 0; i < CSNAP_WINDOW; i++) {
		struct csnap_slot *slot = &store->window[i];

		if (slot->count)
			continue;
		slot->request = queue_pop(store, i == CSNAP_WINDOW - 1);
		if (!slot->request)
			break;
		slot->type = slot->request->type;
		slot->count = slot->request->count;
		slot->chunk = slot->request->chunk;
		slot->tag = ++store->requests * CSNAP_WINDOW + i;
		store->output[count++] = (struct csnap_record) {
			.type = cpu_to_le16(slot->type),
			.count = cpu_to_le32(slot->count),
			.tag = cpu_to_le64(slot->tag),
			.chunk = cpu_to_le64(slot->chunk),
		};
	}
	WRITE_ONCE(store->slots_used, store->slots_used + count);
	return count;
}

static const char *extent_check(const struct csnap_store *store, const struct csnap_slot *slot,
				u64 store_chunk, u32 count)
{
	u32 entries = csnap_area_entries(store), position;
	u64 limit = CSNAP_STORE_CHUNKS_MAX;

	if (slot->type == CSNAP_PRESERVE)
		return "an extent in answer to PRESERVE";
	if (!store_chunk)
		return slot->type == CSNAP_ALLOCATE ? "no exception in answer to ALLOCATE" : NULL;
	if (slot->request) {
		sector_t size = bdev_nr_sectors(slot->request->owner->target->cow->bdev);

		limit = min_t(u64, limit, size >> store->chunk_shift);
	}
	if (store_chunk >= limit || count > limit - store_chunk)
		return "an extent beyond the end of the store";
	position = (u32)(store_chunk - 1) % (entries + 1);
	if (!position || position + count > entries + 1)
		return "an extent that covers a metadata area";
	return NULL;
}

static void extent_apply(struct csnap_store *store, const struct csnap_slot *slot, u32 store_chunk,
			 u32 count)
{
	u32 *results = slot->request->store_chunks + (slot->chunk - slot->request->chunk);
	u32 i;

	if (!store_chunk) {
		memset(results, 0, count * sizeof(*results));
		return;
	}
	for (i = 0; i < count; i++) {
		results[i] = store_chunk + i;
		csnap_cache_add_exception(&store->cache, slot->chunk + i, results[i]);
	}
	csnap_cache_add_preserved(&store->cache, slot->chunk, count);
}

static const char *answer_apply(struct csnap_store *store, const struct csnap_record *record)
{
	u64 tag = le64_to_cpu(record->tag), store_chunk = le64_to_cpu(record->store_chunk);
	struct csnap_slot *slot = &store->window[tag % CSNAP_WINDOW];
	u32 count = le32_to_cpu(record->count);

	if (!slot->count || slot->tag != tag)
		return "an unknown tag";
	if (!count || count > slot->count || le64_to_cpu(record->chunk) != slot->chunk)
		return "a range that was not requested";
	if (le16_to_cpu(record->type) == CSNAP_PRESERVED) {
		if (slot->type != CSNAP_PRESERVE || count != slot->count || store_chunk)
			return "a PRESERVED that does not match its request";
		csnap_cache_add_preserved(&store->cache, slot->chunk, count);
	} else {
		const char *fault = extent_check(store, slot, store_chunk, count);

		if (fault)
			return fault;
		if (slot->request)
			extent_apply(store, slot, store_chunk, count);
	}
	slot->chunk += count;
	slot->count -= count;
	if (slot->count)
		return NULL;
	WRITE_ONCE(store->slots_used, store->slots_used - 1);
	if (slot->request) {
		request_end(store, slot->request);
		slot->request = NULL;
	}
	return NULL;
}

const char *csnap_requests_answer(struct csnap_store *store, const struct csnap_record *record)
{
	u64 chunk = le64_to_cpu(record->chunk), store_chunk = le64_to_cpu(record->store_chunk);

	store->answers++;
	if (record->zero)
		return "a reserved field that is not zero";
	switch (le16_to_cpu(record->type)) {
	case CSNAP_PRESERVED:
	case CSNAP_EXTENT:
		return answer_apply(store, record);
	case CSNAP_USAGE:
		if (record->count || record->tag || chunk > store_chunk ||
		    store_chunk > CSNAP_STORE_CHUNKS_MAX)
			return "a malformed USAGE";
		store->exceptions = chunk;
		store->used_chunks = store_chunk;
		return NULL;
	case CSNAP_INVALID:
		if (record->count || record->tag || chunk || store_chunk)
			return "a malformed INVALID";
		csnap_requests_invalidate(store);
		return NULL;
	default:
		return "a record of an unknown type";
	}
}
