/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/core/cml_pace.h"

#include "lib/format/wire.h"

#define DOUBLINGS_MAX  5u
#define COPY_MS        60u
#define BUSY_MS        WRITER_LOAD_REST_MS /* so long after it was said nobody asks again */
#define REST_MAX_MS    10000u
#define SOFT_CLAIMS    3u /* that come to nothing, then writes have to wait (hazard D2) */
#define PATIENCE_MS    1000u

static uint64_t later(uint64_t a_ms, uint64_t b_ms)
{
	return a_ms > b_ms ? a_ms : b_ms;
}

bool cml_pace_is_busy(const struct cml_pace *pace, uint64_t now_ms)
{
	return now_ms < pace->busy_until_ms;
}

static uint64_t nameable(uint64_t regions)
{
	return regions < WIRE_CLAIM_REGIONS_MAX ? regions : WIRE_CLAIM_REGIONS_MAX;
}

uint64_t cml_pace_short_max(uint32_t claim_sect, uint32_t region_size_sect)
{
	return claim_sect > region_size_sect ? nameable(claim_sect / region_size_sect) : 1;
}

uint64_t cml_pace_regions(const struct cml_pace *pace, uint64_t short_max)
{
	return pace->regions && pace->regions < short_max ? pace->regions : short_max;
}

/* A claim that asks for patience is not to be given up. */
uint64_t cml_pace_long_regions(const struct cml_pace *pace, uint64_t now_ms, uint64_t short_max)
{
	if (!pace->doublings || cml_pace_patience_ms(pace, now_ms))
		return 0;
	return nameable(short_max << pace->doublings);
}

void cml_pace_granted(struct cml_pace *pace)
{
	pace->doublings += pace->doublings < DOUBLINGS_MAX;
}

void cml_pace_disturbed(struct cml_pace *pace)
{
	pace->doublings = 0;
}

/* Fourfold with each claim more that came to nothing. */
uint32_t cml_pace_patience_ms(const struct cml_pace *pace, uint64_t now_ms)
{
	uint32_t ms = PATIENCE_MS, more = pace->fails;

	if (!cml_pace_is_busy(pace, now_ms) && more < SOFT_CLAIMS)
		return 0;
	if (!cml_pace_is_busy(pace, now_ms))
		more -= SOFT_CLAIMS;
	for (; more && ms < WIRE_PATIENCE_MAX_MS; more--)
		ms *= 4;
	return ms < WIRE_PATIENCE_MAX_MS ? ms : WIRE_PATIENCE_MAX_MS;
}

bool cml_pace_allows(const struct cml_pace *pace, uint64_t now_ms, bool has_work)
{
	return !cml_pace_is_busy(pace, now_ms) || (now_ms >= pace->rest_until_ms && !has_work);
}

uint64_t cml_pace_deadline_ms(const struct cml_pace *pace, uint64_t now_ms)
{
	return pace->rest_until_ms > now_ms ? pace->rest_until_ms : UINT64_MAX;
}

void cml_pace_busy(struct cml_pace *pace, uint64_t now_ms)
{
	if (!pace->busy_until_ms)
		pace->busy_since_ms = now_ms;
	pace->is_said = true;
	pace->busy_until_ms = later(pace->busy_until_ms, now_ms + BUSY_MS);
}

void cml_pace_look(struct cml_pace *pace, struct write_counts counts)
{
	if (writer_load_look(&pace->load, counts))
		cml_pace_busy(pace, counts.at_ms);
}

bool cml_pace_is_written(const struct cml_pace *pace, uint64_t now_ms)
{
	return now_ms < pace->load.rested_until_ms;
}

void cml_pace_copied(struct cml_pace *pace, uint64_t now_ms, uint64_t regions,
		     uint64_t proposed_ms, uint64_t granted_ms)
{
	uint64_t aim_ms = later(COPY_MS, granted_ms - proposed_ms), copy_ms = now_ms - granted_ms;

	if (copy_ms > aim_ms)
		pace->regions = regions > 1 ? regions / 2 : 1;
	else if (copy_ms < aim_ms / 2 && pace->regions)
		pace->regions += 1 + pace->regions / 8;
}

void cml_pace_released(struct cml_pace *pace, uint64_t now_ms, uint64_t proposed_ms,
		       uint64_t members, bool is_vain)
{
	uint64_t rest_ms = (now_ms - proposed_ms) * (6 * members - 1);

	pace->fails = is_vain ? pace->fails + 1 : 0;
	if (!cml_pace_is_busy(pace, now_ms) ||
	    (!pace->is_said && !cml_pace_is_written(pace, now_ms))) {
		pace->busy_until_ms = 0;
		pace->regions = 0;
		return;
	}
	if (proposed_ms < pace->busy_since_ms)
		return;
	pace->rest_until_ms = now_ms + (rest_ms < REST_MAX_MS ? rest_ms : REST_MAX_MS);
	/* What was said during this claim holds until somebody is asked again. */
	if (pace->is_said)
		pace->busy_until_ms = later(pace->busy_until_ms, pace->rest_until_ms + BUSY_MS);
	pace->is_said = false;
}

void cml_pace_limit_rest(struct cml_pace *pace, uint64_t until_ms)
{
	if (pace->rest_until_ms > until_ms)
		pace->rest_until_ms = until_ms;
}
