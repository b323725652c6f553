/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs.h - the legs of a mirror, their states, and the record that stores them.
 * doc/internals/degraded.md explains the states; disk-format.md and wire-format.md have the bytes.
 *
 * A mask has bit i for leg i. Data legs come first, in the order of LVM's metadata.
 *
 * Pure: no I/O, no allocation. Any thread.
 */
#ifndef CM_FORMAT_LEGS_H
#define CM_FORMAT_LEGS_H

#include "base/buf.h"
#include "lib/format/disk.h"

#define LEG_IMAGES_MAX		8u
#define LEGS_MAX		9u	/* room for a log on a disk of its own */
#define LEG_ID_TEMPORARY	0xffffffffu	/* doc/internals/pvmove.md */
#define LEG_TABLE_GEN		2u	/* gen= of every table */
#define LEG_RECORD_BYTES	512u	/* one sector, so a power failure does not tear it */

#define for_each_leg(nr, mask) \
	for (uint32_t nr = leg_next(mask, 0); (nr) < LEGS_MAX; (nr) = leg_next(mask, (nr) + 1))

/* The lowest leg of @mask from @from on, or LEGS_MAX. */
static inline uint32_t leg_next(uint32_t mask, uint32_t from)
{
	return from + (uint32_t)__builtin_ctz((mask | 1u << LEGS_MAX) >> from);
}

static inline uint32_t leg_bit(uint32_t nr)
{
	return 1u << nr;
}

static inline bool legs_are_several(uint32_t mask)
{
	return mask & (mask - 1);
}

/* The same on all nodes. */
struct leg_set {
	uint32_t count;
	uint32_t images;	/* mask of the legs with data */
	uint32_t logs;		/* mask of the legs with a log copy; 0 = a core log */
	uint32_t id[LEGS_MAX];	/* not 0, no two equal */
};

static inline uint32_t leg_set_all(const struct leg_set *set)
{
	return set->images | set->logs;
}

/* The mask of the leg that a pvmove copies to. It never becomes current. */
static inline uint32_t leg_set_temporary(const struct leg_set *set)
{
	for_each_leg(nr, set->images & ~leg_bit(0))
		if (set->id[nr] == LEG_ID_TEMPORARY)
			return leg_bit(nr);
	return 0;
}

/* The data legs that can become current. */
static inline uint32_t leg_set_real(const struct leg_set *set)
{
	return set->images & ~leg_set_temporary(set);
}

/* A dm-mirror table: @source first, then the other @legs in ascending order. */
struct leg_layout {
	uint32_t legs;		/* 0 = none */
	uint32_t source;
	uint32_t write_only;	/* reads of these must go to @source */
};

struct leg_states {
	uint64_t gen;
	uint32_t live;		/* not failed */
	uint32_t current;	/* of @live */
	uint32_t joining;	/* of @live; the remaining ones are rebuilding */
	uint32_t committed;	/* @live at the last commit */
	uint32_t returned;	/* not current, and has failed since it last was */
	uint32_t untracked;	/* failed or joining, and needs a full copy */
	uint32_t offline;	/* failed, and does not return by itself */
	uint32_t diverged;	/* offline, because it ran without the current legs */
	uint64_t min_gen[LEGS_MAX];	/* that the record on its log copy must have */
	uint64_t left_gen[LEGS_MAX];	/* in which it failed; UINT64_MAX = ignore its record */
	uint64_t since_s[LEGS_MAX];	/* time(2) of its last change of state; 0 = unknown */
};

/* The legs that a write must reach. */
static inline uint32_t legs_written(const struct leg_states *states)
{
	return states->live | states->committed;
}

enum leg_condition {
	LEG_CURRENT,
	LEG_SYNCING,	/* a new leg during its first copy */
	LEG_REBUILDING,	/* a leg that has returned; joining included */
	LEG_FAILED,
	LEG_OFFLINE,
	LEG_DIVERGED,
	LEG_CONDITION_END
};

/* A leg's state as users see it, and its name in status output. */
enum leg_condition leg_condition(const struct leg_states *states, uint32_t nr);
const char *leg_condition_name(enum leg_condition condition);

/* Why I/O to a leg has failed. The numbers are part of the protocol. */
enum leg_cause {
	LEG_CAUSE_UNKNOWN,
	LEG_CAUSE_NO_PATH,
	LEG_CAUSE_RESERVATION,
	LEG_CAUSE_NO_SPACE,
	LEG_CAUSE_MEDIUM,
	LEG_CAUSE_REJECTED,	/* the device responds, and gave none of these reasons */
	LEG_CAUSE_END
};

/* @error is the block layer's negative errno, or 0 if that is not known. */
enum leg_cause leg_cause_of(int error);
const char *leg_cause_name(enum leg_cause cause);

/* Where the data legs are. A domain's number is the same for all mirrors of one VG. */
struct leg_domains {
	uint32_t of[LEGS_MAX];	/* 0 = unknown */
	uint32_t preferred;	/* the domain to keep when the storage link splits, or 0 */
	uint32_t pv[LEGS_MAX];	/* pv_number() of the PV on which it begins; 0 = unknown */
};

void leg_states_put(const struct leg_states *states, struct buf_wr *wr);
void leg_states_get(struct buf_rd *rd, struct leg_states *states);
/* Are the masks consistent, within @all, and is some leg current? */
bool leg_states_ok(const struct leg_states *states, uint32_t all);

/* On each log copy, and in each node's witness file. */
struct leg_record {
	uint32_t count;		/* 0 = no record */
	uint32_t id[LEGS_MAX];
	struct leg_states states;
};

/* Byte offsets on a log copy: the two records, and a block that anyone may overwrite to test it. */
uint64_t leg_record_off(const struct disk_geom *geom, uint32_t place);
uint64_t leg_scratch_off(const struct disk_geom *geom);

/* @page has DISK_PAGE_BYTES; every byte is written. */
void leg_record_encode(const struct leg_record *record, const char *uuid, uint8_t *page);
/* Reads LEG_RECORD_BYTES. 0, or CM_E_DISK_MAGIC, _CSUM, _VERSION, _UUID or _FIELD. */
int leg_record_decode(const uint8_t *page, const char *uuid,
		      struct leg_record *record) CM_MUST_CHECK;
/* The same for a record of any log; @log gets its disk_uuid_hash(). */
int leg_record_decode_any(const uint8_t *page, uint64_t *log,
			  struct leg_record *record) CM_MUST_CHECK;
/* The states, renumbered for @set. Returns the legs of @set that the record knows. */
uint32_t leg_record_map(const struct leg_record *record, const struct leg_set *set,
			struct leg_states *states);

/* What the nodes' witness files say. */
struct leg_witnesses {
	bool is_complete;		/* every configured node has answered */
	bool is_blank;			/* no answer has a record */
	uint64_t min_gen[LEGS_MAX];	/* the highest that was committed on the leg's log copy */
	uint64_t stale_gen[LEGS_MAX];	/* the highest in which the leg was not current */
};

void leg_witnesses_add(struct leg_witnesses *witnesses, const struct leg_set *set,
		       const struct leg_record *record);

/* Why a mirror cannot start. */
enum leg_refusal {
	LEG_REFUSAL_NONE,
	LEG_REFUSAL_STALE,	/* none of the visible legs is current */
	LEG_REFUSAL_NO_WITNESS,	/* the mirror may have continued on a missing leg */
	LEG_REFUSAL_DIVERGED,	/* legs have run without each other, or all records are lost */
	LEG_REFUSAL_NO_LOG,	/* no current log copy is usable */
	LEG_REFUSAL_OTHER,
};

#endif
