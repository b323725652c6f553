/* SPDX-License-Identifier: GPL-2.0-only */
/* world.c - the disks, the kernel and cmirrord. */
#include "test/planner/node.h"

#define RESYNC_MS 3000U

struct node node;

bool disk_hangs(const struct disk *disk)
{
	return disk->state == DISK_HUNG || (disk->state == DISK_NO_PATH && disk->queues);
}

bool dev_is_readable(dev_t dev)
{
	const struct disk *disk = disk_of(dev);

	return disk->dev == dev && (disk->state == DISK_OK || disk->state == DISK_READ_ONLY);
}

bool dev_is_writable(dev_t dev)
{
	return dev_is_readable(dev) && disk_of(dev)->state == DISK_OK;
}

void disk_renumber(struct disk *disk)
{
	disk->dev += DISKS;
	disk->state = DISK_OK;
	node.model.uevents++;
}

void volume_set_phase(struct volume *volume, enum record_phase phase)
{
	volume->record.phase = phase;
	volume->has_device = volume->log.is_active = phase == RECORD_ACTIVE;
	volume->generation++;
}

/* As when its only log has failed. */
void volume_lose_states(struct volume *volume)
{
	memset(&volume->legs, 0, sizeof(volume->legs));
	volume->record.log_count = 1;
	volume->generation++;
}

/* One volume plays both the snapshot and its origin. */
void volume_fill_store(struct volume *volume, uint64_t percent)
{
	volume->store = (struct lv_store){ .is_served_here = true,
					   .usage = { 8, 1U << 30, 100000, percent * 1000,
						      percent == 100 } };
	memcpy(volume->store.origin, volume->record.dm_uuid, sizeof(volume->store.origin));
}

static void generation_begin(struct volume *volume)
{
	volume->legs.states.gen++;
	volume->legs.needs_table = true;
	volume->reachable = 0;
}

void leg_fail(struct volume *volume, uint32_t nr)
{
	struct leg_states *states = &volume->legs.states;

	if (node.cmirrord_hangs || !(states->live & leg_bit(nr)) || states->current == leg_bit(nr))
		return;
	states->live &= ~leg_bit(nr);
	states->current &= ~leg_bit(nr);
	states->returned |= leg_bit(nr);
	generation_begin(volume);
}

void legs_return(struct volume *volume, uint32_t legs)
{
	volume->legs.states.live |= legs;
	volume->synced_ms = node.now_ms + RESYNC_MS;
	generation_begin(volume);
}

static void volume_tick(struct volume *volume)
{
	struct leg_states *states = &volume->legs.states;
	uint32_t broken = 0;

	for_each_leg(nr, BOTH_LEGS)
		if (node.has_writers && !dev_is_writable(volume->leg_dev[nr]) &&
		    !disk_hangs(disk_of(volume->leg_dev[nr])))
			broken |= leg_bit(nr);
	if (!states->gen) {
		volume->log.wants_refresh |= broken != 0;
		return;
	}
	for_each_leg(nr, broken)
		leg_fail(volume, nr);
	volume->legs.is_cut_off = !(states->current & ~broken);
	volume->legs.to_compare = volume->needs_comparison ? volume->reachable : 0;
	if (volume->reachable && !node.peer_lacks_legs && !volume->needs_comparison)
		legs_return(volume, volume->reachable);
	if (node.now_ms >= volume->synced_ms && !broken)
		states->current = states->live;
}

void world_tick(void)
{
	for_each_volume(volume)
		if (volume->has_device && !node.cmirrord_hangs)
			volume_tick(volume);
}

void world_init(uint32_t volume_count)
{
	memset(&node, 0, sizeof(node));
	node.volume_count = volume_count;
	node.lockspace = node.stamp = node.is_quorate = true;
	node.lvm = (struct lvm_settings){ .is_monitoring = true, .autoextend = { 70, 20 } };
	for (uint32_t i = 0; i < JOB_KIND_COUNT; i++)
		node.behavior[i].takes_ms = JOB_MS;
	for (uint32_t i = 0; i < DISKS; i++)
		node.disk[i] = (struct disk){ .dev = DISKS + i, .queues = true };
	for (uint32_t i = 0; i < volume_count; i++) {
		struct volume *volume = &node.volume[i];

		*volume = (struct volume){
			.record = { .vg = "vg", .log_count = 2 },
			.listing = { .is_understood = true, .legs = 2, .legs_wanted = 2 },
			.legs = { .set = { 2, BOTH_LEGS, BOTH_LEGS, { 11, 12 } },
				  .states = { .gen = 1, .live = BOTH_LEGS, .current = BOTH_LEGS },
				  .is_committed = true },
			.log = { .is_copied = true, .is_synced = true },
			.leg_dev = { DISKS + i % EMPTY_DISK, DISKS + (i + 1) % EMPTY_DISK },
		};
		(void)snprintf(volume->record.dm_uuid, CVW_DM_UUID_BYTES, "%u", i);
		(void)snprintf(volume->record.log_uuid, RECORD_LOG_UUID_BYTES, "log%u", i);
		volume_set_phase(volume, RECORD_ACTIVE);
	}
}
