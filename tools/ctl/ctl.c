/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl.c - see and steer the clustered mirrors of this node: its arguments. */
#include "tools/ctl/ctl.h"

#include <errno.h>
#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/mirror/vg_policy.h"
#include "tools/ctl/ctl_doctor.h"
#include "tools/ctl/ctl_policy.h"
#include "tools/ctl/ctl_region.h"
#include "tools/ctl/ctl_scrub.h"

#define NAME		"cmirrorctl"
#define TIMEOUT_S	30

/* Of long options: below any letter. */
enum option_nr {
	OPT_JSON = 1, OPT_COLOR, OPT_METRICS, OPT_OUTPUT, OPT_SVG, OPT_REPAIR, OPT_RATE,
	OPT_MIRRORS, OPT_ACTIVATION, OPT_COPY_BUFFERS, OPT_FENCE_AFTER, OPT_IO_DEADLINE, OPT_APPLY,
	OPT_SNAPSHOT_MIRRORS,
	OPT_WAIT, OPT_OLDER_THAN, OPT_FROM,
	OPT_ALL, OPT_CLUSTER, OPT_PREFER, OPT_DELETE,
	OPT_INTERVAL, OPT_COUNT, OPT_OVERWRITE, OPT_YES, OPT_LOCKSPACE, OPT_END
};
#define TAKES(name)	(1u << OPT_##name)

static const struct option longs[] = {
	{"json", no_argument, NULL, OPT_JSON},
	{"all", no_argument, NULL, OPT_ALL},
	{"cluster", no_argument, NULL, OPT_CLUSTER},
	{"color", required_argument, NULL, OPT_COLOR},
	{"openmetrics", no_argument, NULL, OPT_METRICS},
	{"output", required_argument, NULL, OPT_OUTPUT},
	{"svg", required_argument, NULL, OPT_SVG},
	{"repair", no_argument, NULL, OPT_REPAIR},
	{"from", required_argument, NULL, OPT_FROM},
	{"rate", required_argument, NULL, OPT_RATE},
	{"wait", no_argument, NULL, OPT_WAIT},
	{"older-than", required_argument, NULL, OPT_OLDER_THAN},
	{"interval", required_argument, NULL, OPT_INTERVAL},
	{"count", required_argument, NULL, OPT_COUNT},
	{"mirrors", required_argument, NULL, OPT_MIRRORS},
	{"activation", required_argument, NULL, OPT_ACTIVATION},
	{"snapshot-mirrors", required_argument, NULL, OPT_SNAPSHOT_MIRRORS},
	{"copy-buffers", required_argument, NULL, OPT_COPY_BUFFERS},
	{"fence-after", required_argument, NULL, OPT_FENCE_AFTER},
	{"io-deadline", required_argument, NULL, OPT_IO_DEADLINE},
	{"apply", no_argument, NULL, OPT_APPLY},
	{"prefer", no_argument, NULL, OPT_PREFER},
	{"delete", no_argument, NULL, OPT_DELETE},
	{"overwrite", no_argument, NULL, OPT_OVERWRITE},
	{"yes", no_argument, NULL, OPT_YES},
	{"lockspace", required_argument, NULL, OPT_LOCKSPACE},
	{"help", no_argument, NULL, 'h'},
	{"version", no_argument, NULL, 'V'},
	{NULL, 0, NULL, 0},
};

enum names { NAMES_NONE, NAMES_ANY, NAMES_SOME };

static const struct verb {
	const char *name, *second;
	verb_fn *run;
	enum names names;
	unsigned int options;	/* besides --color */
} verbs[] = {
	{"status", NULL, verb_status, NAMES_ANY, TAKES(JSON)},
	{"cluster", NULL, verb_cluster, NAMES_NONE, TAKES(JSON) | TAKES(ALL)},
	{"watch", NULL, verb_watch, NAMES_ANY, TAKES(INTERVAL) | TAKES(COUNT)},
	{"top", NULL, verb_top, NAMES_ANY, TAKES(INTERVAL) | TAKES(COUNT)},
	{"map", NULL, verb_map, NAMES_ANY, TAKES(SVG)},
	{"resync", "start", verb_resync_start, NAMES_SOME, TAKES(FROM) | TAKES(YES)},
	{"resync", "pause", verb_pause, NAMES_ANY, 0},
	{"resync", "resume", verb_resume, NAMES_ANY, 0},
	{"resync", "rate", verb_rate, NAMES_ANY, 0},
	{"scrub", "start", verb_scrub_start, NAMES_ANY,
	 TAKES(WAIT) | TAKES(OLDER_THAN) | TAKES(REPAIR) | TAKES(FROM)},
	{"scrub", "cancel", verb_scrub_cancel, NAMES_ANY, 0},
	{"scrub", "status", verb_scrub_status, NAMES_ANY, TAKES(JSON)},
	{"check", NULL, verb_check, NAMES_SOME, TAKES(REPAIR) | TAKES(RATE) | TAKES(FROM)},
	{"health", NULL, verb_health, NAMES_ANY, TAKES(CLUSTER)},
	{"leg", "offline", verb_leg_offline, NAMES_ANY, 0},
	{"leg", "online", verb_leg_online, NAMES_ANY, TAKES(OVERWRITE)},
	{"replace", NULL, verb_replace, NAMES_ANY, TAKES(YES)},
	{"policy", NULL, verb_policy, NAMES_ANY,
	 TAKES(JSON) | TAKES(MIRRORS) | TAKES(ACTIVATION) | TAKES(COPY_BUFFERS) |
	 TAKES(FENCE_AFTER) | TAKES(IO_DEADLINE) | TAKES(APPLY) | TAKES(SNAPSHOT_MIRRORS)},
	{"domain", NULL, verb_domain, NAMES_ANY, TAKES(JSON) | TAKES(PREFER) | TAKES(DELETE)},
	{"what-if", NULL, verb_what_if, NAMES_ANY, TAKES(JSON) | TAKES(ALL)},
	{"accept-risk", NULL, verb_accept_risk, NAMES_SOME, TAKES(DELETE)},
	{"force-activate", NULL, verb_force_activate, NAMES_SOME, TAKES(YES)},
	{"force-metadata", NULL, verb_force_metadata, NAMES_ANY, TAKES(YES)},
	{"accept-pv", NULL, verb_accept_pv, NAMES_ANY, TAKES(YES)},
	{"rescue", "stop", verb_rescue_stop, NAMES_NONE, 0},
	{"rescue", "overlay", verb_rescue_overlay, NAMES_ANY, TAKES(FROM)},
	{"rescue", "convert", verb_rescue_convert, NAMES_ANY, TAKES(FROM) | TAKES(YES)},
	{"rescue", NULL, verb_rescue, NAMES_ANY, TAKES(FROM)},
	{"confirm-off", NULL, verb_confirm_off, NAMES_SOME, 0},
	{"dismiss", NULL, verb_dismiss, NAMES_SOME, 0},
	{"region", "create", verb_region_create, NAMES_ANY, TAKES(LOCKSPACE)},
	{"region", "join", verb_region_join, NAMES_ANY, 0},
	{"region", "leave", verb_region_leave, NAMES_ANY, 0},
	{"region", "status", verb_region_status, NAMES_NONE, TAKES(JSON)},
	{"doctor", NULL, verb_doctor, NAMES_NONE, TAKES(JSON)},
	{"stats", NULL, verb_stats, NAMES_ANY, TAKES(JSON) | TAKES(METRICS) | TAKES(OUTPUT)},
	{"dump", NULL, verb_raw, NAMES_ANY, TAKES(JSON)},
	{"log", NULL, verb_raw, NAMES_NONE, TAKES(JSON)},
};

static const char help[] =
	"Usage: " NAME " COMMAND [OPTIONS] [VG/LV ...]\n"
	"Monitors and controls the clustered mirrors that are active on this node: those\n"
	"that you name, or all of them.\n\n"
	"  status [--json]           health, sync, legs, nodes and recent events\n"
	"  cluster [--all] [--json]  problems, nodes, arrays and LVs of the whole cluster\n"
	"  health [--cluster]        one line and an exit status, for Nagios or Icinga\n"
	"  watch                     status and map, live\n"
	"  top                       rates of nodes and mirrors, live\n"
	"  map [--svg FILE]          regions: in sync, synchronizing or dirty, by node\n"
	"  resync start --from PV    copy the whole leg on PV over the other legs\n"
	"        [--yes] VG/LV\n"
	"  resync pause|resume       on all nodes\n"
	"  resync rate RATE          of all nodes together: 50M, 1.5G, unlimited\n"
	"  check [--repair] VG/LV    compare the legs, online; --repair has regions that\n"
	"        [--rate RATE]       differ copied from the leg on PV, or else from the\n"
	"        [--from PV]         majority, or else from the first current leg\n"
	"  scrub start [--wait]      have clvmd compare the legs and rewrite bad sectors,\n"
	"        [--older-than DAYS] also of mirrors that are not active on this node\n"
	"        [--repair]          and repair the named mirrors, as check does\n"
	"        [--from PV]\n"
	"  scrub cancel              stop that\n"
	"  scrub status [--json]     progress, and the last result with its date\n"
	"  leg offline PV[,PV...]    stop using the legs on these PVs, on all nodes\n"
	"  leg online PV[,PV...]     take them back, and copy what they have missed;\n"
	"        [--overwrite]       --overwrite discards the data of a diverged leg\n"
	"  replace VG PV[,PV...]     replace these PVs, dead or alive, for all LVs of the\n"
	"        [NEW[,NEW...]]      VG; a PV can be @tag, here and in the other commands\n"
	"  policy VG [--json]        the VG's settings, and its space for mirrors\n"
	"        [--mirrors N]       mirror each new LV as with -m N; 0 ends that\n"
	"        [--activation HOW]  local: on one node; cluster: on all nodes\n"
	"        [--snapshot-mirrors B]\n"
	"                            mirror snapshots too: yes, no or default\n"
	"        [--copy-buffers B]  copy the data of each write: yes, no or default\n"
	"        [--fence-after S]   fence a node that lacks its storage for S seconds\n"
	"        [--io-deadline S]   drop a leg whose array hangs for S seconds\n"
	"        [--apply]           mirror the existing LVs and separate legs, online\n"
	"  domain VG [--json]        its failure domains, and the arrays that PVs report\n"
	"        [NAME PV[,PV...]]   put these PVs into the domain NAME\n"
	"        [--prefer [NAME]]   the site that continues after a split, or none\n"
	"        [--delete NAME]     end that domain\n"
	"  what-if [@ARRAY] [NODE]   what their loss would do to each LV\n"
	"        [--all] [--json]\n"
	"  accept-risk VG/LV         stop warning that it would not survive an array\n"
	"        [--delete]          warn again\n"
	"  force-activate VG/LV PV   activate on the leg on PV, although another leg may\n"
	"        [--yes]             have newer data\n"
	"  force-activate VG         the same for all its mirrors that lack an array,\n"
	"        [--yes]             unless the remaining legs are known to be stale\n"
	"  force-metadata VG PV      continue with the LVM metadata on PV, although\n"
	"        [--yes]             another PV has newer or conflicting metadata\n"
	"  accept-pv VG DEVICE       declare that a PV has moved to the LUN of DEVICE\n"
	"        [--yes]\n"
	"  rescue [VG [--from PV]]   without a cluster: map the LVs read-only\n"
	"  rescue overlay [VG]       the same, but keep writes in memory\n"
	"  rescue stop               remove those devices\n"
	"  rescue convert VG         make what remains of it a writable local VG\n"
	"        [--from PV] [--yes]\n"
	"  confirm-off NODE          confirm that the machine which NODE has replaced is\n"
	"                            off, so that recovery can start\n"
	"  dismiss VG/LV             accept that a repair has left the LV with fewer legs\n"
	"  dismiss VG                accept that a missing VG is gone for good\n"
	"  region create DEVICE...   prepare heartbeat regions for cmirror-dlmd: for the\n"
	"        [--lockspace NAME]  cluster, or for one lockspace\n"
	"  region join DEVICE        start this node's heartbeat in a region\n"
	"  region leave NAME         stop it in a lockspace's region\n"
	"  region status [--json]    heartbeat regions, their members, and lockspaces\n"
	"  doctor [--json]           check this node, and suggest remedies\n"
	"  stats [--json]            counters since cmirrord started\n"
	"  stats --openmetrics [--output FILE]    these and the health, for Prometheus\n"
	"  log [--json]              the newest journal lines, of any level\n"
	"  dump [--json]             everything, for developers\n\n"
	"      --interval SECONDS    between the frames of watch and top (1)\n"
	"      --count N             exit after N frames\n"
	"      --color WHEN          auto, always or never\n"
	"  -h, --help                this text\n"
	"  -V, --version             version\n\n"
	"Exit status: 0; 1 failed; 2 wrong arguments; 3 legs differ, or an LV is at risk.\n"
	"For health: 0 OK; 1 warning; 2 critical; 3 unknown. See cmirrorctl(8).\n";

/* To a monitoring system, our usual exit codes would mean "warning" and "critical". */
static bool is_plugin;

static bool is_plugin_call(char **argv)
{
	while (*++argv)
		for (size_t i = 0; i < CM_ARRAY_COUNT(verbs); i++)
			if (!strcmp(*argv, verbs[i].name))
				return verbs[i].run == verb_health;
	return false;
}

static void __attribute__((noreturn)) usage_error(const char *what, const char *word)
{
	fprintf(stderr, NAME ": %s: %s\nTry '" NAME " --help'.\n", what, word);
	exit(is_plugin ? (int)PLUGIN_UNKNOWN : (int)EXIT_USAGE);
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

/* Returns which were given. */
static unsigned int options_read(int argc, char **argv, struct call *call)
{
	unsigned int given = 0;
	int c;

	while ((c = getopt_long(argc, argv, ":hV", longs, NULL)) != -1) {
		char letter[] = {'-', (char)optopt, '\0'};

		if (c == 'h' || c == 'V')
			exit(fputs(c == 'h' ? help : NAME " " CM_VERSION "\n", stdout) < 0);
		if (c == ':')
			usage_error("a value is missing", argv[optind - 1]);
		/* Within a group of letters the word that getopt has left is not the culprit. */
		if (c == '?')
			usage_error("unknown option", optopt >= OPT_END ? letter :
				    argv[optind - 1]);
		option_take(c, call);
		policy_option_take(c, call);
		given |= 1u << c;
	}
	return given;
}

/* Takes its words from call->names. */
static const struct verb *verb_read(struct call *call)
{
	const char *first = call->names[0], *second;
	const struct verb *verb;

	if (!first)
		usage_error("which command", "status, watch, top, map, resync, check, doctor ...");
	second = call->names[1] ? call->names[1] : "";
	for (verb = verbs; verb < verbs + CM_ARRAY_COUNT(verbs); verb++)
		if (!strcmp(verb->name, first) && (!verb->second || !strcmp(verb->second, second)))
			break;
	if (verb == verbs + CM_ARRAY_COUNT(verbs) && !strcmp(first, "resync"))
		usage_error("resync what", "pause, resume or rate; or start");
	if (verb == verbs + CM_ARRAY_COUNT(verbs) && !strcmp(first, "leg"))
		usage_error("leg needs a subcommand", "offline or online");
	if (verb == verbs + CM_ARRAY_COUNT(verbs) && !strcmp(first, "scrub"))
		usage_error("scrub needs a subcommand", "start, cancel or status");
	if (verb == verbs + CM_ARRAY_COUNT(verbs) && !strcmp(first, "region"))
		usage_error("region needs a subcommand", "create, join, leave or status");
	if (verb == verbs + CM_ARRAY_COUNT(verbs))
		usage_error("unknown command", first);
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

static void call_check(const struct verb *verb, const struct call *call, unsigned int given)
{
	char what[64];

	for (const struct option *option = longs; option->val < OPT_END; option++) {
		(void)snprintf(what, sizeof(what), "--%s is not an option of", option->name);
		if (given & ~(verb->options | TAKES(COLOR)) & 1u << option->val)
			usage_error(what, verb->name);
	}
	if (call->as_json && call->as_metrics)
		usage_error("one of them", "--json, --openmetrics");
	if (call->output && !call->as_metrics)
		usage_error("--output needs", "--openmetrics");
	/* The file would go on saying that it is well, when that mirror has gone. */
	if ((verb->names == NAMES_NONE || call->output || call->is_cluster_wide) && *call->names)
		usage_error("unexpected argument", *call->names);
	if (verb->run == verb_confirm_off && !*call->names)
		usage_error("which node", "its name or id");
	if (verb->run == verb_resync_start && !call->from)
		usage_error("resync start needs the good leg", "--from PV");
	if (!strcmp(verb->name, "rescue") &&
	    (*call->names ? call->names[1] != NULL : call->from || verb->options & TAKES(YES)))
		usage_error("this needs one argument", "VG");
	if (verb->options & TAKES(REPAIR) && call->from && !call->repairs)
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
	if (verb->run == verb_policy &&
	    (!*call->names || call->names[1] || **call->names == '-' || strchr(*call->names, '/')))
		usage_error("policy takes one argument", "VG");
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
	unsigned int given;
	int r;

	(void)screen_open(&call.screen, "auto");
	is_plugin = is_plugin_call(argv);
	given = options_read(argc, argv, &call);
	call.names = argv + optind;
	verb = verb_read(&call);
	call_check(verb, &call, given);
	r = verb->run(&call, &err);
	if (r >= 0 && (fflush(stdout) || ferror(stdout))) {
		cm_err_set(&err, "cannot write the output: %s", cm_strerror(-errno));
		r = -EIO;
	}
	if (r >= 0)
		return r;
	fprintf(stderr, NAME ": %s\n", call_error(r, &err));
	return is_plugin ? (int)PLUGIN_UNKNOWN : (int)EXIT_FAILED;
}
