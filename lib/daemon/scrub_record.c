/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/scrub_record.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/hash.h"

#define VERSION		'1'
#define FIELDS		(sizeof(struct scrub_record) / sizeof(uint64_t))
#define DIGITS_MAX	13U	/* so that sums and sizes in bytes cannot overflow */
#define SILENT_S	300U	/* then the node that scrubbed has probably failed */
#define PARTIAL_DAYS	7U	/* until a scrub that has skipped regions is repeated */
#define ZONE_MIN_SECT	8192U

int scrub_record_encode(const struct scrub_record *record, char text[SCRUB_TEXT_BYTES])
{
	uint64_t field[FIELDS];
	size_t len = 1;

	memcpy(field, record, sizeof(field));
	*text = VERSION;
	for (size_t i = 0; i < FIELDS && len < SCRUB_TEXT_BYTES; i++)
		len += (size_t)snprintf(text + len, SCRUB_TEXT_BYTES - len, ",%.0" PRIx64,
					field[i]);
	return len < SCRUB_TEXT_BYTES ? 0 : -E2BIG;
}

int scrub_record_decode(const char *text, struct scrub_record *record)
{
	uint64_t field[FIELDS];

	if (*text++ != VERSION)
		return -EBADMSG;
	for (size_t i = 0; i < FIELDS; i++) {
		size_t digits;

		if (*text++ != ',')
			return -EBADMSG;
		digits = strspn(text, "0123456789abcdef");
		if (digits > DIGITS_MAX)
			return -EBADMSG;
		field[i] = digits ? strtoull(text, NULL, 16) : 0;
		text += digits;
	}
	if (*text)
		return -EBADMSG;
	memcpy(record, field, sizeof(field));
	return 0;
}

/* The first field that differs decides, so all nodes break a tie in the same way. */
static bool keep_greater(void *own, const void *other, size_t size)
{
	uint64_t a[FIELDS], b[FIELDS];

	memcpy(a, own, size);
	memcpy(b, other, size);
	for (size_t i = 0; i < size / sizeof(*a) && a[i] <= b[i]; i++) {
		if (a[i] < b[i]) {
			memcpy(own, other, size);
			return true;
		}
	}
	return false;
}

bool scrub_record_merge(struct scrub_record *record, const struct scrub_record *other)
{
	bool is_changed = keep_greater(&record->request, &other->request, sizeof(other->request));

	is_changed |= keep_greater(&record->state, &other->state, sizeof(other->state));
	is_changed |= keep_greater(&record->discard_stamp, &other->discard_stamp, sizeof(uint64_t));
	return is_changed;
}

/* ---- requests ---- */

enum scrub_action scrub_pending(const struct scrub_record *record)
{
	enum scrub_action action = record->request.id % SCRUB_ACTION_COUNT;

	if (action == SCRUB_CANCEL || record->request.id == record->state.finished_id)
		return SCRUB_NONE;
	return action;
}

bool scrub_is_running(const struct scrub_record *record, uint64_t now_s)
{
	return scrub_pending(record) && record->state.started_id == record->request.id &&
	       record->state.nodeid && now_s < record->state.updated_s + SILENT_S;
}

/* Half a day early, or a daily timer would slip by a day each time. */
bool scrub_is_due(const struct scrub_record *record, uint32_t days, uint64_t now_s)
{
	uint64_t last_s = record->state.finished_s;

	if (scrub_pending(record))
		return false;
	if (record->state.last.skipped_sect)
		days = MIN(days, PARTIAL_DAYS);
	return !last_s || last_s > now_s + SCRUB_DAY_S ||
	       last_s + (uint64_t)days * SCRUB_DAY_S <= now_s + SCRUB_DAY_S / 2;
}

bool scrub_may_have_missed_discards(const struct scrub_record *record)
{
	return record->discard_stamp > record->state.equal_stamp;
}

/* The time serves a node whose replica is old. */
void scrub_discards_note(struct scrub_record *record, uint64_t now_s)
{
	record->discard_stamp = MAX(record->discard_stamp + 1, now_s);
}

uint32_t scrub_source_id(const char *leg_uuid)
{
	return (uint32_t)cm_hash64(0, leg_uuid, strlen(leg_uuid));
}

void scrub_request_set(struct scrub_record *record, enum scrub_action action, bool is_manual,
		       uint64_t source_id, uint64_t now_s)
{
	uint64_t serial = record->request.id / SCRUB_ACTION_COUNT + 1;

	if (scrub_pending(record) == action && record->request.source_id == source_id)
		record->request.is_manual |= is_manual;
	else
		record->request = (struct scrub_request){ serial * SCRUB_ACTION_COUNT + action,
							  is_manual, now_s, source_id };
}

void scrub_unreadable_note(struct scrub_record *record, uint64_t first_sect, uint64_t now_s)
{
	struct scrub_state *state = &record->state;
	bool has_begun = scrub_pending(record) && state->started_id == record->request.id;

	if (state->found.unreadable_sect)
		return;
	if (state->last.unreadable_sect && !(has_begun && first_sect < state->done_sect)) {
		/* The running window may have read the sector. It loses, and is repeated. */
		if (has_begun && state->nodeid)
			state->serial += 2;
		return;
	}
	state->last.unreadable_sect = MAX(state->last.unreadable_sect, 1);
	state->started_id = state->nodeid = 0;	/* a running scrub starts again */
	if (state->serial)	/* 0 says that no scrub has begun */
		state->serial += 2;
	if (!scrub_pending(record))
		scrub_request_set(record, SCRUB_CHECK, true, 0, now_s);
}

/* ---- progress ---- */

void scrub_unwritten_init(struct scrub_state *state, uint64_t size_sect, uint64_t region_sect)
{
	uint64_t unit_sect = MAX(region_sect, ZONE_MIN_SECT);

	state->zone_sect = howmany(size_sect, SCRUB_ZONES * unit_sect) * unit_sect;
	for (uint32_t i = 0; i < SCRUB_ZONES; i++) {
		state->unwritten_sect[i] = MIN(state->zone_sect, size_sect);
		size_sect -= state->unwritten_sect[i];
	}
}

void scrub_unwritten_clear(struct scrub_state *state)
{
	state->zone_sect = 0;
	memset(state->unwritten_sect, 0, sizeof(state->unwritten_sect));
}

/* SCRUB_ZONES if nothing may differ at done_sect. */
static uint64_t zone_of(const struct scrub_state *state)
{
	return state->zone_sect ? MIN(state->done_sect / state->zone_sect, SCRUB_ZONES) :
				  SCRUB_ZONES;
}

uint64_t scrub_zone_end_sect(const struct scrub_state *state)
{
	uint64_t zone = zone_of(state);

	return zone < SCRUB_ZONES ? MIN((zone + 1) * state->zone_sect, state->size_sect) :
				    state->size_sect;
}

uint64_t scrub_unwritten_left(const struct scrub_state *state)
{
	uint64_t zone = zone_of(state);
	uint64_t allowed = zone < SCRUB_ZONES ? state->unwritten_sect[zone] : 0;

	return allowed - MIN(allowed, state->zone_found_sect);
}

/* Only a scrub that has compared everything may end the alarm. */
static void damage_keep(struct scrub_counts *to, const struct scrub_counts *from)
{
	to->differing_sect = MAX(to->differing_sect, from->differing_sect);
	to->unreadable_sect = MAX(to->unreadable_sect, from->unreadable_sect);
}

void scrub_legs_set(struct scrub_state *state, uint32_t leg_count, uint32_t legs_hash)
{
	uint64_t id = (uint64_t)leg_count << 32 | legs_hash;

	if (id == state->legs_id)
		return;
	/* A leg is new, and adding it has synchronized all legs. */
	if (state->legs_id && leg_count >= state->legs_id >> 32)
		scrub_unwritten_clear(state);
	state->legs_id = id;
	state->started_id = 0;
}

void scrub_begin(struct scrub_record *record, uint64_t size_sect)
{
	struct scrub_state *state = &record->state;

	if (state->started_id != record->request.id) {
		state->started_id = record->request.id;
		state->begun_stamp = record->discard_stamp;
		state->done_sect = state->zone_found_sect = 0;
		damage_keep(&state->last, &state->found);
		state->found = (struct scrub_counts){ 0 };
	}
	state->size_sect = size_sect;
	state->done_sect = MIN(state->done_sect, size_sect);
}

void scrub_advance(struct scrub_record *record, uint64_t to_sect, uint64_t unwritten_sect,
		   uint64_t now_s)
{
	struct scrub_state *state = &record->state;
	uint64_t zone = zone_of(state), unwritten = 0;

	/* A write can only make legs equal, so the allowance never grows. */
	state->zone_found_sect += MIN(unwritten_sect, scrub_unwritten_left(state));
	if (zone < SCRUB_ZONES && to_sect >= scrub_zone_end_sect(state)) {
		state->unwritten_sect[zone] = state->zone_found_sect;
		state->zone_found_sect = 0;
	}
	state->done_sect = to_sect;
	if (to_sect < state->size_sect)
		return;
	for (uint32_t i = 0; i < SCRUB_ZONES; i++)
		unwritten += state->unwritten_sect[i];
	if (!unwritten)
		state->zone_sect = 0;
	state->finished_id = state->started_id;
	state->finished_s = now_s;
	if (state->found.skipped_sect)
		damage_keep(&state->found, &state->last);
	else if (!state->found.unused_sect && !state->found.differing_sect &&
		 !state->found.unreadable_sect)
		state->equal_stamp = state->begun_stamp;
	state->last = state->found;
	state->found = (struct scrub_counts){ 0 };
}
