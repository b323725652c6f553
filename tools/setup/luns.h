/* SPDX-License-Identifier: GPL-2.0-only */
/* luns.h - finds the same LUN on all surveyed nodes, and lists the blank ones. Pure. */
#ifndef CM_SETUP_LUNS_H
#define CM_SETUP_LUNS_H

#include "tools/setup/survey.h"

/* These return NULL if the node has none. */
const struct surveyed_lun *lun_named(const struct surveyed_node *facts, const char *path);
/*
 * The device of @facts for another node's @lun: by its WWID, or else by @path and its size.
 * *@count is above 1 if the node has several paths to it, but no multipath map.
 */
const struct surveyed_lun *lun_twin(const struct surveyed_node *facts,
				    const struct surveyed_lun *lun, const char *path,
				    unsigned int *count);
/* A name that means @lun on all nodes, or NULL. */
const char *lun_common_name(const struct survey *survey, size_t node_count,
			    const struct surveyed_lun *lun);

/* The command that makes @lun blank. It writes only both ends, so a thin array allocates little. */
const char *lun_erase_command(const struct surveyed_lun *lun);

struct blank_lun {
	const char *path, *array;	/* the latter is "" if the LUN names none */
	uint64_t size_mib;
	bool has_wwid;
};

/* Those that all nodes see, with the LUNs of an array together. Returns their number. */
size_t luns_blank(const struct survey *survey, size_t node_count, struct blank_lun **found);
/* A table with numbers from 1. */
const char *luns_table(const struct blank_lun *lun, size_t count);

#endif
