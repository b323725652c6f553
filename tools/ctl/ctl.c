/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl.c - see and steer the clustered mirrors of this node: its arguments. */
#include "tools/ctl/ctl.h"

#include <errno.h>
#include <getopt.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/mirror/vg_policy.h"
#include "tools/ctl/ctl_policy.h"
#include "tools/ctl/ctl_verbs.h"

#define TIMEOUT_S	30
#define LONG_BASE	256	/* getopt's values for long options are above any letter */

/* Even an error in an option before its name must have the exit status of health. */
static void plugin_call_detect(char **argv)
{
	while (*++argv)
		VERB_EACH(verb) {
			if (strcmp(*argv, verb->name) != 0)
				continue;
			if (verb->run == verb_health)
				usage_verb_set(verb);
			return;
		}
}

static double number_read(const char *text, double least, double most, const char *what)
{
	char *end;
	double value = strtod(text, &end);

	if (end == text || *end || !(value >= least && value <= most))
		usage_error(what, text);
	return value;
}

static void rate_read(const char *text, struct call *call)
{
	if (!rate_parse(text, &call->rate_bytes_s))
		usage_error("a rate is like 50M, from 1K to 1T, or unlimited", text);
}

static void policy_option_take(int nr, struct call *call)
{
	call->applies |= nr == OPT_APPLY;
	call->prefers |= nr == OPT_PREFER;
	call->removes |= nr == OPT_DELETE;
	if (nr == OPT_MIRRORS) {
		call->sets_mirrors = true;
		call->mirrors = (unsigned int)(*optarg - '0');
		if (call->mirrors >= MIR_LEGS_MAX || optarg[1])
			usage_error("--mirrors is from 0 to 7", optarg);
	}
	if (nr == OPT_ACTIVATION) {
		call->activation = optarg;
		if (strcmp(optarg, "local") != 0 && strcmp(optarg, "cluster") != 0)
			usage_error("--activation is local or cluster", optarg);
	}
	if (nr == OPT_IO_DEADLINE) {
		call->sets_deadline = true;
		call->io_deadline_s = vg_policy_seconds_parse(optarg, POLICY_DEADLINE_MIN_S);
		if (!call->io_deadline_s && strcmp(optarg, "0") != 0)
			usage_error("--io-deadline is from 5 to 3600 seconds, or 0", optarg);
	}
	if (nr == OPT_FENCE_AFTER) {
		call->sets_fence = true;
		call->fence_after_s = vg_policy_seconds_parse(optarg, POLICY_FENCE_MIN_S);
		if (!call->fence_after_s && strcmp(optarg, "0") != 0)
			usage_error("--fence-after is from 20 to 3600 seconds, or 0", optarg);
	}
	if (nr == OPT_THIN) {
		call->thin = optarg;
		if (strcmp(optarg, "yes") != 0 && strcmp(optarg, "no") != 0)
			usage_error("--thin is yes or no", optarg);
	}
	if (nr == OPT_COPY_BUFFERS || nr == OPT_SNAPSHOT_MIRRORS) {
		*(nr == OPT_COPY_BUFFERS ? &call->copy_buffers : &call->snapshot_mirrors) = optarg;
		if (strcmp(optarg, "yes") != 0 && strcmp(optarg, "no") != 0 &&
		    strcmp(optarg, "default") != 0)
			usage_error(nr == OPT_COPY_BUFFERS ?
				    "--copy-buffers is yes, no or default" :
				    "--snapshot-mirrors is yes, no or default", optarg);
	}
}

static void option_take(int nr, struct call *call)
{
	call->as_json |= nr == OPT_JSON;
	call->shows_all |= nr == OPT_ALL;
	call->is_cluster_wide |= nr == OPT_CLUSTER;
	call->as_metrics |= nr == OPT_METRICS;
	call->is_dry_run |= nr == OPT_DRY_RUN;
	call->erases |= nr == OPT_ERASE;
	call->repairs |= nr == OPT_REPAIR;
	call->overwrites |= nr == OPT_OVERWRITE;
	call->is_confirmed |= nr == OPT_YES;
	if (nr == OPT_COLOR && !screen_open(&call->screen, optarg))
		usage_error("--color is auto, always or never", optarg);
	if (nr == OPT_OUTPUT)
		call->output = optarg;
	if (nr == OPT_LOCKSPACE)
		call->lockspace = optarg;
	if (nr == OPT_FROM && (call->from || !*optarg))
		usage_error("--from takes one PV or @tag", optarg);
	if (nr == OPT_FROM)
		call->from = optarg;
	if (nr == OPT_WAIT)
		call->waits = true;
	if (nr == OPT_OLDER_THAN)
		call->older_than_days = (unsigned int)number_read(optarg, 1, 3650,
					"--older-than is from 1 to 3650 days");
	call->is_local |= nr == OPT_LOCAL;
	if (nr == OPT_TIMEOUT)
		call->report_timeout_s = (unsigned int)number_read(optarg, 1, 500,
					"--timeout is from 1 to 500 seconds");
	if (nr == OPT_SVG)
		call->svg = optarg;
	if (nr == OPT_RATE)
		rate_read(optarg, call);
	if (nr == OPT_INTERVAL)
		call->interval_ms = (unsigned int)(1000 * number_read(optarg, 0.1, 3600,
					"--interval is from 0.1 to 3600 seconds"));
	if (nr == OPT_COUNT)
		call->count = (unsigned int)number_read(optarg, 1, 1e9, "--count is 1 or more");
}

/* Sets @given for each option. Returns whether the help is wanted. */
static bool options_read(int argc, char **argv, struct call *call, bool given[OPT_END])
{
	struct option longs[OPT_END + 2] = {
		{"help", no_argument, NULL, 'h'}, {"version", no_argument, NULL, 'V'},
	};
	bool wants_help = false;
	int c;

	for (int nr = OPT_NONE + 1; nr < OPT_END; nr++)
		longs[nr + 1] = (struct option){ctl_options[nr].name,
			ctl_options[nr].value ? required_argument : no_argument, NULL,
			LONG_BASE + nr};
	while ((c = getopt_long(argc, argv, ":hV", longs, NULL)) != -1) {
		char letter[] = {'-', (char)optopt, '\0'};

		wants_help |= c == 'h';
		if (c > LONG_BASE)
			given[c - LONG_BASE] = true;
		if (wants_help)
			continue;
		if (c == 'V')
			exit(fputs(CTL_NAME " " CM_VERSION "\n", stdout) < 0);
		if (c == ':')
			usage_error("a value is missing", argv[optind - 1]);
		/* Within a group of letters the word that getopt has left is not the culprit. */
		if (c == '?')
			usage_error("unknown option", optopt && optopt < LONG_BASE ? letter :
				    argv[optind - 1]);
		option_take(c - LONG_BASE, call);
		policy_option_take(c - LONG_BASE, call);
	}
	return wants_help;
}

static void __attribute__((noreturn)) unknown_command(const char *first)
{
	char what[64], subcommands[128];

	help_subcommands(first, subcommands, sizeof(subcommands));
	if (!*subcommands)
		usage_error("unknown command", first);
	(void)snprintf(what, sizeof(what), "%s needs a subcommand", first);
	usage_error(what, subcommands);
}

/* Takes its words from call->names. */
static const struct verb *verb_read(struct call *call)
{
	const char *first = call->names[0];
	const struct verb *verb;

	if (!first)
		usage_error("which command", "status, watch, top, map, resync, check, doctor ...");
	verb = verb_find(first, call->names[1]);
	if (!verb)
		unknown_command(first);
	usage_verb_set(verb);
	call->verb = verb->name;
	call->shows_alarms = verb->run == verb_status || verb->run == verb_watch ||
			     verb->run == verb_stats || verb->run == verb_health;
	call->names += verb->second ? 2 : 1;
	if (verb->run == verb_rate && !*call->names)
		usage_error("which rate", "50M, 1.5G, unlimited");
	if (verb->run == verb_rate)
		rate_read(*call->names++, call);
	if (!strcmp(first, "leg") && !*call->names)
		usage_error("missing argument", "PV");
	if (!strcmp(first, "leg"))
		call->devices = *call->names++;
	return verb;
}

static void domain_call_check(const struct call *call)
{
	size_t count = 0;
	bool is_valid;

	while (call->names[count] && *call->names[count] != '-')
		count++;
	if (call->prefers)
		is_valid = !call->removes && (count == 1 || count == 2);
	else
		is_valid = call->removes ? count == 2 : count == 1 || count == 3;
	if (!is_valid || call->names[count] || strchr(*call->names, '/'))
		usage_error("domain takes",
			    "VG [NAME PV[,PV...] | --prefer [NAME] | --delete NAME]");
}

static void call_check(const struct verb *verb, const struct call *call, const bool given[OPT_END])
{
	char what[64];

	for (enum option_nr nr = OPT_NONE + 1; nr < OPT_END; nr++) {
		(void)snprintf(what, sizeof(what), "--%s is not an option of",
			       ctl_options[nr].name);
		if (given[nr] && !verb_takes(verb, nr))
			usage_error(what, verb->name);
	}
	if (call->as_json && call->as_metrics)
		usage_error("one of them", "--json, --openmetrics");
	if (verb->run == verb_stats && call->output && !call->as_metrics)
		usage_error("--output needs", "--openmetrics");
	/* The file would go on saying that it is well, when that mirror has gone. */
	if ((verb->names == NAMES_NONE || call->output || call->is_cluster_wide) && *call->names)
		usage_error("unexpected argument", *call->names);
	if (verb->run == verb_confirm_off && !*call->names)
		usage_error("which node", "its name or id");
	if (verb->run == verb_resync_start && !call->from)
		usage_error("resync start needs the good leg", "--from PV");
	if (!strcmp(verb->name, "rescue") &&
	    (*call->names ? call->names[1] != NULL : call->from || verb_takes(verb, OPT_YES)))
		usage_error("this needs one argument", "VG");
	if (verb_takes(verb, OPT_REPAIR) && call->from && !call->repairs)
		usage_error("--from needs", "--repair");
	if (call->repairs && call->older_than_days)
		usage_error("one of them", "--repair, --older-than");
	if ((verb->names == NAMES_SOME || call->repairs) && !*call->names)
		usage_error("which mirror", "VG/LV");
	if (verb->run == verb_force_activate &&
	    (call->names[1] ? call->names[2] : strchr(*call->names, '/')))
		usage_error("force-activate takes a VG, or two arguments", "VG/LV PV");
	if (verb->run == verb_replace &&
	    (!*call->names || !call->names[1] || (call->names[2] && call->names[3])))
		usage_error("replace takes two or three arguments", "VG PV[,PV...] [NEW[,NEW...]]");
	if ((verb->run == verb_policy || verb->run == verb_snapshot_sets) &&
	    (!*call->names || call->names[1] || **call->names == '-' || strchr(*call->names, '/')))
		usage_error(verb->run == verb_policy ? "policy takes one argument" :
			    "snapshot-sets takes one argument", "VG");
	if (verb->run == verb_domain)
		domain_call_check(call);
	if (call->as_json && call->applies)
		usage_error("one of them", "--json, --apply");
	if (verb->run == verb_force_metadata &&
	    (!*call->names || !call->names[1] || call->names[2]))
		usage_error("force-metadata takes two arguments", "VG PV");
	if (verb->run == verb_accept_pv && (!*call->names || !call->names[1] || call->names[2]))
		usage_error("accept-pv takes two arguments", "VG DEVICE");
}

int main(int argc, char **argv)
{
	struct call call = {.socket = CMIRRORD_SOCKET, .timeout_s = TIMEOUT_S, .interval_ms = 1000};
	struct cm_errmsg err = {.text = ""};
	const struct verb *verb;
	bool given[OPT_END] = {false}, wants_help;
	int r;

	/* If our caller ignores it, a command that has failed would leave no exit status. */
	(void)signal(SIGCHLD, SIG_DFL);
	if (argc > 1 && !strcmp(argv[1], "--complete")) {
		completion_print(stdout, argv + 2);
		return EXIT_OK;
	}
	(void)screen_open(&call.screen, "auto");
	plugin_call_detect(argv);
	wants_help = options_read(argc, argv, &call, given);
	call.names = argv + optind;
	if (*call.names && !strcmp(*call.names, "help")) {
		wants_help = true;
		call.names++;
	}
	if (wants_help) {
		help_print(stdout, call.names, given[OPT_ALL]);
		return fflush(stdout) ? EXIT_FAILED : EXIT_OK;
	}
	verb = verb_read(&call);
	call_check(verb, &call, given);
	r = verb->run(&call, &err);
	if (r >= 0 && (fflush(stdout) || ferror(stdout))) {
		cm_err_set(&err, "cannot write the output: %s", cm_strerror(-errno));
		r = -EIO;
	}
	if (r >= 0)
		return r;
	fprintf(stderr, CTL_NAME ": %s\n", call_error(r, &err));
	return verb->run == verb_health ? (int)PLUGIN_UNKNOWN : (int)EXIT_FAILED;
}
