/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_complete.c - what can follow on a command line, from the table of commands. No I/O waits. */
#include <string.h>

#include "tools/ctl/ctl_verbs.h"

/* The option that @word names, if the next word is its value. */
static const struct ctl_option *option_with_value(const char *word)
{
	for (enum option_nr nr = OPT_NONE + 1; nr < OPT_END; nr++)
		if (ctl_options[nr].value && !strncmp(word, "--", 2) &&
		    !strcmp(word + 2, ctl_options[nr].name))
			return &ctl_options[nr];
	return NULL;
}

/* The list for the argument @position, from 0. */
static void items_print(FILE *out, const char *lists, unsigned int position)
{
	if (!lists)
		return;
	for (; position; position--) {
		const char *space = strchr(lists, ' ');

		if (!space)
			return;
		if (!strcmp(space + 1, "..."))
			break;
		lists = space + 1;
	}
	for (; *lists && *lists != ' '; lists++)
		fputc(*lists == '|' ? '\n' : *lists, out);
	fputc('\n', out);
}

static void options_print(FILE *out, const struct verb *verb)
{
	for (enum option_nr nr = OPT_NONE + 1; nr < OPT_END; nr++)
		if (verb ? verb_takes(verb, nr) : nr == OPT_COLOR)
			fprintf(out, "--%s\n", ctl_options[nr].name);
	fputs("--help\n", out);
}

void completion_print(FILE *out, char *const *words)
{
	const char *said[2] = {NULL, NULL};
	const struct verb *verb;
	unsigned int count = 0;

	if (!*words)
		return;
	for (; words[1]; words++) {
		const struct ctl_option *option = option_with_value(*words);

		if (option && !words[2]) {
			items_print(out, option->completion, 0);
			return;
		}
		if (option)
			words++;
		else if (**words != '-' && count++ < CM_ARRAY_COUNT(said))
			said[count - 1] = *words;
	}
	verb = count ? verb_find(said[0], said[1]) : NULL;
	if (**words == '-') {
		options_print(out, verb);
		fputs(count ? "" : "--version\n", out);
		return;
	}
	VERB_EACH(other)
		if (count ? count == 1 && other->second && !strcmp(other->name, said[0]) :
			    other == ctl_verbs || strcmp(other->name, other[-1].name) != 0)
			fprintf(out, "%s\n", count ? other->second : other->name);
	if (verb)
		items_print(out, verb->completion, count - (verb->second ? 2 : 1));
}
