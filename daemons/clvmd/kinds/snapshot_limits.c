/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/kinds/snapshot_limits.h"

#include <errno.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/transaction/fs_freeze.h"
#include "lib/activate/local_store.h"
#include "lib/device/queue_limits.h"

struct layer {
	const char *dm_uuid;
	const char *type;	/* NULL, or other tables stay: an error, or a merge */
	const char *written;	/* the lower device that gets its writes */
	const char *read;	/* a further one, or NULL */
	bool is_cluster, passes_discards;
};

static struct queue_limits limits_of(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	if (!dm_uuid || dmdev_info(dm_uuid, &info, &ignored) || !info.exists)
		return (struct queue_limits){ 0 };
	return queue_limits_read(info.dev);
}

static int layer_reload(const struct layer *layer, const struct dmdev_info *info,
			struct dmdev_target target, uint32_t *cookie, struct cm_errmsg *err)
{
	char line[DMDEV_PARAMS_BYTES], *params = line;
	int r;

	/* The module's targets pose as dm-snapshot, and tell their real line on request. */
	if (layer->is_cluster) {
		r = dmdev_query(layer->dm_uuid, "table", line, err);
		if (r)
			return r;
		target.type = strsep(&params, " ");
		target.params = params ? params : "";
	}
	stack_drain_alarm();
	r = dmdev_swap(&(struct dmdev_create){
		.dm_name = info->name, .dm_uuid = layer->dm_uuid, .is_snapshot = layer->read,
		.is_hidden = dmdev_uuid_has_suffix(layer->dm_uuid),
		.is_read_only = info->is_read_only, .target_count = 1, .target = &target,
		.cookie = cookie }, err);
	(void)alarm(0);
	return r;
}

/* Without @cookie it only looks, and returns -ESTALE for an outdated device. */
static int layer_update(const struct layer *layer, uint32_t *cookie, struct cm_errmsg *err)
{
	struct queue_limits live, wanted = limits_of(layer->written), read = limits_of(layer->read);
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct dmdev_target target = { .type = type, .params = params };
	struct dmdev_info info;
	int r = dmdev_info(layer->dm_uuid, &info, err);

	if (r || !info.has_live_table || info.is_suspended || !wanted.sector_bytes)
		return r;
	live = queue_limits_read(info.dev);
	wanted.sector_bytes = MAX(wanted.sector_bytes, read.sector_bytes);
	if (!layer->passes_discards) {
		wanted.has_discard = live.has_discard;
		wanted.has_write_zeroes = live.has_write_zeroes;
	}
	if (!queue_limits_are_outdated(live, wanted))
		return 0;
	r = dmdev_table(layer->dm_uuid, type, params, &target.len_sect, err);
	if (r || strcmp(type, layer->type ?: type) != 0)
		return r;
	r = cookie ? layer_reload(layer, &info, target, cookie, err) : -ESTALE;
	/* Makes up for the flushes that it has dropped. */
	return r || live.has_cache || !wanted.has_cache ? r : fs_flush(layer->written, err);
}

int snapshot_limits_update(const char *origin, const char *snapshot, uint32_t *cookie,
			   struct cm_errmsg *err)
{
	const struct data_device queue = device_layer(snapshot, LOCAL_STORE_QUEUE_LAYER);
	const struct data_device store = device_layer(snapshot, MIR_STORE_LAYER);
	const struct data_device data = data_device_of(origin);
	const struct layer top = { .dm_uuid = snapshot, .type = "snapshot", .written = store.uuid,
				   .read = data.uuid, .is_cluster = !stack_is_local(origin) };
	struct local_store state;
	int r;

	if (top.is_cluster)
		return layer_update(&top, cookie, err);
	/* A new table would reinstate a failed path. */
	if (!local_store_read(CLVMD_LOCAL_STORES, snapshot, &state) || state.is_held ||
	    state.is_invalid)
		return 0;
	r = layer_update(&(struct layer){ .dm_uuid = queue.uuid, .written = store.uuid }, cookie,
			 err);
	return r ? r : layer_update(&top, cookie, err);
}

int stack_limits_update(const char *origin, uint32_t *cookie, struct cm_errmsg *err)
{
	const struct data_device data = data_device_of(origin);
	bool is_cluster = !stack_is_local(origin);
	struct snapshot_list list;
	int r;

	stack_list(origin, &list);
	if (!list.count)
		return 0;
	r = layer_update(&(struct layer){ .dm_uuid = origin, .type = "snapshot-origin",
					  .written = data.uuid, .is_cluster = is_cluster,
					  .passes_discards = is_cluster }, cookie, err);
	for (uint32_t i = 0; !r && i < list.count; i++)
		r = snapshot_limits_update(origin, list.dm_uuid[i], cookie, err);
	return r;
}

bool stack_limits_are_outdated(const char *origin)
{
	struct cm_errmsg ignored;

	return stack_limits_update(origin, NULL, &ignored);
}
