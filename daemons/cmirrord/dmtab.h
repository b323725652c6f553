/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dmtab.h - mirror tables in the kernel, found by the uuid of their log.
 *
 * libdevmapper has global state and is not safe in two threads: dmtabs_read() is called in one
 * thread at a time (at start the main one, then one helper). The others may be called in any.
 */
#ifndef CM_CMIRRORD_DMTAB_H
#define CM_CMIRRORD_DMTAB_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/format/kabi.h"

#define DMTAB_LEGS_MAX	16u
#define DMTAB_NAME_MAX	128u

struct dmtab {
	char name[DMTAB_NAME_MAX];		/* of the mirror's device, e.g. "vg-data" */
	char dev[24];				/* "major:minor" of it */
	char uuid[KABI_UUID_BYTES];		/* of the log */
	bool is_stock;				/* its client is not the module */
	bool is_suspended;			/* all its I/O has ended, too */
	uint32_t leg_count;
	char leg[DMTAB_LEGS_MAX][24];		/* "major:minor" */
	struct leg_layout layout;
	uint32_t device_count; /* devices with such a live table; the rest is of the first */
};

/*
 * Take apart the arguments of a `mirror` target: "userspace|cmirror-disk|cmirror-core <n> <uuid>
 * ... <legs> <dev> <offset> ...". Sets uuid, is_stock, and the legs. Returns 0, -EINVAL (not
 * of this form), or -E2BIG (more than DMTAB_LEGS_MAX legs).
 */
int dmtab_parse(const char *params, struct dmtab *tab) CM_MUST_CHECK;

/* Indexes the legs of a parsed table by leg number; those that its layout omits become "". */
void dmtab_legs_renumber(struct dmtab *tab);

/* The live tables of all clustered mirrors, at one time. */
struct dmtabs {
	struct dmtab *tab;	/* one for each log */
	uint32_t count;
	bool skips_sub_lvs;
	bool is_whole;		/* else the kernel's list, a table, or memory was not to be had */
};

/* Fills @tabs, for dmtabs_free() in any case. Blocks for as many ioctls as there are devices: who
 * looks for many logs reads once. @skips_sub_lvs: devices named like legs or logs are not read. */
void dmtabs_read(struct dmtabs *tabs, bool skips_sub_lvs);
void dmtabs_free(struct dmtabs *tabs);

struct dmtab_hint {
	char uuid[KABI_UUID_BYTES];
	dev_t log_dev;		/* 0: a core log, which has the uuid of its LV */
};

/*
 * Reads only the tables of the LVs after which these logs are named, with three ioctls for each.
 * Returns false, and nothing to free, unless that finds them all.
 */
bool dmtabs_read_near(struct dmtabs *tabs, const struct dmtab_hint *hint, uint32_t count);

/*
 * The table whose log is @uuid; one device should have one. Returns 0, or, and @tab is untouched,
 * -ENOENT (no such table, for sure) or -EIO (nobody knows: @tabs is not whole).
 */
int dmtabs_find(const struct dmtabs *tabs, const char *uuid, struct dmtab *tab) CM_MUST_CHECK;

/*
 * For tests: tables are not the kernel's, but the lines "NAME DEVICE ARGUMENTS" of @file (static
 * text), where devices may be files. Once, at start.
 */
void dmtab_from(const char *file);

/* libdevmapper's own messages go to the journal. Once, at start. */
void dmtab_init(void);

#endif
