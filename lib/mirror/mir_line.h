/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * mir_line.h - table lines of a clustered mirror and its parts. The mirror's line has this one
 * builder: another target or log type is another function here.
 *
 * Source of the syntax: drivers/md/dm-raid1.c, dm-log-userspace-base.c, dm-linear.c, dm-stripe.c of
 * kernel 6.1. Pure. Any thread.
 */
#ifndef CM_MIRROR_MIR_LINE_H
#define CM_MIRROR_MIR_LINE_H

#include "lib/format/kabi.h"
#include "lib/metadata/mir.h"

#define MIR_LINE_BYTES                                                                             \
	1024u /* of a mirror's line with its NUL: uuid 128, 8 legs, hash, numbers: below 750 */

enum mir_client { MIR_CLIENT_STOCK, MIR_CLIENT_MODULE };	/* in the kernel, of the log */

struct mir_devs {		/* where the parts of a mirror are on this node */
	struct mir_dev leg[MIR_LEGS_MAX];
	union {
		struct mir_dev log;	/* unused with a core log */
		struct mir_dev log_copy[MIR_LOGS_MAX];
	};
};

/* Parameters of one segment of a leg or log, linear or striped, for the target named by
 * mir_seg_target().
 * @dev: one per area. Returns 0 or -ENOSPC. */
int mir_seg_line_build(const struct mir_seg *seg, const struct mir_dev *dev, char *out,
		       size_t size) CM_MUST_CHECK;
const char *mir_seg_target(const struct mir_seg *seg);

/*
 * What the table of a running mirror says. Legs have the numbers of the metadata. Those that a
 * layout omits or maps write-only are 0:0 until leg_devices_find().
 */
struct mir_live {
	bool is_ours;			/* a clustered log, of either client */
	enum mir_client client;		/* when is_ours */
	char log_uuid[129];
	bool has_log;
	uint32_t log_count;
	union {
		struct mir_dev log;
		struct mir_dev log_copy[LEGS_MAX];	/* in the order of their legs */
	};
	uint32_t leg_count;
	struct mir_dev leg[MIR_LEGS_MAX];
	bool has_offsets;		/* a leg does not begin where its device does */
	/* The leg at each position of the table and status lines. */
	uint32_t entry_count, entry_leg[MIR_LEGS_MAX];
	struct mir_dev write_only[MIR_LEGS_MAX];	/* the device that stands in for the leg */
	/* The remaining arguments of a clustered log. */
	uint32_t region_size_sect, gen;
	bool is_nosync;
	uint64_t legs_hash;
	struct kabi_legs legs;		/* set.count is 0 in some tables of 0.4.0 */
};

/* The legs, then the log copies. */
static inline uint32_t mir_live_sub_count(const struct mir_live *live)
{
	return live->leg_count + live->log_count;
}

static inline struct mir_dev mir_live_sub_at(const struct mir_live *live, uint32_t index)
{
	return index < live->leg_count ? live->leg[index] : live->log_copy[index - live->leg_count];
}

/* The log copy of leg @nr. */
static inline struct mir_dev mir_live_log_of(const struct mir_live *live, uint32_t nr)
{
	return (struct mir_dev){ live->legs.log[nr].major, live->legs.log[nr].minor };
}

/* Describes the table that runs @mir on @devs. */
void mir_live_describe(const struct mir *mir, const struct mir_devs *devs, enum mir_client client,
		       struct mir_live *live);

/*
 * Parameters of the mirror's line (what follows "0 LENGTH mirror "):
 *
 *	userspace N UUID integrated_flush clustered-disk MAJ:MIN REGION gen=G legs=HASH
 *		NLEGS MAJ:MIN 0 ... 1 handle_errors
 *
 * or, with MIR_CLIENT_MODULE (kmod/mirror/target_table.c):
 *
 *	cmirror-disk N UUID MAJ:MIN REGION gen=G legs=HASH NLEGS MAJ:MIN 0 ... 1 handle_errors
 *
 * N counts the words from UUID to legs=. With a core log: clustered-core (cmirror-core) REGION, no
 * device, and nosync if it is in sync. Never with a disk log: there that is said once, in the log
 * (hazard L14). G is 2, and the arguments for the leg states follow legs=
 * (doc/internals/degraded.md).
 */
void mir_line_print(const struct mir_live *live, char out[MIR_LINE_BYTES]);
/* Sets the layout and the entries. All legs in order are stored as no layout. */
void mir_live_set_layout(struct mir_live *live, struct leg_layout layout);

/*
 * Read the parameters of a `mirror` line as the kernel prints them, with any log.
 * Returns 0, or -EBADMSG when they are not of that form.
 */
int mir_line_parse(const char *params, struct mir_live *live) CM_MUST_CHECK;

#endif
