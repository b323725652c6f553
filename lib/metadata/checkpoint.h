/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * checkpoint.h - a version of a VG's metadata that all PVs are known to have stored. A PV with an
 * older one was restored (doc/internals/admission.md). No I/O.
 */
#ifndef CM_METADATA_CHECKPOINT_H
#define CM_METADATA_CHECKPOINT_H

#include "lib/metadata/metadata_copies.h"

struct checkpoint {
	uint64_t seqno;		/* 0 = none */
	uint64_t time_s;	/* the creation_time of that text; it stays when that is undone */
};

/*
 * The same metadata with the next sequence number, to free(); or NULL. With @confirms, it states
 * that all PVs have stored @copy.
 */
char *checkpoint_next_text(const struct metadata_copy *copy, bool confirms);
/* The same, unconfirmed, with the number and creation time of @to. */
char *checkpoint_skip_text(const struct metadata_copy *copy, struct checkpoint to);
/* What to remember in place of @known after a read. @is_uniform: all PVs hold @newest. */
struct checkpoint checkpoint_learn(struct checkpoint known, const struct metadata_copy *newest,
				   bool is_uniform);
/* The same after hearing of another node's checkpoint, which may be of an undone history. */
struct checkpoint checkpoint_adopt(struct checkpoint known, struct checkpoint other,
				   const struct metadata_copy *newest);
bool checkpoint_shows_rollback(struct checkpoint known, const struct metadata_copy *newest,
			       const struct metadata_copy *copy);

#endif
