/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/scrub_legs.h"

#include <stdio.h>

#include "lib/daemon/scrub_store.h"

void scrub_legs_update(struct scrub_state *state, const struct mir *mir)
{
	uint32_t count = mir_real_leg_count(mir), hash = 0;

	for (uint32_t i = 0; i < count; i++)
		hash ^= scrub_source_id(mir->leg[i].uuid);
	scrub_legs_set(state, count, hash);
}

static void state_store(const struct mir *mir, struct scrub_record *record)
{
	record->state.serial++;
	if (scrub_store_merge(mir->dm_uuid, record))
		(void)fputs("  WARNING: Cannot write to " SCRUB_RECORD_DIR ".\n", stderr);
}

void scrub_legs_store_nosync(const struct mir *mir)
{
	struct scrub_record record = scrub_store_read(mir->dm_uuid);

	if (record.state.serial)
		return;
	scrub_legs_update(&record.state, mir);
	scrub_unwritten_init(&record.state, mir->len_sect, mir->region_size_sect);
	state_store(mir, &record);
}

void scrub_legs_store_resync(const struct mir *mir)
{
	struct scrub_record record = scrub_store_read(mir->dm_uuid);

	if (!record.state.zone_sect)
		return;
	scrub_unwritten_clear(&record.state);
	state_store(mir, &record);
}
