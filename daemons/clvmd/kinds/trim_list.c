/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/kinds/trim_list.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/format/snap_store.h"
#include "lib/mirror/store_read.h"
#include "lib/store/bdev.h"

#define STATUS_WAIT_S	5
#define MESSAGE_RANGES	90U

static bool range_add(struct trim_list *list, uint64_t start_sect, uint64_t end_sect)
{
	/* The array doubles whenever the count reaches a power of two. */
	if (powerof2(list->count)) {
		struct trim *all = reallocarray(list->range, 2 * list->count + 1, sizeof(*all));

		if (!all)
			return false;
		list->range = all;
	}
	list->range[list->count++] = (struct trim){ start_sect, end_sect };
	return true;
}

void trim_list_free(struct trim_list *list)
{
	free(list->range);
	list->range = NULL;
	list->count = 0;
}

static int no_memory(struct cm_errmsg *err)
{
	cm_err_set(err, "out of memory");
	return -ENOMEM;
}

/* ---- the origin target ---- */

static int target_ask(const char *origin, const char *verb, const char *snapshot, uint64_t sect,
		      char reply[DMDEV_PARAMS_BYTES], struct cm_errmsg *err)
{
	char message[256];

	(void)snprintf(message, sizeof(message), "%s %s %" PRIu64, verb, cluster_store_id(snapshot),
		       sect);
	return dmdev_query(origin, message, reply, err);
}

bool trims_are_held(const char *origin, const char *snapshot)
{
	char reply[DMDEV_PARAMS_BYTES];
	struct cm_errmsg ignored;

	return stack_has(origin, snapshot) && !stack_is_local(origin) && cluster_holds_trims() &&
	       !target_ask(origin, "trims", snapshot, 0, reply, &ignored) && *reply;
}

int trims_forget(const struct trim_list *list, uint64_t end_sect, struct cm_errmsg *err)
{
	char reply[DMDEV_PARAMS_BYTES];

	return target_ask(list->origin, "trims_forget", list->snapshot->dm_uuid, end_sect, reply,
			  err);
}

int trim_list_read(struct trim_list *list, struct cm_errmsg *err)
{
	char reply[DMDEV_PARAMS_BYTES];
	uint64_t start_sect, end_sect = 0;
	int r, len;

	do {
		r = target_ask(list->origin, "trims", list->snapshot->dm_uuid, end_sect, reply,
			       err);
		for (const char *at = reply; !r && *at; at += len) {
			cm_err_set(err, "the origin target's answer is malformed");
			if (sscanf(at, "%19" SCNu64 " %19" SCNu64 " %n", &start_sect, &end_sect,
				   &len) != 2)
				return -EBADMSG;
			r = range_add(list, start_sect, end_sect) ? 0 : no_memory(err);
		}
	} while (!r && *reply);
	return r ? r : trim_list_update(list, err);
}

int trim_list_pass(const struct trim_list *list, const struct mir_snapshot *heir,
		   struct cm_errmsg *err)
{
	int r = 0;

	for (size_t first = 0; !r && first < list->count; first += MESSAGE_RANGES) {
		char message[128 + MESSAGE_RANGES * 42];
		int len = snprintf(message, sizeof(message), "trims_add %.100s",
				   cluster_store_id(heir->dm_uuid));

		for (size_t i = first; i < MIN(list->count, first + MESSAGE_RANGES); i++)
			len += snprintf(message + len, sizeof(message) - (size_t)len,
					" %" PRIu64 " %" PRIu64, list->range[i].start_sect,
					list->range[i].end_sect);
		r = dmdev_message(list->origin, message, err);
	}
	return r;
}

/* ---- csnapd ---- */

static void status_keep(void *ctx, const struct csnapd_status *status)
{
	struct csnapd_status *wanted = ctx;

	if (!strcmp(status->store.id, wanted->store.id))
		*wanted = *status;
}

/* It is not connected if csnapd does not tell. */
static struct csnapd_status status_of(const struct mir_snapshot *snapshot)
{
	struct csnapd_status status = { .health = SNAP_VALID };
	struct cm_errmsg ignored;

	(void)snprintf(status.store.id, sizeof(status.store.id), "%s",
		       cluster_store_id(snapshot->dm_uuid));
	if (csnapd_status(CSNAPD_SOCKET, STATUS_WAIT_S, status_keep, &status, &ignored))
		return (struct csnapd_status){ .health = SNAP_VALID };
	return status;
}

bool trims_snapshot_is_invalid(const struct mir_snapshot *snapshot)
{
	return status_of(snapshot).health == SNAP_INVALID;
}

/* ---- exceptions ---- */

struct subtraction {
	const struct trim_list *list;
	struct trim_list written;	/* the chunks that overlap it */
	int fd;
};

static int block_read(void *ctx, uint64_t off, uint8_t *block)
{
	const struct subtraction *sub = ctx;

	return pread(sub->fd, block, SNAP_BLOCK_BYTES, (off_t)off) == SNAP_BLOCK_BYTES ? 0 : -EIO;
}

/* Ranges that overlap are equal. */
static int range_compare(const void *one, const void *other)
{
	const struct trim *a = one, *b = other;

	return (a->start_sect >= b->end_sect) - (b->start_sect >= a->end_sect);
}

static bool exception_note(void *ctx, uint64_t origin_chunk, uint64_t store_chunk)
{
	struct subtraction *sub = ctx;
	const struct trim_list *list = sub->list;
	uint64_t chunk_sect = list->snapshot->chunk_sect;
	const struct trim chunk = { origin_chunk * chunk_sect, (origin_chunk + 1) * chunk_sect };

	(void)store_chunk;
	return !bsearch(&chunk, list->range, list->count, sizeof(chunk), range_compare) ||
	       range_add(&sub->written, chunk.start_sect, chunk.end_sect);
}

static bool ranges_subtract(struct trim_list *list, struct trim_list *written)
{
	const struct trim *hole = written->range, *holes_end = hole + written->count;
	struct trim_list rest = { .count = 0 };
	bool is_done = true;

	qsort(written->range, written->count, sizeof(*hole), range_compare);
	for (size_t i = 0; is_done && i < list->count; i++) {
		struct trim range = list->range[i];

		while (is_done && range.start_sect < range.end_sect) {
			uint64_t end_sect = range.end_sect;

			while (hole < holes_end && hole->end_sect <= range.start_sect)
				hole++;
			if (hole < holes_end)
				end_sect = MIN(end_sect, hole->start_sect);
			if (range.start_sect < end_sect)
				is_done = range_add(&rest, range.start_sect, end_sect);
			range.start_sect = hole < holes_end ? hole->end_sect : range.end_sect;
		}
	}
	trim_list_free(list);
	list->range = rest.range;
	list->count = rest.count;
	return is_done;
}

/* Through the store's own device, because a leg of it may be behind. */
static int exceptions_read(struct trim_list *list, struct subtraction *sub, struct cm_errmsg *err)
{
	struct store_list exceptions = { .chunk_sect = list->snapshot->chunk_sect, .ctx = sub,
					 .read = block_read, .each = exception_note };
	char dev[CSNAPD_NAME_BYTES];
	int64_t count = -1;
	int r = device_number(list->snapshot->store.dm_uuid, dev, err) ?:
		bdev_open(dev, O_RDONLY | O_DIRECT, &sub->fd, err);

	if (r)
		return r;
	if (!bdev_size(sub->fd, &exceptions.size_bytes))
		count = store_list_read(&exceptions, list->exceptions);
	(void)close(sub->fd);
	cm_err_set(err, "snapshot %s is invalid or unreadable", list->snapshot->store.lv_name);
	if (count < 0)
		return count == -ENOMEM ? no_memory(err) : -ESTALE;
	list->exceptions = (uint64_t)count;
	return 0;
}

int trim_list_update(struct trim_list *list, struct cm_errmsg *err)
{
	struct subtraction sub = { .list = list };
	struct csnapd_status status;
	uint64_t committed;
	int r;

	if (!list->count)
		return 0;
	committed = status_of(list->snapshot).exceptions;
	r = exceptions_read(list, &sub, err);
	if (!r && sub.written.count && !ranges_subtract(list, &sub.written))
		r = no_memory(err);
	trim_list_free(&sub.written);
	if (r)
		return r;
	/* A header can be valid although writes are no longer recorded, and a list can be torn. */
	status = status_of(list->snapshot);
	cm_err_set(err, "snapshot %s is invalid, or has no server", list->snapshot->store.lv_name);
	return status.health == SNAP_VALID && status.is_connected &&
	       list->exceptions >= committed ? 0 : -ESTALE;
}
