/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_witness.h - this node's record of the newest metadata of a VG, which matters when the
 * PVs that hold it are missing. It is kept in the run directory, and copied to the state directory.
 */
#ifndef CM_CLVMD_METADATA_WITNESS_H
#define CM_CLVMD_METADATA_WITNESS_H

#include <inttypes.h>

/* Zero until the PVs have differed once. */
struct metadata_witness {
	uint64_t seqno, content;
	uint64_t base;	/* the content of an older copy that was raised above a missing one */
};

/* In files and messages. Parsing returns what follows, or NULL. */
#define METADATA_WITNESS_FORMAT		"%" PRIx64 ",%" PRIx64 ",%" PRIx64 ","
#define METADATA_WITNESS_VALUES(w)	(w).seqno, (w).content, (w).base
const char *metadata_witness_parse(const char *text, struct metadata_witness *witness);

struct metadata_witness metadata_witness_read(const char *vg_uuid);
/* Also sets *@text, which must be NULL, if this node has read that version. free() it. */
struct metadata_witness metadata_witness_read_text(const char *vg_uuid, char **text);
/*
 * Records @seen if it is newer, or if the record still has the sequence number @replaces. A base of
 * 0 keeps the recorded one. @text is that version, or NULL.
 * These two return 0 or a negative errno.
 */
int metadata_witness_update(const char *vg_uuid, struct metadata_witness seen, uint64_t replaces,
			    const char *text);
/* Makes the record durable. Blocks as long as the local disk does. */
int metadata_witness_store(const char *vg_uuid);
/* Is the state directory writable, with space left? */
bool metadata_witness_can_store(void);
/* A number that changes with the record of any VG. */
uint64_t metadata_witness_generation(void);

/* Until its clvmd or the lockspace stops, this node hears of every commit that misses a PV. */
void metadata_witness_set_informed(const char *vg);
bool metadata_witness_is_informed(const char *vg);

#endif
