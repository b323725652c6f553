/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/thin_transaction.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#define MESSAGE_BYTES	80U

static int refusal_explain(const struct thin_pool *pool, int r, struct cm_errmsg *err)
{
	if (r)
		cm_err_set(err, "thin pool %s/%s refuses a change: %s", pool->data.vg_name,
			   pool->name, cm_strerror(r));
	return r;
}

/*
 * After a failed commit, the status shows the id that was not written. Only the mode tells, so a
 * pool with messages must be writable.
 */
static int status_check(const struct thin_pool *pool, const struct thin_status *status,
			uint64_t wanted_id, struct cm_errmsg *err)
{
	if (status->transaction_id != wanted_id) {
		cm_err_set(err, "thin pool %s/%s is at transaction %" PRIu64 ", but the VG's "
			   "metadata expects %" PRIu64 "; restore the matching metadata",
			   pool->data.vg_name, pool->name, status->transaction_id, wanted_id);
		return -ESTALE;
	}
	if (!pool->message_count || status->is_writable)
		return 0;
	cm_err_set(err, "thin pool %s/%s is read-only: extend or repair its metadata",
		   pool->data.vg_name, pool->name);
	return -EROFS;
}

/* An earlier attempt may have got this far, because dm-thin commits after each message. */
static int message_send(const struct thin_device *device, const struct thin_message *message)
{
	const struct thin_volume *created = message->created;
	char text[MESSAGE_BYTES];
	int r;

	if (created && created->origin)
		(void)snprintf(text, sizeof(text), "create_snap %u %u", message->device_id,
			       created->origin->device_id);
	else
		(void)snprintf(text, sizeof(text), "%s %u", created ? "create_thin" : "delete",
			       message->device_id);
	r = device->send(device->ctx, text);
	return r == (created ? -EEXIST : -ENODATA) ? 0 : r;
}

static int status_require(const struct thin_pool *pool, const struct thin_device *device,
			  uint64_t wanted_id, struct cm_errmsg *err)
{
	struct thin_status status;

	return refusal_explain(pool, device->status(device->ctx, &status), err) ?:
	       status_check(pool, &status, wanted_id, err);
}

int thin_transaction_prepare(const struct thin_pool *pool, const struct thin_device *device,
			     struct cm_errmsg *err)
{
	int r;

	CM_ASSERT(pool->message_count);
	r = status_require(pool, device, pool->transaction_id - 1, err);
	for (size_t i = 0; i < pool->message_count && !r; i++) {
		const struct thin_message deletion = { .device_id = pool->message[i].device_id };

		if (pool->message[i].created)
			r = refusal_explain(pool, message_send(device, &deletion), err);
	}
	/* A deletion that was not committed would return after a crash. */
	return r ?: status_require(pool, device, pool->transaction_id - 1, err);
}

static int messages_send(const struct thin_pool *pool, const struct thin_device *device)
{
	char text[MESSAGE_BYTES];
	int r = 0;

	for (size_t i = 0; i < pool->message_count && !r; i++)
		r = message_send(device, &pool->message[i]);
	(void)snprintf(text, sizeof(text), "set_transaction_id %" PRIu64 " %" PRIu64,
		       pool->transaction_id - 1, pool->transaction_id);
	return r ?: device->send(device->ctx, text);
}

int thin_transaction_finish(const struct thin_pool *pool, const struct thin_device *device,
			    struct cm_errmsg *err)
{
	struct thin_status status;
	int r = refusal_explain(pool, device->status(device->ctx, &status), err);

	if (r)
		return r;
	if (!pool->message_count || status.transaction_id == pool->transaction_id)
		return status_check(pool, &status, pool->transaction_id, err);
	return status_check(pool, &status, pool->transaction_id - 1, err) ?:
	       refusal_explain(pool, messages_send(pool, device), err) ?:
	       status_require(pool, device, pool->transaction_id, err);
}
