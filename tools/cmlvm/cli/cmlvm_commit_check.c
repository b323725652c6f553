/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_commit_check.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/alarm.h"
#include "lib/locking/lvmlockd.h"
#include "lib/lvm/lvm_plain.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"

#define DEVICE_OPTIONS		"config commandprofile devices devicesfile nohints"
#define NO_COMMIT_OPTIONS	"activate refresh monitor poll lockstart lockstop"
/* These can be combined with the former. */
#define COMMIT_OPTIONS		OPTS_LV_PROPERTIES " resync cachemode cachepolicy cachesettings " \
	"compression deduplication discards errorwhenfull integritysettings maxrecoveryrate " \
	"minrecoveryrate vdosettings writebehind writemostly zero"

/* LVM itself refuses the commits of all other commands while a PV is missing. */
#define PARTIAL_COMMITS "lvchange lvconvert lvpoll lvremove vgchange vgck vgextend vgimport " \
	"vgreduce vgremove"
/* These need no check, but a flush. They too overwrite the old text that shows a restored PV. */
#define OTHER_COMMITS "lvcreate lvextend lvreduce lvrename lvresize pvchange pvmove pvresize " \
	"vgexport vgmerge vgrename vgsplit"

static bool has_failed_lookup, expects_question;
static struct args known_vgs;

void commit_check_note_lookup(const char *vg)
{
	has_failed_lookup |= !vg;
	if (vg)
		args_add_once(&known_vgs, vg);
}

void commit_check_forget_failure(void)
{
	has_failed_lookup = false;
}

void commit_check_expect_question(void)
{
	expects_question = true;
}

static char *check_arg_build(const struct opts *opts)
{
	ARGS_AUTO words = {};
	size_t size = sizeof("words=");
	char *arg, *end;

	opts_emit_only(opts, DEVICE_OPTIONS, &words);
	for (size_t i = 0; i < words.count; i++)
		size += strlen(words.word[i]) + 1;
	arg = cmlvm_alloc(size, 1);
	end = stpcpy(arg, "words=");
	for (size_t i = 0; i < words.count; i++)
		end = stpcpy(stpcpy(end, words.word[i]), "\f");
	return arg;
}

int commit_start(struct worker_client *worker, const char *vg, struct commit_plan plan,
		 const struct opts *opts, struct cm_errmsg *err)
{
	char *arg = check_arg_build(opts);
	int r = commit_worker_start(worker, vg, plan, arg, getpid(), err);

	free(arg);
	return r;
}

/* Returns whether the command needs the proxy. */
static bool relay_plan(char *const *argv, struct lock_relay *relay)
{
	bool is_checked = words_hold(PARTIAL_COMMITS, argv[0]), is_vgck = !strcmp(argv[0], "vgck");
	bool commits = !relay->is_plain && (is_checked || words_hold(OTHER_COMMITS, argv[0]));
	bool checks_all = commit_check_is_alarmed(), is_test, may_commit;
	struct opts opts;

	relay->plan.use = lvm_plain_extent_use(argv[0]);
	relay->has_failed_lookup = commits && has_failed_lookup;
	relay->known_vgs = known_vgs.word;
	for (char *const *word = argv; *word; word++)	/* --updatemetadata */
		relay->commits_under_shared_lock |= is_vgck && !strncmp(*word, "--u", 3);
	opts_parse(opt_defs_of(argv[0]), (char **)argv, &opts);
	is_test = is_checked && opts_has(&opts, "test");
	may_commit = !is_checked || !opts_has_any(&opts, NO_COMMIT_OPTIONS) || *opts.unknown ||
		     opts_has_any(&opts, COMMIT_OPTIONS);
	relay->marks_rollback = commits && may_commit;
	relay->plan.proof = may_commit && (is_checked || checks_all) && !relay->is_plain ?
			    PROOF_BY_CHECK : PROOF_BY_LVM;
	relay->check_arg = check_arg_build(&opts);
	/* Not an activation by vgchange, which admits ^C throughout as if it asked a question. */
	relay->may_ask = relay->is_plain || (commits && may_commit) || expects_question;
	relay->is_unchecked = !relay->plan.use && (relay->is_plain ||
			      (!relay->marks_rollback && !checks_all && !relay->has_failed_lookup));
	opts_free(&opts);
	return !is_test && (relay->may_ask || !relay->is_unchecked);
}

bool commit_check_is_alarmed(void)
{
	struct alarm alarm;

	return alarm_find_in_vg(ALARM_METADATA_FORKED, NULL, &alarm) ||
	       alarm_find_in_vg(ALARM_DUPLICATE_PV, NULL, &alarm);
}

static bool arm(char *const *argv, struct lock_relay relay)
{
	bool is_ready = !relay_plan(argv, &relay) || lock_proxy_start(relay) || relay.is_unchecked;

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

bool commit_is_unlocked(char *const *argv)
{
	return words_hold("vgcreate vgcfgrestore", argv[0]) && !access(LVMLOCKD_SOCKET, F_OK);
}

void commit_flush_unlocked(char *const *argv)
{
	struct worker_client worker;
	struct cm_errmsg err;
	struct opts opts;

	opts_parse(opt_defs_of(argv[0]), (char **)argv, &opts);
	if (opts.positional_count && !opts_has_any(&opts, "help longhelp version test list")) {
		if (commit_start(&worker, basename(opts.positional[0]),
				 (struct commit_plan){ .proof = PROOF_BY_LVM }, &opts, &err))
			(void)fprintf(stderr, "  WARNING: This change is not flushed: %s.\n",
				      err.text);
		else
			worker_client_end(&worker);
	}
	opts_free(&opts);
}

void commit_check_rollback(const char *vg, const struct opts *opts)
{
	char *arg = check_arg_build(opts);

	lock_relay_mark_rollback(vg, arg);
	free(arg);
}

void commit_check_unlocked_rollback(const char *vg, const struct opts *opts)
{
	char *arg = check_arg_build(opts);

	worker_client_try("unlocked-rollback", vg, arg);
	free(arg);
}

void commit_check_forced_lock_type(const struct opts *opts)
{
	const char *lockopt = opts_value(opts, "lockopt");

	if (opts_has(opts, "locktype") && lockopt && strstr(lockopt, "force") &&
	    !opts_has(opts, "test") && opts->positional_count == 1)
		commit_check_unlocked_rollback(basename(opts->positional[0]), opts);
}
