/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * args.h - a growing list of the words of a command line. The list owns copies of its words.
 * Running out of memory ends the process.
 */
#ifndef CM_ARGS_H
#define CM_ARGS_H

#include <stddef.h>

#include "base/assert.h"

struct args {
	char **word;	/* NULL-terminated once a word was added */
	size_t count;
};

/* Declares a list that is freed at the end of its block, as in: ARGS_AUTO a = args_of("ls"). */
#define ARGS_AUTO [[gnu::cleanup(args_free)]] struct args
#define args_of(...) args_of_list((const char *const[]){ __VA_ARGS__, NULL })
#define args_add_all(args, ...) args_add_list(args, (const char *const[]){ __VA_ARGS__, NULL })

void args_add(struct args *args, const char *word);
void args_addf(struct args *args, const char *fmt, ...) CM_PRINTF(2, 3);
/* Appends @words, up to the first NULL. */
void args_add_list(struct args *args, const char *const *words);
/* Appends the parts of @text between the @separators, except empty ones. */
void args_split(struct args *args, const char *text, const char *separators);
/* Leaves the list empty and usable. */
void args_free(struct args *args);

static inline struct args args_of_list(const char *const *words)
{
	struct args args = {};

	args_add_list(&args, words);
	return args;
}

#endif
