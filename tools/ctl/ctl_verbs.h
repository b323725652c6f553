/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_verbs.h - the table of cmirrorctl's commands. The parser, the help and the completion all
 * read it, so a new command needs one entry in ctl_verbs.c and its section in cmirrorctl(8).
 * A new option also needs a number here, a row in ctl_options[], and its effect in ctl.c.
 */
#ifndef CM_TOOLS_CTL_VERBS_H
#define CM_TOOLS_CTL_VERBS_H

#include "tools/ctl/ctl.h"

#define CTL_NAME		"cmirrorctl"
#define VERB_OPTIONS_MAX	12

enum option_nr {
	OPT_NONE,
	OPT_ACTIVATION,
	OPT_ALL,
	OPT_APPLY,
	OPT_CLUSTER,
	OPT_COLOR,
	OPT_COPY_BUFFERS,
	OPT_COUNT,
	OPT_DELETE,
	OPT_DRY_RUN,
	OPT_ERASE,
	OPT_FENCE_AFTER,
	OPT_FROM,
	OPT_INTERVAL,
	OPT_IO_DEADLINE,
	OPT_JSON,
	OPT_LOCAL,
	OPT_LOCKSPACE,
	OPT_METRICS,
	OPT_MIRRORS,
	OPT_OLDER_THAN,
	OPT_OUTPUT,
	OPT_OVERWRITE,
	OPT_PREFER,
	OPT_RATE,
	OPT_REPAIR,
	OPT_SNAPSHOT_MIRRORS,
	OPT_SVG,
	OPT_THIN,
	OPT_TIMEOUT,
	OPT_WAIT,
	OPT_YES,
	OPT_END
};

/*
 * The completion of a word is a list with "|" between its items. An item is a literal word, or a
 * class of names:
 *	:file :mirror (active here) :lv (any mirror) :dismissable :vg :domain :array (with @) :node
 */
struct ctl_option {
	const char *name;
	const char *value;	/* its placeholder in the help, or NULL if it takes none */
	const char *completion;	/* of the value, or NULL */
};

enum verb_names { NAMES_NONE, NAMES_ANY, NAMES_SOME };
enum verb_group {
	GROUP_MONITOR, GROUP_CONFIGURE, GROUP_MAINTAIN, GROUP_RECOVER, GROUP_DEBUG, GROUP_END
};

struct verb {
	const char *name, *second;	/* entries of one name are adjacent; a NULL comes last */
	verb_fn *run;
	enum verb_names names;		/* whether it takes or needs arguments */
	enum verb_group group;
	bool is_featured;		/* the main help, of 24 lines at most, has its summary */
	const char *arguments;		/* for the usage line, or NULL */
	/* One list for each argument, with spaces between. After "..." the last one repeats. */
	const char *completion;
	const char *summary;		/* lower case, at most 60 columns */
	const char *details;		/* whole lines of at most 80 columns, or NULL */
	struct verb_option {
		enum option_nr nr;
		const char *help;	/* at most 52 columns */
	} options[VERB_OPTIONS_MAX + 1];	/* besides --color */
};

extern const struct ctl_option ctl_options[OPT_END];
extern const struct verb ctl_verbs[];	/* ends with a NULL name */

#define VERB_EACH(each) for (const struct verb *(each) = ctl_verbs; (each)->name; (each)++)

/* The entry that these words select, or NULL. @second may be NULL. */
const struct verb *verb_find(const char *first, const char *second);
bool verb_takes(const struct verb *verb, enum option_nr nr);

/* ---- ctl_help.c ---- */

/* The help for @words (then NULL): of a command, of its subcommands, or else the main one. */
void help_print(FILE *out, char *const *words, bool shows_all);
/* "start, cancel or status"; "" if @name has no subcommands. */
void help_subcommands(const char *name, char *text, size_t size);
/* Prints "@what: @word" and where the help is, and exits with the status for wrong arguments. */
[[noreturn]] void usage_error(const char *what, const char *word);
/* Later errors point to the help of @verb, and have its exit status. */
void usage_verb_set(const struct verb *verb);

/* ---- ctl_complete.c ---- */

/* Prints, one in a line, the items that can stand for the last of @words (then NULL). */
void completion_print(FILE *out, char *const *words);

#endif
