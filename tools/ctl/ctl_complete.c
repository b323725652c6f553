/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_complete.c - what can follow on a command line, from the table of commands. */
#include <ctype.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/report/overview/overview.h"
#include "tools/ctl/ctl_verbs.h"

#define SPENT_MS 500U	/* shortens the wait for a silent node, which is of no interest here */

/* The view takes no lock and has a deadline, so a key never waits for LVM. */
static const json_t *view_part(const char *key)
{
	static json_t *view;
	struct cm_errmsg ignored;

	if (!view && overview_get(CLVMD_SOCKET, SPENT_MS, &view, &ignored))
		view = json_object();
	return doc_get(view, key);
}

/* An array names itself, so its name is offered only if it means nothing to the shell. */
static void name_print(FILE *out, const char *name)
{
	for (const char *at = name; *at; at++)
		if (!isalnum((unsigned char)*at) && !strchr(at == name ? "@_./+" : "_-./+:", *at))
			return;
	fprintf(out, "%s\n", name);
}

static void names_print(FILE *out, const char *part, const char *key)
{
	const json_t *objects = view_part(part);

	DOC_EACH(object, objects)
		name_print(out, doc_text(object, key));
}

static void arrays_print(FILE *out, bool only_domains)
{
	const json_t *arrays = view_part("arrays");

	DOC_EACH(array, arrays)
		if (!only_domains || doc_is(array, "basis", "declared"))
			name_print(out, doc_text(array, only_domains ? "name" : "selector"));
}

static void dismissable_print(FILE *out)
{
	const json_t *problems = view_part("problems");

	DOC_EACH(problem, problems)
		if (doc_is(problem, "kind", "redundancy-lost") ||
		    doc_is(problem, "kind", "snapshot-suspect") ||
		    doc_is(problem, "kind", "vg-missing"))
			DOC_EACH(name, doc_get(problem, "names"))
				name_print(out, doc_string(name));
}

/* The shell looks up :file and :mirror, which need no daemon. */
static void item_print(FILE *out, const char *item)
{
	if (!strcmp(item, ":vg"))
		names_print(out, "vgs", "name");
	else if (!strcmp(item, ":node"))
		names_print(out, "nodes", "name");
	else if (!strcmp(item, ":array") || !strcmp(item, ":domain"))
		arrays_print(out, !strcmp(item, ":domain"));
	else if (!strcmp(item, ":dismissable"))
		dismissable_print(out);
	else if (!strcmp(item, ":lv"))
		names_print(out, "mirrors", "name");
	else
		fprintf(out, "%s\n", item);
	if (!strcmp(item, ":lv"))
		fputs(":mirror\n", out);
}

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
	for (char *rest = strndupa(lists, strcspn(lists, " ")); rest;)
		item_print(out, strsep(&rest, "|"));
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
