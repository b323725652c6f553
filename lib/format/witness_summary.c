/* SPDX-License-Identifier: GPL-2.0-only */
/* witness_summary.c - see witness_summary.h. */
#include "lib/format/witness_summary.h"

#include <string.h>
#include <sys/param.h>

static uint64_t stale_gen_of(const struct witness_summary *summary, uint32_t id)
{
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		if (summary->id[nr] == id)
			return summary->stale_gen[nr];
	return summary->gen;
}

struct witness_summary witness_summary_of(uint64_t log, const struct leg_record *record)
{
	struct witness_summary summary = { .log = log, .gen = record->states.gen };

	for_each_leg(nr, record->states.current)
		summary.id[nr] = record->id[nr];
	return summary;
}

bool witness_summary_equal(const struct witness_summary *a, const struct witness_summary *b)
{
	return a->log == b->log && a->gen == b->gen && !memcmp(a->id, b->id, sizeof(a->id)) &&
	       !memcmp(a->stale_gen, b->stale_gen, sizeof(a->stale_gen));
}

void witness_summary_merge(struct witness_summary *into, const struct witness_summary *other)
{
	struct witness_summary older = *other;

	if (other->gen > into->gen) {
		older = *into;
		*into = *other;
	}
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++) {
		uint64_t gen = into->id[nr] ? stale_gen_of(&older, into->id[nr]) : 0;

		into->stale_gen[nr] = MAX(into->stale_gen[nr], gen);
	}
}

void witness_summary_testify(const struct witness_summary *summary, const struct leg_set *set,
			     struct leg_witnesses *witnesses)
{
	witnesses->is_blank &= !summary->gen;
	for_each_leg(nr, leg_set_all(set)) {
		uint64_t gen = stale_gen_of(summary, set->id[nr]);

		witnesses->stale_gen[nr] = MAX(witnesses->stale_gen[nr], gen);
	}
}

bool witness_summary_ok(const struct witness_summary *summary)
{
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		if (summary->stale_gen[nr] > summary->gen)
			return false;
	return summary->gen && summary->gen <= INT64_MAX;
}

void witness_summary_put(const struct witness_summary *summary, struct buf_wr *wr)
{
	wr_u64(wr, summary->log);
	wr_u64(wr, summary->gen);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++) {
		wr_u32(wr, summary->id[nr]);
		wr_u64(wr, summary->stale_gen[nr]);
	}
}

bool witness_summary_get(struct buf_rd *rd, struct witness_summary *summary)
{
	bool is_valid = rd_left(rd) >= WITNESS_SUMMARY_BYTES;

	summary->log = rd_u64(rd);
	summary->gen = rd_u64(rd);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++) {
		summary->id[nr] = rd_u32(rd);
		summary->stale_gen[nr] = rd_u64(rd);
	}
	return is_valid && witness_summary_ok(summary);
}
