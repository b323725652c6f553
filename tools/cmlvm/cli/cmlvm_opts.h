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

extern const struct opt_def opt_defs_lvcreate[];
extern const struct opt_def opt_defs_lvchange[];
extern const struct opt_def opt_defs_vgchange[];
extern const struct opt_def opt_defs_lvremove[];
extern const struct opt_def opt_defs_lvextend[];
extern const struct opt_def opt_defs_lvreduce[];
extern const struct opt_def opt_defs_lvresize[];
extern const struct opt_def opt_defs_lvconvert[];
extern const struct opt_def opt_defs_lvrename[];
extern const struct opt_def opt_defs_vgreduce[];
extern const struct opt_def opt_defs_vgremove[];
extern const struct opt_def opt_defs_vgcfgrestore[];
extern const struct opt_def opt_defs_pvchange[];
extern const struct opt_def opt_defs_pvck[];
extern const struct opt_def opt_defs_pvcreate[];
extern const struct opt_def opt_defs_pvmove[];
extern const struct opt_def opt_defs_pvremove[];
extern const struct opt_def opt_defs_vgcreate[];
extern const struct opt_def opt_defs_vgimportclone[];
extern const struct opt_def opt_defs_vgsplit[];

struct opt_given {
	const char *name; /* canonical long name */
	const char *value; /* NULL for an option without value; points into argv or @plain */
};

struct opts {
	struct opt_given *given; /* in the order of the command line */
	size_t given_count;
	const char **positional; /* point into argv */
	size_t positional_count;
	struct args plain; /* the words and values that were rewritten */
};

/*
 * Read argv[1..]. @argv is permuted as getopt does, and words of it may be replaced by ones that
 * opts_free() frees: give a copy of the vector when it matters later.
 *
 * Returns 0, or -EINVAL for a command line that getopt rejects (nothing is printed, @opts is
 * untouched).
 */
int opts_parse(const struct opt_def *defs, int argc, char **argv, struct opts *opts);
/*
 * The same, but what is not understood is passed over. @unknown is the first option that is not in
 * @defs, as "-x" or "--word"; "" when all are, and a value is missing or one too many.
 */
void opts_parse_known(const struct opt_def *defs, int argc, char **argv, struct opts *opts,
		      char *unknown, size_t unknown_size);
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
/* Is any of the space-separated @names given? */
bool opts_has_any(const struct opts *opts, const char *names);

/* Append to @args every option that was given, in order, but those in the space-separated @without.
 */
void opts_emit_without(const struct opts *opts, const char *without, struct args *args);
/* @out is @opts but these. free(out->given); all else belongs to @opts. */
void opts_without(const struct opts *opts, const char *without, struct opts *out);
/* Likewise, without a --config that liblvm2cmd cannot take: one with both kinds of quotes. */
void opts_for_query(const struct opts *opts, struct opts *out);
/* Append only those in @with. */
void opts_emit_only(const struct opts *opts, const char *with, struct args *args);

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

#endif
