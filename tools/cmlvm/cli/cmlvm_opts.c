/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_opts.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_resolve.h"

/* getopt's value for the option of index i: above every character, so that short names keep their
 * own. */
#define LONG_BASE 0x1000

static size_t defs_count(const struct opt_def *defs)
{
	size_t count = 0;

	while (defs[count].name)
		count++;
	return count;
}

/* Build what getopt_long wants; the caller frees both. */
static void defs_to_getopt(const struct opt_def *defs, size_t count, struct option **longs,
			   char **shorts)
{
	char *end;

	*longs = cmlvm_alloc(count + 1, sizeof(**longs));
	*shorts = end = cmlvm_alloc(2 * count + 1, 1);
	for (size_t i = 0; i < count; i++) {
		(*longs)[i].name = defs[i].name;
		(*longs)[i].has_arg = defs[i].has_value ? required_argument : no_argument;
		(*longs)[i].val = LONG_BASE + (int)i;
		if (!defs[i].short_name)
			continue;
		*end++ = defs[i].short_name;
		if (defs[i].has_value)
			*end++ = ':';
	}
}

/* The definition getopt's return value stands for; a synonym shares the short name of the first. */
static const struct opt_def *def_find(const struct opt_def *defs, size_t count, int got)
{
	if (got >= LONG_BASE && got < LONG_BASE + (int)count) {
		const struct opt_def *def = &defs[got - LONG_BASE];

		if (!def->short_name)
			return def;
		got = def->short_name;
	}
	for (size_t i = 0; i < count; i++)
		if (defs[i].short_name && defs[i].short_name == got)
			return &defs[i];
	return NULL;
}

/* "--use-policies" is --usepolicies to lvm: hyphens go, up to the value. Keeps what it replaces
 * in @plain. */
static void hyphens_drop(int argc, char **argv, struct args *plain)
{
	for (int i = 1; i < argc && strcmp(argv[i], "--") != 0; i++) {
		char *from, *to;

		if (strncmp(argv[i], "--", 2) != 0 ||
		    argv[i][2 + strcspn(argv[i] + 2, "-=")] != '-')
			continue;
		args_add(plain, argv[i]);
		argv[i] = plain->word[plain->count - 1];
		for (from = to = argv[i] + 2; *from && *from != '='; from++)
			if (*from != '-')
				*to++ = *from;
		memmove(to, from, strlen(from) + 1);
	}
}

/* The option that getopt has just stumbled over, unless it is one of @defs that lacks its value or
 * has one too many. */
static void unknown_note(const struct opt_def *defs, size_t count, char **argv, char *unknown,
			 size_t size)
{
	const char *word = argv[optind - 1];

	if (*unknown || optopt >= LONG_BASE || (optopt && def_find(defs, count, optopt)))
		return;
	if (optopt)
		snprintf(unknown, size, "-%c", optopt);
	else
		snprintf(unknown, size, "%.*s", (int)strcspn(word, "="), word);
}

/* --profile means --commandprofile, except in the commands that take a metadata profile. */
static const char *name_of(const struct opt_def *defs, const struct opt_def *def)
{
	if (strcmp(def->name, "profile") != 0)
		return def->name;
	for (; defs->name; defs++)
		if (!strcmp(defs->name, "metadataprofile"))
			return def->name;
	return "commandprofile";
}

/* The same value in a form that means the same to clvmd. */
static const char *value_of(const struct opt_def *def, struct args *kept)
{
	if (!def->has_value)
		return NULL;
	if (words_hold("size regionsize stripesize chunksize readahead", def->name))
		resolve_size_forward(optarg, kept);
	else if (!strcmp(def->name, "config"))
		resolve_config_forward(optarg, kept);
	else
		return optarg;
	return kept->word[kept->count - 1];
}

static void line_read(const struct opt_def *defs, int argc, char **argv, struct opts *read)
{
	size_t count = defs_count(defs), room = (size_t)argc * 64; /* -vvvv: several in a word */
	const struct opt_def *def;
	struct option *longs;
	char *shorts;
	int got;

	defs_to_getopt(defs, count, &longs, &shorts);
	read->given = cmlvm_alloc(room, sizeof(*read->given));
	read->positional = read->parsed = cmlvm_alloc((size_t)argc, sizeof(*read->parsed));
	hyphens_drop(argc, argv, &read->plain);
	optind = 0;
	opterr = 0;
	while ((got = getopt_long(argc, argv, shorts, longs, NULL)) != -1) {
		def = def_find(defs, count, got);
		if (def && read->given_count < room) {
			read->given[read->given_count++] = (struct opt_given){
				name_of(defs, def), value_of(def, &read->plain) };
			continue;
		}
		read->is_malformed = true;
		unknown_note(defs, count, argv, read->unknown, sizeof(read->unknown));
	}
	for (int i = optind; i < argc; i++)
		read->positional[read->positional_count++] = argv[i];
	free(longs);
	free(shorts);
}

void opts_parse(const struct opt_def *defs, char **argv, struct opts *opts)
{
	size_t argc = 0;
	char **copy;	/* getopt permutes it */

	while (argv[argc])
		argc++;
	copy = memcpy(cmlvm_alloc(argc + 1, sizeof(*copy)), argv, argc * sizeof(*copy));
	*opts = (struct opts){ .argv = argv };
	line_read(defs, (int)argc, copy, opts);
	free(copy);
}

void opts_free(struct opts *opts)
{
	free(opts->given);
	free(opts->parsed);
	args_free(&opts->placed);
	args_free(&opts->plain);
	memset(opts, 0, sizeof(*opts));
}

void opts_add_flag(struct opts *opts, const char *name)
{
	struct opt_given *given = cmlvm_alloc(opts->given_count + 1, sizeof(*given));

	memcpy(given, opts->given, opts->given_count * sizeof(*given));
	given[opts->given_count++] = (struct opt_given){ name, NULL };
	free(opts->given);
	opts->given = given;
}

void opts_set(struct opts *opts, const char *name, const char *value)
{
	size_t kept = 0;

	for (size_t i = 0; i < opts->given_count; i++)
		if (strcmp(opts->given[i].name, name) != 0)
			opts->given[kept++] = opts->given[i];
	opts->given_count = kept;
	if (!value)
		return;
	args_add(&opts->plain, value);
	opts_add_flag(opts, name);
	opts->given[kept].value = opts->plain.word[opts->plain.count - 1];
}

void opts_set_positional(struct opts *opts, struct args words)
{
	args_free(&opts->placed);
	opts->placed = words;
	opts->positional = (const char **)words.word;
	opts->positional_count = words.count;
}

unsigned int opts_count(const struct opts *opts, const char *name)
{
	unsigned int count = 0;

	for (size_t i = 0; i < opts->given_count; i++)
		count += !strcmp(opts->given[i].name, name);
	return count;
}

bool opts_has(const struct opts *opts, const char *name)
{
	return opts_count(opts, name) > 0;
}

const char *opts_value(const struct opts *opts, const char *name)
{
	for (size_t i = opts->given_count; i-- > 0;)
		if (!strcmp(opts->given[i].name, name))
			return opts->given[i].value;
	return NULL;
}

bool words_hold(const char *words, const char *word)
{
	size_t len = strlen(word);

	for (const char *at = words; len && (at = strstr(at, word)) != NULL; at += len)
		if ((at == words || at[-1] == ' ') && (at[len] == ' ' || !at[len]))
			return true;
	return false;
}

bool opts_is(const struct opts *opts, const char *name, const char *values)
{
	return opts_value(opts, name) && words_hold(values, opts_value(opts, name));
}

bool opts_has_any(const struct opts *opts, const char *names)
{
	for (size_t i = 0; i < opts->given_count; i++)
		if (words_hold(names, opts->given[i].name))
			return true;
	return false;
}

void opts_without(const struct opts *opts, const char *without, struct opts *out)
{
	*out = *opts;
	out->given = cmlvm_alloc(opts->given_count, sizeof(*out->given));
	out->given_count = 0;
	for (size_t i = 0; i < opts->given_count; i++)
		if (!words_hold(without, opts->given[i].name))
			out->given[out->given_count++] = opts->given[i];
}

static void given_emit(const struct opt_given *given, struct args *args)
{
	if (given->value)
		args_addf(args, "--%s=%s", given->name, given->value);
	else
		args_addf(args, "--%s", given->name);
}

void opts_emit_without(const struct opts *opts, const char *without, struct args *args)
{
	for (size_t i = 0; i < opts->given_count; i++)
		if (!words_hold(without, opts->given[i].name))
			given_emit(&opts->given[i], args);
}

void opts_emit_only(const struct opts *opts, const char *with, struct args *args)
{
	for (size_t i = 0; i < opts->given_count; i++)
		if (words_hold(with, opts->given[i].name))
			given_emit(&opts->given[i], args);
}

void opts_emit_positional(const struct opts *opts, size_t first, struct args *args)
{
	for (size_t i = first; i < opts->positional_count; i++)
		args_add(args, opts->positional[i]);
}

int opts_activation(const char *value, enum opt_activation *activation)
{
	static const struct {
		const char *word;
		enum opt_activation activation;
	} words[] = {
		{ "y", OPT_ACT_SHARED },     { "s", OPT_ACT_SHARED },
		{ "sy", OPT_ACT_SHARED },    { "ys", OPT_ACT_SHARED },
		{ "e", OPT_ACT_EXCLUSIVE },  { "ey", OPT_ACT_EXCLUSIVE },
		{ "ye", OPT_ACT_EXCLUSIVE }, { "a", OPT_ACT_AUTO },
		{ "ay", OPT_ACT_AUTO },	     { "ya", OPT_ACT_AUTO },
		{ "l", OPT_ACT_LOCAL },	     { "ly", OPT_ACT_LOCAL },
		{ "yl", OPT_ACT_LOCAL },     { "n", OPT_ACT_OFF },
		{ "en", OPT_ACT_OFF },	     { "ne", OPT_ACT_OFF },
		{ "sn", OPT_ACT_OFF },	     { "ns", OPT_ACT_OFF },
		{ "ln", OPT_ACT_OFF_LOCAL }, { "nl", OPT_ACT_OFF_LOCAL },
	};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (!value || strcmp(value, words[i].word) != 0)
			continue;
		*activation = words[i].activation;
		return 0;
	}
	return -EINVAL;
}

bool opts_deactivate(const struct opts *opts)
{
	enum opt_activation activation;

	return !opts_activation(opts_value(opts, "activate"), &activation) &&
	       opt_activation_is_off(activation);
}

void opts_rebuild_argv(struct opts *opts)
{
	static struct args kept;
	struct args words = args_of(opts->argv[0]);

	opts_emit_without(opts, "", &words);
	opts_emit_positional(opts, 0, &words);
	args_free(&kept);
	kept = words;
	opts->argv = kept.word;
}
