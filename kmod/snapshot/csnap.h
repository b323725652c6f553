/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * csnap.h - the parts of the snapshot targets. doc/internals/snapshot-targets.md has an overview.
 *
 * Lock order: the list of stores, csnap_store.mutex, then any one of the spinlocks.
 */
#ifndef CMIRROR_CSNAP_H
#define CMIRROR_CSNAP_H

#include <linux/device-mapper.h>
#include <linux/net.h>
#include <linux/rbtree.h>

#include "compat/workqueue.h"
#include "shared/csnap_mirror.h"
#include "shared/throttle.h"
#include "uapi/csnap_ioctl.h"
#include "uapi/csnap_wire.h"

/* ---- csnap_main.c ---- */

extern struct workqueue_struct *csnap_wq;	/* for work that never waits for I/O */

int csnap_register(void);
void csnap_unregister(void);

/* ---- csnap_cache.c: lookups take no lock, and the caller serializes additions ---- */

struct csnap_cache_table {
	atomic64_t *entry;
	unsigned int bits;
};

struct csnap_cache {
	struct csnap_cache_table preserved;
	struct csnap_cache_table exceptions;
};

/* Call csnap_cache_destroy() even after a failure. */
int csnap_cache_create(struct csnap_cache *cache, u64 origin_chunks);
void csnap_cache_destroy(struct csnap_cache *cache);
bool csnap_cache_is_preserved(const struct csnap_cache *cache, u64 chunk, u32 count);
/* How many of @count chunks from @chunk on are known to be copied, or else are not. */
u32 csnap_cache_run(const struct csnap_cache *cache, u64 chunk, u32 count, bool is_preserved);
void csnap_cache_add_preserved(struct csnap_cache *cache, u64 chunk, u32 count);
/* Returns the store chunk, or 0 if none is known. */
u32 csnap_cache_exception(const struct csnap_cache *cache, u64 chunk);
void csnap_cache_add_exception(struct csnap_cache *cache, u64 chunk, u32 store_chunk);

/* ---- csnap_trims.c: these may sleep ---- */

struct csnap_trims {
	spinlock_t lock;	/* for the rest */
	struct rb_root tree;
	u32 count;
	sector_t floor;		/* nothing below it is recorded, so that clvmd comes to an end */
};

struct csnap_target;

/* A range for which there is no room is left out. */
void csnap_trims_add(struct csnap_trims *trims, sector_t start, sector_t end);
void csnap_trims_forget(struct csnap_trims *trims, sector_t end);
int csnap_trims_message(struct csnap_target *target, unsigned int argc, char **argv, char *result,
			unsigned int maxlen);

/* ---- csnap_store.c ---- */

struct csnap_record {
	__le16 type;
	__le16 zero;
	__le32 count;
	__le64 tag;
	__le64 chunk;
	__le64 store_chunk;
};

/* What one bio needs from one server. */
struct csnap_request {
	struct list_head link;
	struct list_head write_link;	/* while it is queued; empty for a LOOKUP */
	struct csnap_bio *owner;
	enum csnap_record_type type;
	u32 count;
	u64 chunk;
	u32 *store_chunks;	/* receives @count results of an ALLOCATE or LOOKUP */
};

/* A request that was sent. If it is cancelled, the slot stays in use until the answer arrives. */
struct csnap_slot {
	struct csnap_request *request;
	enum csnap_record_type type;
	u32 count;		/* chunks not yet answered, from @chunk; 0: the slot is free */
	u64 chunk;
	u64 tag;
};

/* One per store id, shared by all tables and the agent. */
struct csnap_store {
	unsigned int chunk_shift;
	bool is_invalid;
	u32 mode;			/* CSNAP_MODE_* */
	struct csnap_cache cache;
	struct csnap_trims trims;
	sector_t origin_sect;
	char id[CSNAP_ID_BYTES];
	struct list_head link;
	unsigned int users;

	spinlock_t lock;		/* for these three */
	struct list_head queue;		/* requests not yet sent */
	struct list_head writes;	/* those of them that are no LOOKUP */
	u32 batch_count;		/* added since the queue was last empty */
	u32 slots_used;			/* changed under the mutex */
	atomic_t waiting;
	struct work_struct work;
	struct delayed_work batch_timeout;
	atomic_t has_agent;		/* or a closed one with a write in flight */
	atomic_t socket_error;		/* not yet reported to the agent */
	wait_queue_head_t agent_wait;

	struct mutex mutex;		/* for the rest, and for changes of the cache */
	struct list_head snapshots;	/* targets that report an invalidation */
	struct socket *socket;
	struct wait_queue_entry socket_wait;
	struct csnap_slot window[CSNAP_WINDOW];
	struct csnap_record input[CSNAP_WINDOW], output[CSNAP_WINDOW];
	size_t input_bytes, output_bytes, sent_bytes;
	u32 exceptions, used_chunks;
	u64 requests, answers, sends, connections;
};

/* How a user's size may differ from that of the store. An origin can outgrow its snapshots. */
enum csnap_fit { CSNAP_FIT_SMALLER = -1, CSNAP_FIT_EXACT, CSNAP_FIT_LARGER };

/* Finds or creates a store. Otherwise returns an ERR_PTR() and sets @reason. */
struct csnap_store *csnap_store_get(const char *id, u32 chunk_sect, sector_t origin_sect,
				    enum csnap_fit fit, char **reason);
void csnap_store_put(struct csnap_store *store);
void csnap_store_state(struct csnap_store *store, struct csnap_state *state);

/* Exceptions per metadata area, at 16 bytes each. */
static inline u32 csnap_area_entries(const struct csnap_store *store)
{
	return (SECTOR_SIZE / 16) << store->chunk_shift;
}

/* The number of chunks that a bio touches. It must not be empty. */
static inline u32 csnap_chunk_count(const struct csnap_store *store, struct bio *bio)
{
	return ((bio_end_sector(bio) - 1) >> store->chunk_shift) -
	       (bio->bi_iter.bi_sector >> store->chunk_shift) + 1;
}

/* ---- csnap_target.c ---- */

struct csnap_bio {
	struct list_head link;
	struct csnap_target *target;
	struct bio *bio;
	struct throttle_bucket *bucket;	/* until the first answer */
	atomic_t pending;
	bool was_cancelled;
};

struct csnap_target {
	struct dm_target *ti;
	struct dm_dev *origin;
	struct dm_dev *cow;		/* only in a snapshot, like @link and @bios */
	u32 store_count;
	struct csnap_store *store[CSNAP_STORES_PER_ORIGIN];
	sector_t size_sect[CSNAP_STORES_PER_ORIGIN];	/* of each store's snapshot */
	/* Submits a bio's requests, and continues the bio once all are answered. */
	void (*ask)(struct csnap_bio *io);
	void (*proceed)(struct csnap_bio *io);
	bool is_aborted;
	struct list_head link;
	struct bio_set bios;
	struct throttle throttle;

	spinlock_t lock;		/* for @ready */
	struct list_head ready;
	struct work_struct work;
	struct workqueue_struct *wq;
};

/* @parse fills in the devices, stores and methods. */
int csnap_target_ctr(struct dm_target *ti, unsigned int argc, char **argv,
		     int (*parse)(struct csnap_target *target, unsigned int argc, char **argv));
int csnap_target_add_store(struct csnap_target *target, const char *id, char *geometry);
void csnap_target_dtr(struct dm_target *ti);
void csnap_target_presuspend(struct dm_target *ti);
void csnap_target_resume(struct dm_target *ti);
int csnap_target_message(struct dm_target *ti, unsigned int argc, char **argv, char *result,
			 unsigned int maxlen);
int csnap_target_iterate_devices(struct dm_target *ti, iterate_devices_callout_fn fn, void *data);
/* The status for a bio that may not wait for a server now, or BLK_STS_OK if it may. */
blk_status_t csnap_target_refusal(const struct csnap_target *target, const struct bio *bio);
/* Shortens a bio that is being mapped to at most @count chunks. */
void csnap_bio_limit(struct bio *bio, const struct csnap_store *store, u32 count);
/* For a bio that is being mapped and needs a server. May sleep. */
void csnap_bio_init(struct csnap_bio *io, struct csnap_target *target, struct bio *bio);
/* These two work in any context. */
void csnap_bio_ask(struct csnap_bio *io);
void csnap_bio_put(struct csnap_bio *io);

extern struct target_type csnap_origin_type, csnap_origin_reported;
extern struct target_type csnap_snapshot_type, csnap_snapshot_reported;
extern struct target_type csnap_queue_type;

/* ---- csnap_request.c ---- */

/* Asks about all chunks of @owner's bio. Any context. */
void csnap_request_submit(struct csnap_store *store, struct csnap_request *request,
			  struct csnap_bio *owner, enum csnap_record_type type);
/* The rest needs the store's mutex. */
void csnap_requests_cancel(struct csnap_store *store, const struct csnap_target *target);
void csnap_requests_invalidate(struct csnap_store *store);
/* Returns the window's requests to the queue, for the next connection. */
void csnap_requests_restart(struct csnap_store *store);
/* Moves requests into the window, and returns the number of records in the store's output. */
u32 csnap_requests_encode(struct csnap_store *store);
/* Returns NULL, or what is wrong with the record. */
const char *csnap_requests_answer(struct csnap_store *store, const struct csnap_record *record);

/* ---- csnap_socket.c ---- */

void csnap_socket_init(struct csnap_store *store);
/* With @fd -1, only closes the current socket. */
int csnap_socket_replace(struct csnap_store *store, int fd);

/* ---- csnap_copy.c: the server's I/O. The caller serializes all calls. ---- */

struct csnap_copier;

/* Takes over the caller's reference to @store, or returns an ERR_PTR(). */
struct csnap_copier *csnap_copier_open(const struct csnap_attach *args, struct file *lock_file,
				       struct csnap_store *store);
/* Does not wait for I/O in flight. */
void csnap_copier_close(struct csnap_copier *copier);
int csnap_copier_submit(struct csnap_copier *copier, const struct csnap_io *io);
bool csnap_copier_has_events(struct csnap_copier *copier);
/* Returns at most CSNAP_EVENTS_MAX - 1 events. */
u32 csnap_copier_events(struct csnap_copier *copier, struct csnap_event *events);
u32 csnap_copier_store_wait_ms(struct csnap_copier *copier);

/* ---- csnap_agent.c ---- */

extern struct miscdevice csnap_agent_device;

#endif
