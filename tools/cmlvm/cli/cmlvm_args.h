/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_args.h - what cmlvm needs beyond base/args.h.
 *
 * Memory running out ends the program: a command line tool has nothing better to do. One thread.
 */
#ifndef CMLVM_ARGS_H
#define CMLVM_ARGS_H

#include "base/args.h"

/* A list for lv_change.h, valid to the end. A tab in a word becomes a newline, which is refused. */
const char *args_tabbed(const struct args *args);

bool args_hold(const struct args *args, const char *word);

/* strdup() and malloc() that end the program when memory is out. */
char *cmlvm_strdup(const char *s);
void *cmlvm_alloc(size_t count, size_t size_bytes);

static inline void args_add_once(struct args *args, const char *word)
{
	if (!args_hold(args, word))
		args_add(args, word);
}

#endif
