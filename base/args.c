/* SPDX-License-Identifier: GPL-2.0-only */
#include "base/args.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void args_addf(struct args *args, const char *fmt, ...)
{
	va_list values;
	int len;

	args->word = reallocarray(args->word, args->count + 2, sizeof(*args->word));
	CM_ASSERT(args->word);
	va_start(values, fmt);
	len = vasprintf(&args->word[args->count], fmt, values);
	va_end(values);
	CM_ASSERT(len >= 0);
	args->word[++args->count] = NULL;
}

void args_add(struct args *args, const char *word)
{
	args_addf(args, "%s", word);
}

void args_add_list(struct args *args, const char *const *words)
{
	for (; *words; words++)
		args_add(args, *words);
}

void args_split(struct args *args, const char *text, const char *separators)
{
	for (; *(text += strspn(text, separators)); text += strcspn(text, separators))
		args_addf(args, "%.*s", (int)strcspn(text, separators), text);
}

void args_free(struct args *args)
{
	for (size_t i = 0; i < args->count; i++)
		free(args->word[i]);
	free(args->word);
	*args = (struct args){};
}
