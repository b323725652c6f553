/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * array_id.h - the storage array behind a block device, as its paths report it. Reads only sysfs.
 * doc/internals/survival.md says what each identifier proves.
 */
#ifndef CM_ARRAY_ID_H
#define CM_ARRAY_ID_H

#include <stddef.h>
#include <stdint.h>

#define ARRAY_ID_BYTES	256U

/* Words KIND:VALUE, each followed by a space. They contain only the characters of an LVM tag. */
struct array_ids {
	char text[2048];
};

/* @dir is the device's directory in sysfs. Empty if it has no path at the moment. */
struct array_ids array_ids_at(const char *dir);
struct array_ids array_ids_of(const char *device);

/* ---- array_group.c: pure ---- */

bool array_ids_hold(const char *ids, const char *id, size_t id_len);
bool array_ids_overlap(const char *ids, const char *others);
/* The same, but a common network address does not count. */
bool array_ids_match(const char *ids, const char *others);

enum array_basis {
	ARRAY_UNKNOWN,	/* the LUN names no array */
	ARRAY_PRESUMED,	/* different targets at one network address */
	ARRAY_REPORTED,
};

struct array_member {
	const char *ids;	/* set by the caller */
	size_t first, count;	/* the members of its group */
	enum array_basis basis;
	char name[ARRAY_ID_BYTES];
};

/* Members that share an identifier, also through others, are one array. */
void arrays_group(struct array_member *member, size_t count);
const char *array_basis_word(enum array_basis basis);

#endif
