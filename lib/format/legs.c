/* SPDX-License-Identifier: GPL-2.0-only */
/* legs.c - see legs.h. */
#include "lib/format/legs.h"

#include <errno.h>
#include <string.h>

#include "base/hash.h"

#define RECORD_MAGIC	0x726C4D63u	/* bytes "cMlr" */
#define RECORD_VERSION	1u
#define LOG_OFF		8u
#define CSUM_OFF	(LEG_RECORD_BYTES - 4)

enum leg_condition leg_condition(const struct leg_states *states, uint32_t nr)
{
	uint32_t bit = leg_bit(nr);

	if (states->current & bit)
		return LEG_CURRENT;
	if (states->live & bit)
		return states->returned & bit ? LEG_REBUILDING : LEG_SYNCING;
	if (states->diverged & bit)
		return LEG_DIVERGED;
	return states->offline & bit ? LEG_OFFLINE : LEG_FAILED;
}

const char *leg_condition_name(enum leg_condition condition)
{
	static const char *const name[] = {
		"current", "syncing", "rebuilding", "failed", "offline", "diverged",
	};

	CM_STATIC_ASSERT(CM_ARRAY_COUNT(name) == LEG_CONDITION_END);
	return name[condition];
}

/* In the order of the format. */
#define MASKS_OF(states) { \
	&(states)->live, &(states)->current, &(states)->joining, &(states)->committed, \
	&(states)->returned, &(states)->untracked, &(states)->offline, &(states)->diverged }

enum leg_cause leg_cause_of(int error)
{
	switch (-error) {
	case 0:
		return LEG_CAUSE_UNKNOWN;
	case EBADE:
		return LEG_CAUSE_RESERVATION;
	case ENOSPC:
		return LEG_CAUSE_NO_SPACE;
	case ENODATA:
	case EILSEQ:
		return LEG_CAUSE_MEDIUM;
	case EIO:	/* all that dm-multipath says when its last path has failed */
	case ENOLINK:
	case ETIMEDOUT:
	case ENODEV:
	case ENXIO:
		return LEG_CAUSE_NO_PATH;
	default:
		return LEG_CAUSE_REJECTED;
	}
}

const char *leg_cause_name(enum leg_cause cause)
{
	static const char *const name[LEG_CAUSE_END] = {
		"unknown", "no-path", "reservation", "no-space", "medium", "rejected",
	};

	return name[cause < LEG_CAUSE_END ? cause : LEG_CAUSE_UNKNOWN];
}

void leg_states_put(const struct leg_states *states, struct buf_wr *wr)
{
	const uint32_t *mask[] = MASKS_OF(states);

	wr_u64(wr, states->gen);
	for (size_t i = 0; i < CM_ARRAY_COUNT(mask); i++)
		wr_u16(wr, (uint16_t)*mask[i]);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++) {
		wr_u64(wr, states->min_gen[nr]);
		wr_u64(wr, states->left_gen[nr]);
		wr_u64(wr, states->since_s[nr]);
	}
}

void leg_states_get(struct buf_rd *rd, struct leg_states *states)
{
	uint32_t *mask[] = MASKS_OF(states);

	states->gen = rd_u64(rd);
	for (size_t i = 0; i < CM_ARRAY_COUNT(mask); i++)
		*mask[i] = rd_u16(rd);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++) {
		states->min_gen[nr] = rd_u64(rd);
		states->left_gen[nr] = rd_u64(rd);
		states->since_s[nr] = rd_u64(rd);
	}
}

static bool is_subset(uint32_t part, uint32_t whole)
{
	return !(part & ~whole);
}

bool leg_states_ok(const struct leg_states *states, uint32_t all)
{
	uint32_t failed = all & ~states->live;

	return states->gen && states->gen <= INT64_MAX && states->current &&
	       is_subset(legs_written(states), all) && is_subset(states->current, states->live) &&
	       is_subset(states->joining, states->live & ~states->current) &&
	       is_subset(states->returned, all & ~states->current) &&
	       is_subset(states->untracked, failed | states->joining) &&
	       is_subset(states->offline, failed) && is_subset(states->diverged, states->offline);
}

uint64_t leg_record_off(const struct disk_geom *geom, uint32_t place)
{
	return geom->sb_off[place] + DISK_PAGE_BYTES;
}

uint64_t leg_scratch_off(const struct disk_geom *geom)
{
	return leg_record_off(geom, 0) + DISK_PAGE_BYTES;
}

static bool record_ok(const struct leg_record *record)
{
	if (record->count < 2 || record->count > LEGS_MAX)
		return false;
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++) {
		if (!record->id[nr] != (nr >= record->count))
			return false;
		for (uint32_t other = 0; other < nr && nr < record->count; other++)
			if (record->id[other] == record->id[nr])
				return false;
	}
	return leg_states_ok(&record->states, leg_bit(record->count) - 1);
}

void leg_record_encode(const struct leg_record *record, const char *uuid, uint8_t *page)
{
	struct buf_wr wr;

	CM_ASSERT(record_ok(record));
	memset(page, 0, DISK_PAGE_BYTES);
	wr_init(&wr, page, LEG_RECORD_BYTES);
	wr_u32(&wr, RECORD_MAGIC);
	wr_u32(&wr, RECORD_VERSION);
	wr_u64(&wr, disk_uuid_hash(uuid));
	wr_u32(&wr, record->count);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		wr_u32(&wr, record->id[nr]);
	leg_states_put(&record->states, &wr);
	wr_zero(&wr, CSUM_OFF - wr_len(&wr));
	wr_u32(&wr, cm_crc32c(0, page, CSUM_OFF));
	CM_ASSERT(!wr_failed(&wr));
}

static int record_decode(const uint8_t *page, uint64_t log, struct leg_record *record)
{
	struct buf_rd rd, csum;
	struct leg_record got;

	rd_init(&rd, page, CSUM_OFF);
	rd_init(&csum, page + CSUM_OFF, 4);
	if (rd_u32(&rd) != RECORD_MAGIC)
		return CM_E_DISK_MAGIC;
	if (rd_u32(&csum) != cm_crc32c(0, page, CSUM_OFF))
		return CM_E_DISK_CSUM;
	if (rd_u32(&rd) != RECORD_VERSION)
		return CM_E_DISK_VERSION;
	if (rd_u64(&rd) != log)
		return CM_E_DISK_UUID;
	got.count = rd_u32(&rd);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		got.id[nr] = rd_u32(&rd);
	leg_states_get(&rd, &got.states);
	if (!buf_is_zero(rd.at, rd_left(&rd)) || !record_ok(&got))
		return CM_E_DISK_FIELD;
	*record = got;
	return 0;
}

int leg_record_decode(const uint8_t *page, const char *uuid, struct leg_record *record)
{
	return record_decode(page, disk_uuid_hash(uuid), record);
}

int leg_record_decode_any(const uint8_t *page, uint64_t *log, struct leg_record *record)
{
	struct buf_rd rd;

	rd_init(&rd, page + LOG_OFF, sizeof(*log));
	*log = rd_u64(&rd);
	return record_decode(page, *log, record);
}

uint32_t leg_record_map(const struct leg_record *record, const struct leg_set *set,
			struct leg_states *states)
{
	const uint32_t *from[] = MASKS_OF(&record->states);
	uint32_t *to[] = MASKS_OF(states);
	uint32_t known = 0;

	*states = (struct leg_states){ .gen = record->states.gen };
	for (uint32_t nr = 0; nr < set->count; nr++) {
		uint32_t old = 0;

		while (old < record->count && record->id[old] != set->id[nr])
			old++;
		if (old == record->count)
			continue;
		known |= leg_bit(nr);
		for (size_t i = 0; i < CM_ARRAY_COUNT(to); i++)
			*to[i] |= (*from[i] >> old & 1) << nr;
		states->min_gen[nr] = record->states.min_gen[old];
		states->left_gen[nr] = record->states.left_gen[old];
		states->since_s[nr] = record->states.since_s[old];
	}
	return known;
}

void leg_witnesses_add(struct leg_witnesses *witnesses, const struct leg_set *set,
		       const struct leg_record *record)
{
	struct leg_states states;

	witnesses->is_blank &= !record->count;
	(void)leg_record_map(record, set, &states);
	for_each_leg(nr, set->logs)
		if (witnesses->min_gen[nr] < states.min_gen[nr])
			witnesses->min_gen[nr] = states.min_gen[nr];
	for_each_leg(nr, leg_set_all(set) & ~states.current)
		if (witnesses->stale_gen[nr] < states.gen)
			witnesses->stale_gen[nr] = states.gen;
}
