/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata_copies.h - the copies of a VG's metadata on its PVs, and whether they have forked.
 *
 * LVM commits to the PVs that it sees, and reads the copy with the highest sequence number. If two
 * sets of PVs were changed independently, it discards one side's changes without an error.
 */
#ifndef CM_MIRROR_METADATA_COPIES_H
#define CM_MIRROR_METADATA_COPIES_H

#include "lib/metadata/vgtext.h"

struct metadata_copy {
	char uuid[MIR_UUID_BYTES];	/* of the PV */
	char *path;
	bool is_missing;		/* or unreadable */
	bool is_damaged;		/* which is why it is unreadable */
	bool has_other_name;		/* on the PV; any @text has the present name of the VG */
	uint64_t stamp;			/* equal for equal texts; 0 if it has none */
	uint64_t seqno;
	char *text;			/* NULL if it has none */
};

/* Zero at first, except for the names, which are borrowed. */
struct metadata_copies {
	const char *vg_name, *vg_uuid;
	uint32_t count;
	struct metadata_copy *copy;
};

/* Adds a PV, which counts as missing until it is read. 0 or -ENOMEM. */
int metadata_copies_add(struct metadata_copies *copies, const char *uuid,
			const char *path) CM_MUST_CHECK;
/* Reads the header of each copy, and the texts that have changed. Returns whether any has. */
bool metadata_copies_read(struct metadata_copies *copies);
void metadata_copies_free(struct metadata_copies *copies);

/* The rest does no I/O. These two may return NULL. */
const struct metadata_copy *metadata_copies_find(const struct metadata_copies *copies,
						 const char *uuid);
const struct metadata_copy *metadata_copies_newest(const struct metadata_copies *copies);

/*
 * A copy with changes that the newest one lacks, or NULL. @base is a metadata_content_hash() that
 * the newest copy is known to include, or 0.
 */
const struct metadata_copy *metadata_copies_fork(const struct metadata_copies *copies,
						 uint64_t base);

/* Ignores the sequence number, device names and stale marks. Never 0. */
uint64_t metadata_content_hash(const char *text, const char *vg_name);

#endif
