/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_args.h"

#include <stdarg.h>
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

static void args_take(struct args *args, char *word)
{
	char **grown = realloc(args->word, (args->count + 2) * sizeof(*grown));

	if (!grown)
		out_of_memory();
	args->word = grown;
	args->word[args->count++] = word;
	args->word[args->count] = NULL;
}

void args_add(struct args *args, const char *word)
{
	args_take(args, cmlvm_strdup(word));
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

const char *args_tabbed(const struct args *args)
{
	static struct args kept;
	size_t size = 1;
	char *end;

	for (size_t i = 0; i < args->count; i++)
		size += strlen(args->word[i]) + 1;
	end = cmlvm_alloc(size, 1);
	args_take(&kept, end);
	for (size_t i = 0; i < args->count; i++) {
		end = stpcpy(end, i ? "\t" : "");
		for (const char *at = args->word[i]; *at; at++)
			*end++ = *at == '\t' ? '\n' : *at;
	}
	return kept.word[kept.count - 1];
}

void args_addf(struct args *args, const char *fmt, ...)
{
	char *word = NULL;
	va_list ap;
	int len;

	va_start(ap, fmt);
	len = vasprintf(&word, fmt, ap);
	va_end(ap);
	if (len < 0)
		out_of_memory();
	args_take(args, word);
}

bool args_hold(const struct args *args, const char *word)
{
	for (size_t i = 0; i < args->count; i++)
		if (!strcmp(args->word[i], word))
			return true;
	return false;
}

void args_free(struct args *args)
{
	for (size_t i = 0; i < args->count; i++)
		free(args->word[i]);
	free(args->word);
	args->word = NULL;
	args->count = 0;
}

char *args_line(const struct args *args, const char **bad_word)
{
	size_t len_bytes = 1;
	char *line, *end;

	for (size_t i = 0; i < args->count; i++) {
		if (strchr(args->word[i], '\'') && strchr(args->word[i], '"')) {
			*bad_word = args->word[i];
			return NULL;
		}
		len_bytes += strlen(args->word[i]) + 3;
	}
	line = end = cmlvm_alloc(len_bytes, 1);
	for (size_t i = 0; i < args->count; i++) {
		char quote = strchr(args->word[i], '\'') ? '"' : '\'';
		size_t word_bytes = strlen(args->word[i]);

		if (i)
			*end++ = ' ';
		*end++ = quote;
		memcpy(end, args->word[i], word_bytes);
		end += word_bytes;
		*end++ = quote;
	}
	return line;
}
