/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/common/device_events.h"

#include <libdevmapper.h>
#include <string.h>
#include <unistd.h>

#include "lib/device/dm_events.h"

struct pass {
	struct dm_hash_table *before, *now;
	void (*fn)(void *ctx, const char *dm_uuid);
	void *ctx;
};

/* Without memory, an event is reported again, which does no harm. */
static void device_note(void *ctx, const struct dm_events_device *device)
{
	void *count = (void *)(uintptr_t)device->event_nr; // NOLINT(performance-no-int-to-ptr)
	const struct pass *pass = ctx;

	if (!count || strncmp(device->uuid, "LVM-", 4) != 0)
		return;
	if (pass->now)
		(void)dm_hash_insert(pass->now, device->uuid, count);
	if (!pass->before || dm_hash_lookup(pass->before, device->uuid) != count)
		pass->fn(pass->ctx, device->uuid);
}

bool device_events_read(struct device_events *events, void (*fn)(void *ctx, const char *dm_uuid),
			void *ctx)
{
	struct pass pass = { events->counts, NULL, fn, ctx };

	events->fd = dm_events_arm(events->fd);
	if (events->fd < 0)
		return false;
	events->counts = pass.now = dm_hash_create(256);
	dm_events_each(events->fd, device_note, &pass);
	if (pass.before)
		dm_hash_destroy(pass.before);
	return true;
}

void device_events_close(struct device_events *events)
{
	if (events->fd >= 0)
		(void)close(events->fd);
	if (events->counts)
		dm_hash_destroy(events->counts);
	*events = (struct device_events){ .fd = -1 };
}
