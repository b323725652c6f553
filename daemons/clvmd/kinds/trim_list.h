/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * trim_list.h - the discards that this node's origin target has held back for one snapshot.
 *
 * A range may be discarded only if no node has written to it since. Every write since the snapshot
 * was taken has left an exception, so it is enough to subtract those, as long as the snapshot is
 * valid. The list is read first and the exceptions afterwards. All of it blocks.
 */
#ifndef CM_CLVMD_TRIM_LIST_H
#define CM_CLVMD_TRIM_LIST_H

#include "lib/metadata/mir.h"

struct trim_list {
	/* The caller's; the rest is zero at first. */
	const char *origin;			/* its dm UUID */
	const struct mir_snapshot *snapshot;

	struct trim {
		uint64_t start_sect, end_sect;
	} *range;				/* ascending */
	size_t count;
	uint64_t exceptions;			/* that are subtracted */
};

/* Has the origin target held back any for the snapshot with this dm UUID? */
bool trims_are_held(const char *origin, const char *snapshot);
/* Drops those below @end_sect from the target, which then records none there again. */
int trims_forget(const struct trim_list *list, uint64_t end_sect,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* Is a snapshot known to be invalid on all nodes, so that nothing needs the origin's old data? */
bool trims_snapshot_is_invalid(const struct mir_snapshot *snapshot);

/* Fills the list from the target, and subtracts the exceptions. */
int trim_list_read(struct trim_list *list, struct cm_errmsg *err) CM_MUST_CHECK;
/* Subtracts the exceptions that are new since the last call. -ESTALE: some may be missing. */
int trim_list_update(struct trim_list *list, struct cm_errmsg *err) CM_MUST_CHECK;
/* Has the target hold back the same ranges for @heir, a snapshot that is older than the list. */
int trim_list_pass(const struct trim_list *list, const struct mir_snapshot *heir,
		   struct cm_errmsg *err) CM_MUST_CHECK;
void trim_list_free(struct trim_list *list);

#endif
