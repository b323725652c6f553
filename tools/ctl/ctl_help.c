/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_help.c - cmirrorctl's help texts, from the table of commands. */
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "tools/ctl/ctl_verbs.h"

static const char *const group_titles[GROUP_END] = {
	[GROUP_MONITOR] = "Monitoring:", [GROUP_CONFIGURE] = "Settings:",
	[GROUP_MAINTAIN] = "Maintenance:", [GROUP_RECOVER] = "Recovery:",
	[GROUP_DEBUG] = "Debugging:",
};

static const struct verb *called;

struct label {
	char text[48];
};

static struct label label_of(const char *prefix, const char *first, const char *second)
{
	struct label label;

	(void)snprintf(label.text, sizeof(label.text), "%s%s%s%s", prefix, first, second ? " " : "",
		       second ? second : "");
	return label;
}

static void summary_print(FILE *out, const struct verb *verb)
{
	fprintf(out, "  %-16s %s\n", label_of("", verb->name, verb->second).text, verb->summary);
}

static void group_names_print(FILE *out, enum verb_group group)
{
	const char *last = "";

	fprintf(out, "%-18s", group_titles[group]);
	VERB_EACH(verb) {
		if (verb->group != group || verb->is_featured || !strcmp(verb->name, last))
			continue;
		fprintf(out, " %s", verb->name);
		last = verb->name;
	}
	fputc('\n', out);
}

static void main_print(FILE *out, bool shows_all)
{
	fputs("Usage: " CTL_NAME " COMMAND [OPTION...] [ARGUMENT...]\n"
	      "Monitor and control clustered mirrors.\n\n", out);
	VERB_EACH(verb)
		if (verb->is_featured && !shows_all)
			summary_print(out, verb);
	for (enum verb_group group = 0; group < GROUP_END; group++) {
		if (!shows_all) {
			fputs(group ? "" : "\n", out);
			group_names_print(out, group);
			continue;
		}
		fprintf(out, "%s\n", group_titles[group]);
		VERB_EACH(verb)
			if (verb->group == group)
				summary_print(out, verb);
	}
	fputs("\nCOMMAND --help explains a command; --help --all summarizes all of them.\n"
	      "-V or --version prints the version. See also " CTL_NAME "(8).\n", out);
}

static void option_print(FILE *out, enum option_nr nr, const char *help)
{
	fprintf(out, "  %-25s %s\n",
		label_of("--", ctl_options[nr].name, ctl_options[nr].value).text, help);
}

static void verb_print(FILE *out, const struct verb *verb)
{
	fprintf(out, "Usage: " CTL_NAME " %s [OPTION...]%s%s\n%c%s.\n%s\n",
		label_of("", verb->name, verb->second).text, verb->arguments ? " " : "",
		verb->arguments ? verb->arguments : "", toupper((unsigned char)*verb->summary),
		verb->summary + 1, verb->details ? verb->details : "");
	for (const struct verb_option *option = verb->options; option->nr; option++)
		option_print(out, option->nr, option->help);
	option_print(out, OPT_COLOR, "auto, always or never");
	fprintf(out, "  %-25s %s\n", "-h, --help", "print this text");
}

static unsigned int subcommands_count(const char *name)
{
	unsigned int count = 0;

	VERB_EACH(verb)
		count += verb->second && !strcmp(verb->name, name);
	return count;
}

void help_subcommands(const char *name, char *text, size_t size)
{
	unsigned int left = subcommands_count(name);

	*text = '\0';
	VERB_EACH(verb) {
		size_t used = strlen(text);

		if (!verb->second || strcmp(verb->name, name) != 0)
			continue;
		left--;
		(void)snprintf(text + used, size - used, "%s%s%s", verb->second,
			       left > 1 ? ", " : "", left == 1 ? " or " : "");
	}
}

void help_print(FILE *out, char *const *words, bool shows_all)
{
	const struct verb *verb = *words ? verb_find(words[0], words[1]) : NULL;
	bool lists = *words && subcommands_count(*words) && !(verb && verb->second);

	if (!verb && !lists) {
		main_print(out, shows_all);
		return;
	}
	if (verb)
		verb_print(out, verb);
	else
		fprintf(out, "Usage: " CTL_NAME " %s SUBCOMMAND [OPTION...] [ARGUMENT...]\n",
			*words);
	if (lists) {
		fputs("\nSubcommands, each with its own --help:\n", out);
		VERB_EACH(other)
			if (other->second && !strcmp(other->name, *words))
				summary_print(out, other);
	}
	fputs("\nSee " CTL_NAME "(8).\n", out);
}

void usage_verb_set(const struct verb *verb)
{
	called = verb;
}

void usage_error(const char *what, const char *word)
{
	fprintf(stderr, CTL_NAME ": %s: %s\nTry '" CTL_NAME "%s --help'.\n", what, word,
		called ? label_of(" ", called->name, called->second).text : "");
	/* To a monitoring system, our usual exit codes would mean "warning" and "critical". */
	exit(called && called->run == verb_health ? (int)PLUGIN_UNKNOWN : (int)EXIT_USAGE);
}
