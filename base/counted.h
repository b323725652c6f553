/* SPDX-License-Identifier: GPL-2.0-only */
/* counted.h - shorthands for a member array NAME whose length is in the member NAME_count. */
#ifndef CM_BASE_COUNTED_H
#define CM_BASE_COUNTED_H

#include "base/assert.h"

#define EACH_OF(item, owner, array) \
	for (typeof_unqual(&(owner)->array[0]) (item) = (owner)->array; \
	     (item) < (owner)->array + (owner)->array##_count; (item)++)

#define HAS_ROOM(owner, array) ((owner)->array##_count < CM_ARRAY_COUNT((owner)->array))

/* Returns the next free element, which must exist. */
#define APPEND_TO(owner, array) \
	({ \
		CM_ASSERT(HAS_ROOM(owner, array)); \
		&(owner)->array[(owner)->array##_count++]; \
	})

#endif
