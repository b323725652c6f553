/* SPDX-License-Identifier: GPL-2.0-only */
/* snapshot_cluster.c - runs snapshots with the module's targets and csnapd. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "daemons/clvmd/common/store_memory.h"
#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/format/snap_store.h"

#define ORIGIN_TARGET	"csnap-origin"
#define SNAPSHOT_TARGET	"csnap"
#define STATUS_WAIT_S	20
#define SERVER_WAIT_S	60U

const char *cluster_store_id(const char *snapshot)
{
	return snapshot + strlen("LVM-");
}

static int csnapd_explain(int r, struct cm_errmsg *err)
{
	if (r == -ECONNREFUSED)
		cm_err_set(err, "csnapd is not running, and snapshots need it: systemctl start "
			   "csnapd");
	return r;
}

static void store_count(void *ctx, const struct csnapd_status *status)
{
	uint32_t *count = ctx;

	(void)status;
	++*count;
}

int cluster_check_node(uint32_t new_count, struct cm_errmsg *err)
{
	int r;

	if (!dmdev_has_target(ORIGIN_TARGET)) {
		cm_err_set(err, "snapshots need the kernel module of this cmirror release: install "
			   "cmirror-dkms, and reboot if an older module is loaded");
		return -ENOTSUP;
	}
	r = csnapd_status(CSNAPD_SOCKET, STATUS_WAIT_S, store_count, &new_count, err);
	if (r || new_count <= CSNAPD_STORES_MAX)
		return csnapd_explain(r, err);
	cm_err_set(err, "at most %u snapshots can be active on a node", CSNAPD_STORES_MAX);
	return -E2BIG;
}

bool cluster_can_grow(void)
{
	return dmdev_has_target_version(ORIGIN_TARGET, 1, 1);
}

bool cluster_holds_trims(void)
{
	return dmdev_has_target_version(ORIGIN_TARGET, 1, 2);
}

static uint64_t snapshot_len_sect(const struct mir *mir, const struct mir_snapshot *snapshot)
{
	return snapshot->len_sect < mir->len_sect && cluster_can_grow() ? snapshot->len_sect :
									  mir->len_sect;
}

int cluster_check_limits(const struct mir *mir, struct cm_errmsg *err)
{
	if (mir->snapshot_count > CSNAP_STORES_PER_ORIGIN) {
		cm_err_set(err, "%s/%s can have at most %u snapshots in shared mode", mir->vg_name,
			   mir->lv_name, CSNAP_STORES_PER_ORIGIN);
		return -ENOTSUP;
	}
	for (uint32_t i = 0; i < mir->snapshot_count; i++) {
		const struct mir_snapshot *snapshot = &mir->snapshot[i];
		int r = snap_geometry_check(snapshot->chunk_sect, snapshot_len_sect(mir, snapshot),
					    snapshot->store.len_sect, err);

		if (r) {
			cm_err_wrap(err, "snapshot %s/%s", mir->vg_name, snapshot->store.lv_name);
			return r;
		}
	}
	return 0;
}

int cluster_check_memory(const struct mir *mir, struct cm_errmsg *err)
{
	uint64_t bytes = mir->snapshot_count * SNAPSHOT_MEMORY_BYTES;

	for (uint32_t i = 0; i < mir->snapshot_count; i++)
		bytes += store_memory_bytes(mir->snapshot[i].chunk_sect,
					    mir->snapshot[i].store.len_sect);
	return store_memory_check(bytes, store_memory_available_bytes(), err);
}

/* The server covers the whole origin, also for a snapshot that is smaller. */
static int store_describe(const struct mir *mir, const struct mir_snapshot *snapshot,
			  struct csnapd_store *store, struct cm_errmsg *err)
{
	int r;

	*store = (struct csnapd_store){
		.chunk_sect = snapshot->chunk_sect,
		.origin_sect = MIN(mir->len_sect, CSNAP_ORIGIN_CHUNKS_MAX * snapshot->chunk_sect),
	};
	memcpy(store->id, cluster_store_id(snapshot->dm_uuid), sizeof(store->id));
	memcpy(store->origin_uuid, mir->dm_uuid + RECORD_VG_ID_LEN, sizeof(store->origin_uuid));
	(void)snprintf(store->vg, sizeof(store->vg), "%s", mir->vg_name);
	(void)snprintf(store->lv, sizeof(store->lv), "%s", snapshot->store.lv_name);
	(void)snprintf(store->origin, sizeof(store->origin), "%s", mir->lv_name);
	r = device_number(snapshot->store.dm_uuid, store->store_dev, err);
	return r ? r : device_number(data_device_of(mir->dm_uuid).uuid, store->origin_dev, err);
}

static int store_attach(const struct csnapd_store *store, struct cm_errmsg *err)
{
	int r = csnapd_attach(CSNAPD_SOCKET, store, err);

	return r == -EEXIST ? 0 : csnapd_explain(r, err);
}

/* This waits for no server; the first writes do. */
static int origin_start(const struct stack *stack, struct cm_errmsg *err)
{
	const struct mir *mir = stack->mir;
	char line[DMDEV_PARAMS_BYTES];
	struct dmdev_target target = { 0, mir->len_sect, ORIGIN_TARGET, line };
	struct csnapd_store store;
	int len, r = device_number(data_device_of(mir->dm_uuid).uuid, store.origin_dev, err);

	if (!r)
		r = cluster_check_limits(mir, err);
	if (r)
		return r;
	len = snprintf(line, sizeof(line), "%s %u", store.origin_dev, mir->snapshot_count);
	for (uint32_t i = 0; !r && i < mir->snapshot_count; i++) {
		uint64_t len_sect = snapshot_len_sect(mir, &mir->snapshot[i]);

		r = store_describe(mir, &mir->snapshot[i], &store, err);
		if (!r)
			r = store_attach(&store, err);
		len += snprintf(line + len, sizeof(line) - (size_t)len, " %s %u", store.id,
				store.chunk_sect);
		if (len_sect != mir->len_sect)
			len += snprintf(line + len, sizeof(line) - (size_t)len, ":%" PRIu64,
					len_sect);
	}
	return r ? r : device_start(stack, NULL, &target, err);
}

struct comparison {
	const struct csnapd_store *wanted;
	bool differs;
};

static void store_compare(void *ctx, const struct csnapd_status *status)
{
	struct comparison *comparison = ctx;
	const struct csnapd_store *a = &status->store, *b = comparison->wanted;

	if (!strcmp(a->id, b->id))
		comparison->differs = a->origin_sect != b->origin_sect ||
				      strcmp(a->lv, b->lv) != 0 ||
				      strcmp(a->origin, b->origin) != 0;
}

/* To the tables, attaching anew is like a restart of csnapd. */
static int store_renew(const struct csnapd_store *store, struct cm_errmsg *err)
{
	struct comparison comparison = { store, false };
	int r = csnapd_status(CSNAPD_SOCKET, STATUS_WAIT_S, store_compare, &comparison, err);

	if (!r && comparison.differs)
		r = csnapd_detach(CSNAPD_SOCKET, store->id, err);
	return r ? csnapd_explain(r, err) : store_attach(store, err);
}

static int snapshot_update(const struct stack *stack, const struct mir_snapshot *snapshot,
			   struct cm_errmsg *err)
{
	uint64_t len_sect = snapshot_len_sect(stack->mir, snapshot);
	char line[DMDEV_PARAMS_BYTES];
	struct dmdev_target target = { 0, len_sect, SNAPSHOT_TARGET, line };
	struct csnapd_store store;
	int r = store_describe(stack->mir, snapshot, &store, err);

	if (!r)
		r = store_renew(&store, err);
	if (!r)
		r = csnapd_resize(CSNAPD_SOCKET, store.id, err);
	if (!r)		/* or udev, which reads the new device, would wait without a limit */
		r = csnapd_wait(CSNAPD_SOCKET, store.id, SERVER_WAIT_S, err);
	if (r)
		return r;
	(void)snprintf(line, sizeof(line), "%s %s P %u %s", store.origin_dev, store.store_dev,
		       store.chunk_sect, store.id);
	r = device_start(stack, snapshot, &target, err);
	/* A server that was running does not know the mark (snapshot_trim.h). */
	return r || !snapshot->is_marked_invalid ? r :
	       dmdev_message(snapshot->dm_uuid, "abort", err);
}

/* A csnapd that is away reads the size when it returns. */
static int store_resize(const struct mir *store, uint32_t *cookie, struct cm_errmsg *err)
{
	int r = csnapd_resize(CSNAPD_SOCKET, cluster_store_id(store->dm_uuid), err);

	(void)cookie;
	return r == -ECONNREFUSED ? 0 : r;
}

struct fullness {
	const char *origin_uuid;
	bool is_full;
};

static void store_test(void *ctx, const struct csnapd_status *status)
{
	struct fullness *fullness = ctx;

	fullness->is_full |= status->is_full &&
			     !strcmp(status->store.origin_uuid, fullness->origin_uuid);
}

static bool has_full_store(const char *origin)
{
	struct fullness fullness = { origin + RECORD_VG_ID_LEN, false };
	struct cm_errmsg ignored;

	return !csnapd_status(CSNAPD_SOCKET, STATUS_WAIT_S, store_test, &fullness, &ignored) &&
	       fullness.is_full;
}

static int store_release(const char *snapshot, uint32_t *cookie, struct cm_errmsg *err)
{
	(void)cookie;
	return csnapd_detach(CSNAPD_SOCKET, cluster_store_id(snapshot), err);
}

const struct snapshot_driver cluster_driver = {
	.origin_start = origin_start, .snapshot_update = snapshot_update,
	.store_resize = store_resize, .store_release = store_release,
	.has_full_store = has_full_store,
};
