/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_allocator.h - ask LVM's allocator where a command would put new extents.
 *
 * The command runs with --test. LVM reports the result only in its debug log (class "allocation").
 */
#ifndef CMLVM_ALLOCATOR_H
#define CMLVM_ALLOCATOR_H

#include "lib/lvm/lvm_said.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"

struct allocation {
	struct lvm_allocation *area; /* in the order of allocation; free() it */
	size_t count;
};

/*
 * Try the LVM command @command with the configuration options of @opts.
 * Changes nothing. Returns false, with an empty @result, if it fails or allocates nothing.
 */
bool allocator_try(const char *vg, const struct args *command, const struct opts *opts,
		   struct allocation *result);

/*
 * Did the last LVM command of this process say that it found too little space? This and the next
 * function depend on LVM's wording, so they only choose the explanation of a failure.
 */
bool allocator_lacks_room(void);

/* Print why the last try failed and return true, unless the cause is a lack of space. */
bool allocator_explain(void);

#endif
