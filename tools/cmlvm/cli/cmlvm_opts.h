/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_opts.h - the command line of an lvm command, read with that command's own full option list.
 *
 * A command line we do not understand is not ours to complain about: the caller hands it to stock
 * lvm, which does so in its own words. Option names are those of the commands' manual pages and the
 * synonyms lvm accepts without listing them; hyphens inside a long name do not count, lvm(8).
 */
#ifndef CMLVM_OPTS_H
#define CMLVM_OPTS_H

#include <stdbool.h>
#include <stddef.h>

#include "tools/cmlvm/cli/cmlvm_args.h"

/* One option a command knows. */
struct opt_def {
	const char *name; /* long name without dashes */
	char short_name; /* or 0 */
	bool has_value;
};

struct opt_given {
	const char *name; /* canonical long name */
	const char *value; /* NULL for an option without value; points into argv or @plain */
};

struct opts {
	struct opt_given *given; /* in the order of the command line */
	size_t given_count;
	const char **positional; /* point into argv */
	size_t positional_count;
	const char **parsed; /* the memory of @positional, unless @placed has it */
	struct args placed;
	struct args plain; /* the words and values that were rewritten */
	char **argv; /* as typed, with the name of the command first; borrowed */
	bool is_malformed; /* an option is unknown, lacks its value or has one too many */
	char unknown[64]; /* the first unknown one, as "-x" or "--word"; or "" */
};

/* Reads @argv, which ends with NULL, and passes over what is not understood. Prints nothing. */
void opts_parse(const struct opt_def *defs, char **argv, struct opts *opts);

/* The options of an LVM command. If it has no list here, those that all commands have. */
const struct opt_def *opt_defs_of(const char *command);

void opts_free(struct opts *opts);

/* Add an option without a value, as if it had been given last. @name is not copied. */
void opts_add_flag(struct opts *opts, const char *name);
/* Replace option @name by one with a copy of @value, or remove it if that is NULL. */
void opts_set(struct opts *opts, const char *name, const char *value);

/* Is @word, which is not empty, one of the space-separated @words? */
bool words_hold(const char *words, const char *word);

/* Was option @name given? */
bool opts_has(const struct opts *opts, const char *name);
/* How often? */
unsigned int opts_count(const struct opts *opts, const char *name);
/* The value given last, or NULL when the option is absent. */
const char *opts_value(const struct opts *opts, const char *name);
/* Is the last value of @name one of the space-separated @values? */
bool opts_is(const struct opts *opts, const char *name, const char *values);

/* Is any of the space-separated @names given? */
bool opts_has_any(const struct opts *opts, const char *names);

/* Append to @args every option that was given, in order, but those in the space-separated @without.
 */
void opts_emit_without(const struct opts *opts, const char *without, struct args *args);
/* @out is @opts but these. free(out->given); all else belongs to @opts. */
void opts_without(const struct opts *opts, const char *without, struct opts *out);
/* Append only those in @with. */
void opts_emit_only(const struct opts *opts, const char *with, struct args *args);

/* Takes over @words as the positional arguments. */
void opts_set_positional(struct opts *opts, struct args words);
/* Append the positional arguments from number @first on. */
void opts_emit_positional(const struct opts *opts, size_t first, struct args *args);

/* Makes opts->argv say what the options are by now. It is valid until the next call. */
void opts_rebuild_argv(struct opts *opts);

/* Options that configure lvm as such and go along with every stock command of ours. */
#define OPTS_BUT_CONFIG "commandprofile devices devicesfile nohints driverloaded journal"
#define OPTS_EVERYWHERE "config " OPTS_BUT_CONFIG

/* The properties that both a VG and an LV have. */
#define OPTS_COMMON_PROPERTIES \
	"addtag deltag alloc setautoactivation metadataprofile profile detachprofile"
/* The properties of an LV that lvchange can set for a mirror. */
#define OPTS_LV_PROPERTIES \
	OPTS_COMMON_PROPERTIES " contiguous setactivationskip permission readahead persistent " \
			       "major minor"

/* What -a means. */
enum opt_activation {
	OPT_ACT_SHARED, /* y, sy: everywhere */
	OPT_ACT_EXCLUSIVE, /* ey: this node, by stock lvm */
	OPT_ACT_AUTO, /* ay: this node, as far as its configuration allows */
	OPT_ACT_LOCAL, /* ly: this node, in shared mode */
	OPT_ACT_OFF, /* n: everywhere */
	OPT_ACT_OFF_LOCAL, /* ln: this node */
};
/* Returns 0, or -EINVAL for a word lvm does not know either. */
int opts_activation(const char *value, enum opt_activation *activation);
static inline bool opt_activation_is_off(enum opt_activation activation)
{
	return activation >= OPT_ACT_OFF;
}

/* Is there an --activate that deactivates? */
bool opts_deactivate(const struct opts *opts);

#endif
