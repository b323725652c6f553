/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_status.h - pins and leg status, which the core shares with cmirrord's clients. */
#ifndef CM_FORMAT_LEGS_STATUS_H
#define CM_FORMAT_LEGS_STATUS_H

#include "lib/format/legs.h"
#include "lib/format/wire.h"

/*
 * A pin makes this node a member of a log while no table runs; a table must be loaded.
 * It ends with CMN_EV_UNPIN, a refusal, the start of a table, or the removal of the last one.
 * Pinning again replaces the request and withdraws the layout that was given.
 */
struct cml_pin {
	uint8_t client;		/* enum wire_client: of the table that will run */
	bool wants_layout;	/* for a dm-log-userspace table to be resumed; none runs any more */
	uint32_t missing;	/* legs whose PV is not visible */
	/* These count only if this node becomes the first member. */
	uint32_t force;		/* one leg that the administrator declares current, or 0 */
	uint32_t marked;	/* legs that LVM's metadata marks as stale; not for a core log */
	uint32_t unvouched;	/* legs with data on a PV without their record */
	struct leg_witnesses witnesses;
	uint32_t absent[WIRE_NODES_MAX];	/* if @witnesses lacks only these nodes; then 0 */
	bool waives_witnesses;	/* the administrator accepts that some are missing */
};

/* Domains by leg id, because a change of the mirror may renumber its legs. */
struct legs_placement {
	uint32_t id[LEGS_MAX];
	struct leg_domains domains;
};

/* The regions @from <= r < @to of the failed leg @nr were compared. @to 0 = begin again. */
struct legs_comparison {
	uint32_t nr;
	uint64_t from, to;
};

enum cml_pin_state { CML_PIN_NONE, CML_PIN_WAITING, CML_PIN_READY, CML_PIN_REFUSED };

struct cml_legs_status {
	struct leg_set set;
	struct leg_states states;	/* gen 0 = this node has not joined */
	bool is_committed;
	uint32_t waits_for;		/* a node that the commit waits for, or 0 */
	uint32_t cut_off;		/* a node that reaches no current leg, or 0 */
	bool is_cut_off;		/* this node is one */
	bool is_reserved_out;		/* by SCSI; this node if it is one, else @cut_off */
	struct leg_domains domains;
	/* Of a leg that is not current, as far as this cmirrord has seen it fail: */
	uint32_t cause[LEGS_MAX];	/* enum leg_cause */
	uint32_t failures[LEGS_MAX];	/* since it was last current */
	uint64_t missed[LEGS_MAX];	/* regions still to be copied to the leg */
	uint32_t unreached_by[LEGS_MAX];	/* of a failed leg: a member that lacks it, or 0 */
	uint64_t drain_epoch;		/* to be read before a check of the holds */
	uint32_t uncompared;		/* failed legs that work here, and await a comparison */
	uint32_t to_compare;		/* of these, by this node's clvmd, now */
	uint64_t compared[LEGS_MAX];	/* of those: the next region */
	/* Not 0: a core log awaits CMN_EV_LEGS_MARKED with this number, to start or to commit. */
	uint64_t marks_ask;
	/* The running dm-log-userspace table is outdated; other nodes' writes may wait for it. */
	bool needs_table;
	enum cml_pin_state pin;
	struct leg_layout layout;	/* READY, if it was wanted: resume exactly this table */
	enum leg_refusal refusal;	/* REFUSED */
	const char *refusal_text;	/* one phrase; static */
};

/* The legs that have missed writes. */
static inline uint32_t legs_behind(const struct cml_legs_status *status)
{
	uint32_t stale = 0;

	if (!status->states.gen)
		return 0;
	for_each_leg(nr, leg_set_all(&status->set)) {
		enum leg_condition condition = leg_condition(&status->states, nr);

		if (condition != LEG_CURRENT && condition != LEG_SYNCING)
			stale |= leg_bit(nr);
	}
	return stale & ~leg_set_temporary(&status->set);	/* plain LVM does not see it */
}

#endif
