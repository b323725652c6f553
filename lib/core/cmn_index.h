/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmn_index.h - where in a table of CML_LOGS_MAX places a uuid may be. Each message is looked up in
 * two such tables, and a new view brings one message for each log of each node.
 *
 * A hash table with chains that keeps no keys: the caller compares the uuid at each place that he
 * is given. All zero is empty; nothing is allocated.
 */
#ifndef CM_CORE_CMN_INDEX_H
#define CM_CORE_CMN_INDEX_H

#include "lib/core/cmn.h"

#define CMN_INDEX_END UINT32_MAX

/* Places + 1; 0 = none. */
struct cmn_index {
	uint16_t first[CML_LOGS_MAX]; /* by hash */
	uint16_t next[CML_LOGS_MAX];  /* by place */
};

/* @place is below CML_LOGS_MAX, and not in it. */
void cmn_index_add(struct cmn_index *index, const char *uuid, uint32_t place);
/* It was added so (asserted). */
void cmn_index_del(struct cmn_index *index, const char *uuid, uint32_t place);

/* The places where @uuid may be, one after the other; then CMN_INDEX_END. */
uint32_t cmn_index_first(const struct cmn_index *index, const char *uuid);
uint32_t cmn_index_next(const struct cmn_index *index, uint32_t place);

#endif
