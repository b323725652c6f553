/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_commit_check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/assert.h"
#include "lib/daemon/alarm.h"
#include "lib/locking/lvmlockd.h"
#include "lib/lvm/lvm_plain.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"

#define UNKNOWN_BYTES		64
#define DEVICE_OPTIONS		"config commandprofile devices devicesfile nohints"
#define NO_COMMIT_OPTIONS	"activate refresh monitor poll lockstart lockstop"
/* These can be combined with the former. */
#define COMMIT_OPTIONS		OPTS_LV_PROPERTIES " resync cachemode cachepolicy cachesettings " \
	"compression deduplication discards errorwhenfull integritysettings maxrecoveryrate " \
	"minrecoveryrate vdosettings writebehind writemostly zero"

/* LVM itself refuses the commits of all other commands while a PV is missing. */
static const struct {
	const char *name;
	const struct opt_def *defs;	/* at least the options that are examined here */
} commands[] = {
	{ "lvchange", opt_defs_lvchange }, { "lvconvert", opt_defs_lvconvert },
	{ "lvremove", opt_defs_lvremove }, { "vgchange", opt_defs_vgchange },
	{ "vgck", opt_defs_vgreduce }, { "vgextend", opt_defs_vgreduce },
	{ "vgimport", opt_defs_vgremove }, { "vgreduce", opt_defs_vgreduce },
	{ "vgremove", opt_defs_vgremove },
};

/* These need no check, but a flush. They too overwrite the old text that shows a restored PV. */
static const char *const other_commits[] = {
	"lvcreate", "lvextend", "lvreduce", "lvrename", "lvresize", "pvchange", "pvmove",
	"pvresize", "vgexport", "vgmerge", "vgrename", "vgsplit",
};

static char *check_arg_build(const struct opts *opts)
{
	struct args words = ARGS_EMPTY;
	size_t size = sizeof("words=");
	char *arg, *end;

	opts_emit_only(opts, DEVICE_OPTIONS, &words);
	for (size_t i = 0; i < words.count; i++)
		size += strlen(words.word[i]) + 1;
	arg = cmlvm_alloc(size, 1);
	end = stpcpy(arg, "words=");
	for (size_t i = 0; i < words.count; i++)
		end = stpcpy(stpcpy(end, words.word[i]), "\f");
	args_free(&words);
	return arg;
}

bool commit_check_start(struct worker_client *check, const char *vg, const struct opts *opts)
{
	char *arg = check_arg_build(opts);
	struct cm_errmsg err;
	int r = worker_client_start(check, "commit-check", vg, arg, &err);

	if (r)
		(void)fprintf(stderr, "  Cannot change %s: %s.\n", vg, err.text);
	free(arg);
	return !r;
}

/* Returns the copy of @argv that @opts refers to; free() it. */
static char **argv_parse(const struct opt_def *defs, char *const *argv, struct opts *opts,
			 char unknown[UNKNOWN_BYTES])
{
	size_t argc = 0;
	char **copy;

	while (argv[argc])
		argc++;
	copy = cmlvm_alloc(argc + 1, sizeof(*copy));
	memcpy(copy, argv, argc * sizeof(*copy));
	opts_parse_known(defs, (int)argc, copy, opts, unknown, UNKNOWN_BYTES);
	return copy;
}

/* Returns whether the command needs the proxy. */
static bool relay_plan(char *const *argv, struct lock_relay *relay)
{
	const struct opt_def *defs = NULL;
	bool is_vgck = !strcmp(argv[0], "vgck"), checks_all, is_test, commits;
	char unknown[UNKNOWN_BYTES];
	struct alarm alarm;
	struct opts opts;
	char **copy;

	for (size_t i = 0; i < CM_ARRAY_COUNT(commands); i++)
		if (!strcmp(argv[0], commands[i].name))
			defs = commands[i].defs;
	checks_all = alarm_find_in_vg(ALARM_METADATA_FORKED, NULL, &alarm) ||
		     alarm_find_in_vg(ALARM_DUPLICATE_PV, NULL, &alarm);
	relay->reuses_extents = lvm_plain_reuses_extents(argv[0]);
	commits = defs;
	for (size_t i = 0; i < CM_ARRAY_COUNT(other_commits); i++)
		commits |= !strcmp(argv[0], other_commits[i]);
	commits &= !relay->is_plain;
	if (!defs && !checks_all && !relay->reuses_extents && !commits)
		return false;
	for (char *const *word = argv; *word; word++)	/* --updatemetadata */
		relay->commits_under_shared_lock |= is_vgck && !strncmp(*word, "--u", 3);
	copy = argv_parse(defs ? defs : opt_defs_vgreduce, argv, &opts, unknown);
	is_test = defs && opts_has(&opts, "test");
	relay->may_commit = !opts_has_any(&opts, NO_COMMIT_OPTIONS) || *unknown ||
			    opts_has_any(&opts, COMMIT_OPTIONS);
	commits &= relay->may_commit || !defs;
	relay->marks_rollback = commits;
	relay->may_commit &= (defs || checks_all) && !relay->is_plain;
	relay->check_arg = check_arg_build(&opts);
	opts_free(&opts);
	free(copy);
	return !is_test && (commits || relay->reuses_extents || checks_all);
}

static bool arm(char *const *argv, struct lock_relay relay)
{
	bool is_ready = !relay_plan(argv, &relay) || lock_proxy_start(relay);

	free(relay.check_arg);
	return is_ready;
}

bool commit_check_arm(char *const *argv)
{
	return arm(argv, (struct lock_relay){ .is_plain = false });
}

bool commit_check_arm_plain(char *const *argv)
{
	return arm(argv, (struct lock_relay){ .is_plain = true });
}

static const struct opt_def *unlocked_defs(const char *command)
{
	if (!strcmp(command, "vgcreate"))
		return opt_defs_vgcreate;
	return !strcmp(command, "vgcfgrestore") ? opt_defs_vgcfgrestore : NULL;
}

bool commit_is_unlocked(char *const *argv)
{
	return unlocked_defs(argv[0]) && !access(LVMLOCKD_SOCKET, F_OK);
}

void commit_flush_unlocked(char *const *argv)
{
	char unknown[UNKNOWN_BYTES];
	struct opts opts;
	char **copy = argv_parse(unlocked_defs(argv[0]), argv, &opts, unknown);
	char *arg = check_arg_build(&opts);

	if (opts.positional_count && !opts_has_any(&opts, "help longhelp version test list"))
		lock_relay_flush(basename(opts.positional[0]), arg);
	free(arg);
	opts_free(&opts);
	free(copy);
}

bool commit_check_extents(const char *vg, const struct opts *opts)
{
	char *arg = check_arg_build(opts);
	struct cm_errmsg err;
	int r = lock_relay_check_extents(vg, arg, &err);

	if (r)
		(void)fprintf(stderr, "  Cannot change %s: %s.\n", vg, err.text);
	free(arg);
	return !r;
}

void commit_check_rollback(const char *vg, const struct opts *opts)
{
	char *arg = check_arg_build(opts);

	lock_relay_mark_rollback(vg, arg);
	free(arg);
}
