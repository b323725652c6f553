/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_args.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void out_of_memory(void)
{
	fputs("  Out of memory.\n", stderr);
	exit(5);
}

char *cmlvm_strdup(const char *s)
{
	char *copy = strdup(s);

	if (!copy)
		out_of_memory();
	return copy;
}

void *cmlvm_alloc(size_t count, size_t size_bytes)
{
	void *mem = calloc(count ? count : 1, size_bytes);

	if (!mem)
		out_of_memory();
	return mem;
}

const char *args_tabbed(const struct args *args)
{
	static struct args kept;
	size_t size = 1;
	char *end;

	for (size_t i = 0; i < args->count; i++)
		size += strlen(args->word[i]) + 1;
	args_addf(&kept, "%*s", (int)size - 1, "");
	end = kept.word[kept.count - 1];
	for (size_t i = 0; i < args->count; i++) {
		end = stpcpy(end, i ? "\t" : "");
		for (const char *at = args->word[i]; *at; at++)
			*end++ = *at == '\t' ? '\n' : *at;
	}
	*end = '\0';
	return kept.word[kept.count - 1];
}

bool args_hold(const struct args *args, const char *word)
{
	for (size_t i = 0; i < args->count; i++)
		if (!strcmp(args->word[i], word))
			return true;
	return false;
}
