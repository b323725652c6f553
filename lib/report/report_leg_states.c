/* SPDX-License-Identifier: GPL-2.0-only */
/* report_leg_states.c - the states of legs and log copies in a report. Pure. */
#include <stdio.h>
#include <string.h>

#include "lib/daemon/legs_ctl.h"
#include "lib/report/report_int.h"

static bool is_consistent(const struct cml_legs_status *status)
{
	const struct leg_set *set = &status->set;
	uint32_t all = leg_bit(set->count) - 1;

	if (leg_set_all(set) != all || !legs_are_several(set->images) ||
	    set->images & (set->images + 1) || set->images >> REPORT_LEGS_MAX)
		return false;
	return !status->states.gen || leg_states_ok(&status->states, all);
}

/* The name is replaced by that of the sub-LV once the table has been read. */
static struct report_leg leg_from(const struct cml_legs_status *status, uint32_t nr,
				  const char *kind)
{
	struct report_leg leg = {
		.nr = nr,
		.has_state = true,
		.condition = leg_condition(&status->states, nr),
		.since_s = status->states.since_s[nr],
		.cause = status->cause[nr] < LEG_CAUSE_END ? status->cause[nr] : LEG_CAUSE_UNKNOWN,
		.failures = status->failures[nr],
		.awaits_comparison = status->uncompared & leg_bit(nr),
		.is_joining = status->states.joining & leg_bit(nr),
	};

	if (leg.condition == LEG_FAILED)
		leg.unreached_by = status->unreached_by[nr];
	(void)snprintf(leg.name, sizeof(leg.name), "%s_%u", kind, nr);
	return leg;
}

static void states_take(const struct cml_legs_status *status, struct report_mirror *mirror)
{
	mirror->has_leg_states = true;
	mirror->leg_set = status->set;
	mirror->is_uncommitted = !status->is_committed;
	mirror->commit_waits_for = status->is_committed ? 0 : status->waits_for;
	mirror->is_reserved_out = status->is_reserved_out;
	for_each_leg(nr, status->set.images) {
		struct report_leg *leg = &mirror->leg[mirror->leg_count++];
		uint64_t missed = status->missed[nr];

		*leg = leg_from(status, nr, "leg");
		leg->needs_full_copy = status->states.untracked & leg_bit(nr);
		if (leg->needs_full_copy || missed > mirror->region_count)
			missed = mirror->region_count;
		if (leg->condition != LEG_CURRENT)
			leg->missed_bytes = missed * mirror->region_bytes;
	}
	for_each_leg(nr, status->set.logs)
		mirror->log_copy[mirror->log_copy_count++] = leg_from(status, nr, "log");
}

bool report_leg_states_read(const struct object *object, uint32_t nodeid,
			    struct report_mirror *mirror)
{
	struct legs_report legs = { .write_errors = 0 };

	for (size_t i = 0; i < object->count; i++)
		if (legs_report_take(&legs, object->pair[i].key, object->pair[i].value) < 0)
			return false;
	mirror->log_format = mirror->is_core ? 0 : 2;
	if (!legs.status.set.count)
		return true;
	if (!is_consistent(&legs.status))
		return false;
	mirror->needs_table = legs.status.needs_table;
	mirror->is_witness_behind = legs.witness_failed;
	if (legs.status.states.gen)
		states_take(&legs.status, mirror);
	mirror->cut_off_node = legs.status.is_cut_off ? nodeid : legs.status.cut_off;
	return true;
}

void report_leg_states_conclude(struct report_mirror *mirror)
{
	for (uint32_t i = 0; mirror->has_leg_states && i < mirror->leg_count; i++) {
		struct report_leg *leg = &mirror->leg[i];

		if (mirror->size_bytes && leg->missed_bytes > mirror->size_bytes)
			leg->missed_bytes = mirror->size_bytes;
		/* dm-mirror's table omits such legs, while the module flags them all as dead. */
		if (leg->condition == LEG_OFFLINE || leg->is_joining)
			leg->health = REPORT_LEG_UNKNOWN;
		else if (report_leg_is_out(leg) && leg->health <= REPORT_LEG_OK)
			leg->health = REPORT_LEG_WRITE_FAILED;
	}
}

const struct report_leg *report_log_copy_of(const struct report_mirror *mirror, uint32_t nr)
{
	for (uint32_t i = 0; i < mirror->log_copy_count; i++)
		if (mirror->log_copy[i].nr == nr)
			return &mirror->log_copy[i];
	return NULL;
}

const struct report_leg *report_leg_by_nr(const struct report_mirror *mirror, uint32_t nr)
{
	return nr < mirror->leg_count ? &mirror->leg[nr] : report_log_copy_of(mirror, nr);
}

uint32_t report_legs_in(const struct report_mirror *mirror, enum leg_condition condition)
{
	uint32_t mask = 0;

	REPORT_EACH_LEG(leg, mirror)
		if (leg->has_state && leg->condition == condition)
			mask |= leg_bit(leg->nr);
	return mask;
}

uint32_t report_current_legs(const struct report_mirror *mirror)
{
	return (uint32_t)__builtin_popcount(report_legs_in(mirror, LEG_CURRENT) &
					    (leg_bit(mirror->leg_count) - 1));
}

bool report_leg_is_out(const struct report_leg *leg)
{
	return leg->condition == LEG_FAILED || leg->condition == LEG_OFFLINE ||
	       leg->condition == LEG_DIVERGED;
}

bool report_is_degraded(const struct report_mirror *mirror)
{
	REPORT_EACH_LEG(leg, mirror)
		if (report_leg_is_out(leg) || leg->condition == LEG_REBUILDING)
			return true;
	return false;
}

const char *report_leg_state_word(const struct report_leg *leg)
{
	return leg->has_state ? leg_condition_name(leg->condition) : "";
}

struct report_label report_leg_label(const struct report_mirror *mirror,
				     const struct report_leg *leg)
{
	const char *where = *leg->disks ? leg->disks : leg->name;
	struct report_label label;

	if (leg->nr < mirror->leg_count)
		(void)snprintf(label.text, sizeof(label.text), "leg %u %s", leg->nr, where);
	else
		(void)snprintf(label.text, sizeof(label.text), "log %s", where);
	return label;
}

struct report_label report_leg_lv(const struct report_mirror *mirror, const struct report_leg *leg)
{
	const char *slash = strchr(mirror->name, '/');
	struct report_label label;

	(void)snprintf(label.text, sizeof(label.text), "%.*s%s",
		       slash ? (int)(slash + 1 - mirror->name) : 0, mirror->name, leg->name);
	return label;
}
