// SPDX-License-Identifier: GPL-2.0-only
/* csnap_store.c - the list of snapshot stores, which outlive the tables that name them. */
#include <linux/ctype.h>
#include <linux/sched/mm.h>
#include <linux/slab.h>

#include "snapshot/csnap.h"

static DEFINE_MUTEX(stores_mutex);	/* for the list, and each store's @users */
static LIST_HEAD(stores);

static char *arguments_check(const char *id, u32 chunk_sect, sector_t origin_sect)
{
	size_t len = 0;

	while (len < CSNAP_ID_BYTES - 1 && isgraph(id[len]))
		len++;
	if (!len || id[len])
		return "The store id must have 1 to 127 printable characters";
	if (!is_power_of_2(chunk_sect) || chunk_sect < CSNAP_CHUNK_SECT_MIN ||
	    chunk_sect > CSNAP_CHUNK_SECT_MAX)
		return "The chunk size must be a power of two from 8 to 1024 sectors";
	if (!origin_sect || origin_sect > CSNAP_ORIGIN_CHUNKS_MAX * chunk_sect)
		return "The origin must have 1 to 2^34 chunks";
	return NULL;
}

static void store_free(struct csnap_store *store)
{
	csnap_trims_forget(&store->trims, S64_MAX);
	csnap_cache_destroy(&store->cache);
	kvfree(store);
}

static struct csnap_store *store_create(const char *id, u32 chunk_sect, sector_t origin_sect)
{
	struct csnap_store *store = kvzalloc(sizeof(*store), GFP_KERNEL);

	if (!store)
		return NULL;
	spin_lock_init(&store->trims.lock);
	if (csnap_cache_create(&store->cache, DIV_ROUND_UP_ULL(origin_sect, chunk_sect))) {
		store_free(store);
		return NULL;
	}
	strscpy(store->id, id, sizeof(store->id));
	store->chunk_shift = ilog2(chunk_sect);
	store->origin_sect = origin_sect;
	spin_lock_init(&store->lock);
	mutex_init(&store->mutex);
	INIT_LIST_HEAD(&store->queue);
	INIT_LIST_HEAD(&store->writes);
	INIT_LIST_HEAD(&store->snapshots);
	init_waitqueue_head(&store->agent_wait);
	csnap_socket_init(store);
	list_add(&store->link, &stores);
	return store;
}

static struct csnap_store *store_find(const char *id)
{
	struct csnap_store *store;

	list_for_each_entry(store, &stores, link)
		if (!strcmp(store->id, id))
			return store;
	return NULL;
}

static bool size_fits(const struct csnap_store *store, sector_t size, enum csnap_fit fit)
{
	return size == store->origin_sect ||
	       fit == (size < store->origin_sect ? CSNAP_FIT_SMALLER : CSNAP_FIT_LARGER);
}

struct csnap_store *csnap_store_get(const char *id, u32 chunk_sect, sector_t origin_sect,
				    enum csnap_fit fit, char **reason)
{
	struct csnap_store *store;
	unsigned int noio;

	*reason = arguments_check(id, chunk_sect, origin_sect);
	if (*reason)
		return ERR_PTR(-EINVAL);
	mutex_lock(&stores_mutex);
	/* Writeback may be waiting for an agent that needs this mutex. */
	noio = memalloc_noio_save();
	store = store_find(id) ?: store_create(id, chunk_sect, origin_sect);
	memalloc_noio_restore(noio);
	if (!store) {
		*reason = "Cannot allocate the store";
		store = ERR_PTR(-ENOMEM);
	} else if (store->chunk_shift != ilog2(chunk_sect) || !size_fits(store, origin_sect, fit)) {
		*reason = "The store is in use with another chunk size or origin size";
		store = ERR_PTR(-EINVAL);
	} else {
		store->users++;
	}
	mutex_unlock(&stores_mutex);
	return store;
}

void csnap_store_put(struct csnap_store *store)
{
	bool is_last;

	mutex_lock(&stores_mutex);
	is_last = !--store->users;
	if (is_last)
		list_del(&store->link);
	mutex_unlock(&stores_mutex);
	if (!is_last)
		return;
	csnap_socket_replace(store, -1);
	cancel_delayed_work_sync(&store->batch_timeout);
	cancel_work_sync(&store->work);
	store_free(store);
}

void csnap_store_state(struct csnap_store *store, struct csnap_state *state)
{
	mutex_lock(&store->mutex);
	*state = (struct csnap_state) {
		.connected = !!store->socket,
		.invalid = store->is_invalid,
		.waiting = atomic_read(&store->waiting),
		.requests = store->requests,
		.answers = store->answers,
		.sends = store->sends,
		.connections = store->connections,
	};
	mutex_unlock(&store->mutex);
}
