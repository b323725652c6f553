/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_verbs.c - the commands and options of cmirrorctl. */
#include "tools/ctl/ctl_verbs.h"

#include <string.h>

#include "tools/ctl/ctl_doctor.h"
#include "tools/ctl/ctl_policy.h"
#include "tools/ctl/ctl_region.h"
#include "tools/ctl/ctl_scrub.h"

#define RATES		"10M|100M|1G|unlimited"
#define PVS		":file|:array"
#define JSON		{OPT_JSON, "print one line of JSON"}
#define YES		{OPT_YES, "do not ask for confirmation"}
#define INTERVAL	{OPT_INTERVAL, "the time between frames; the default is 1"}
#define COUNT		{OPT_COUNT, "exit after N frames"}
#define REPAIR_FROM	{OPT_FROM, "repair from the leg on PV"}
#define RESCUE_FROM	{OPT_FROM, "use the legs on these PVs"}
#define ACTIVE_MIRRORS	"The default is all mirrors that are active on this node.\n"
#define PV_FORMS	"A PV is a path, a UUID, or @TAG for all PVs with that tag.\n"

const struct ctl_option ctl_options[OPT_END] = {
	[OPT_ACTIVATION] = {"activation", "HOW", "local|cluster"},
	[OPT_ALL] = {"all", NULL, NULL},
	[OPT_APPLY] = {"apply", NULL, NULL},
	[OPT_CLUSTER] = {"cluster", NULL, NULL},
	[OPT_COLOR] = {"color", "WHEN", "auto|always|never"},
	[OPT_COPY_BUFFERS] = {"copy-buffers", "WORD", "yes|no|default"},
	[OPT_COUNT] = {"count", "N", NULL},
	[OPT_DELETE] = {"delete", NULL, NULL},
	[OPT_DRY_RUN] = {"dry-run", NULL, NULL},
	[OPT_FENCE_AFTER] = {"fence-after", "SECONDS", NULL},
	[OPT_FROM] = {"from", "PV", PVS},
	[OPT_INTERVAL] = {"interval", "SECONDS", NULL},
	[OPT_IO_DEADLINE] = {"io-deadline", "SECONDS", NULL},
	[OPT_JSON] = {"json", NULL, NULL},
	[OPT_LOCAL] = {"local", NULL, NULL},
	[OPT_LOCKSPACE] = {"lockspace", "NAME", NULL},
	[OPT_METRICS] = {"openmetrics", NULL, NULL},
	[OPT_MIRRORS] = {"mirrors", "N", "0|1|2|3|4|5|6|7"},
	[OPT_OLDER_THAN] = {"older-than", "DAYS", NULL},
	[OPT_OUTPUT] = {"output", "FILE", ":file"},
	[OPT_OVERWRITE] = {"overwrite", NULL, NULL},
	[OPT_PREFER] = {"prefer", NULL, NULL},
	[OPT_RATE] = {"rate", "RATE", RATES},
	[OPT_REPAIR] = {"repair", NULL, NULL},
	[OPT_SNAPSHOT_MIRRORS] = {"snapshot-mirrors", "WORD", "yes|no|default"},
	[OPT_SVG] = {"svg", "FILE", ":file"},
	[OPT_TIMEOUT] = {"timeout", "SECONDS", NULL},
	[OPT_WAIT] = {"wait", NULL, NULL},
	[OPT_YES] = {"yes", NULL, NULL},
};

const struct verb ctl_verbs[] = {
	{"cluster", .run = verb_cluster, .group = GROUP_MONITOR, .is_featured = true,
	 .summary = "show the problems, nodes, arrays and LVs of the cluster",
	 .details = "It takes no lock. The exit status is 0 whatever the problems are.\n",
	 .options = {{OPT_ALL, "list every array, PV and LV, and recent events"}, JSON}},
	{"status", .run = verb_status, .names = NAMES_ANY, .group = GROUP_MONITOR,
	 .is_featured = true, .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "show the health, sync and legs of this node's mirrors",
	 .details = ACTIVE_MIRRORS, .options = {JSON}},
	{"health", .run = verb_health, .names = NAMES_ANY, .group = GROUP_MONITOR,
	 .is_featured = true, .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "give one line and an exit status, for Nagios or Icinga",
	 .details = ACTIVE_MIRRORS "A named mirror must be active.\n"
		    "Exit status: 0 OK; 1 warning; 2 critical; 3 unknown.\n",
	 .options = {{OPT_CLUSTER, "check all nodes, arrays and LVs"}}},
	{"doctor", .run = verb_doctor, .group = GROUP_MONITOR, .is_featured = true,
	 .summary = "check this node's configuration, and suggest remedies",
	 .details = "It changes nothing. The exit status is 1 if it finds a problem.\n",
	 .options = {JSON}},
	{"what-if", .run = verb_what_if, .names = NAMES_ANY, .group = GROUP_MONITOR,
	 .is_featured = true, .arguments = "[@ARRAY | PV | NODE]...",
	 .completion = ":array|:node ...",
	 .summary = "predict what the loss of arrays or nodes does to each LV",
	 .details = "It changes nothing. The exit status is 3 if some LV would not continue.\n",
	 .options = {{OPT_ALL, "list every LV"}, JSON}},
	{"snapshot-sets", .run = verb_snapshot_sets, .names = NAMES_ANY, .group = GROUP_MONITOR,
	 .arguments = "VG", .completion = ":vg", .summary = "list the snapshot sets of a VG",
	 .details = "lvcreate creates one if it gets several origins; see cmlvm(8).\n"
		    "lvconvert and lvremove take its tag.\n",
	 .options = {JSON}},
	{"watch", .run = verb_watch, .names = NAMES_ANY, .group = GROUP_MONITOR,
	 .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "show the status and the map, live",
	 .details = ACTIVE_MIRRORS "Press q to exit.\n", .options = {INTERVAL, COUNT}},
	{"top", .run = verb_top, .names = NAMES_ANY, .group = GROUP_MONITOR,
	 .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "show the rates of nodes and mirrors, live",
	 .details = ACTIVE_MIRRORS "Press q to exit.\n", .options = {INTERVAL, COUNT}},
	{"map", .run = verb_map, .names = NAMES_ANY, .group = GROUP_MONITOR,
	 .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "draw the regions: in sync, synchronizing or dirty, by node",
	 .details = ACTIVE_MIRRORS,
	 .options = {{OPT_SVG, "write the map of one mirror as SVG; - is stdout"}}},
	{"stats", .run = verb_stats, .names = NAMES_ANY, .group = GROUP_MONITOR,
	 .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "print the counters since cmirrord started", .details = ACTIVE_MIRRORS,
	 .options = {JSON, {OPT_METRICS, "print them and the health for Prometheus"},
		     {OPT_OUTPUT, "with --openmetrics, replace FILE atomically"}}},
	{"notify", "test", .run = verb_notify_test, .group = GROUP_MONITOR,
	 .summary = "send a test mail, and call the program, from this node",
	 .details = "Set notify_mail or notify_program in cmirror.conf(5) on every node.\n"},
	{"notify", "status", .run = verb_notify_status, .group = GROUP_MONITOR,
	 .summary = "show which node sends notifications, and what it has sent"},
	{"notify", "monitor", .run = verb_notify_monitor, .group = GROUP_MONITOR,
	 .summary = "announce findings as they begin and end; a service",
	 .details = "cmirror-notify.service runs this on every node.\n"},

	{"setup", "luns", .run = verb_setup_luns, .names = NAMES_ANY, .group = GROUP_CONFIGURE,
	 .arguments = "NODE...", .completion = ":node ...",
	 .summary = "list the blank LUNs that all these nodes see, by array"},
	{"setup", "fence-test", .run = verb_setup_fence_test, .names = NAMES_ANY,
	 .group = GROUP_CONFIGURE, .arguments = "PLAN [NODE...]", .completion = ":file :node ...",
	 .summary = "prove fencing: have the cluster reset each node in turn",
	 .details = "The node that runs the command is last, and its reset ends the session.\n",
	 .options = {YES}},
	{"setup", "facts", .run = verb_setup_facts, .group = GROUP_CONFIGURE,
	 .summary = "describe this node to the setup that runs on another"},
	{"setup", .run = verb_setup, .names = NAMES_ANY, .group = GROUP_CONFIGURE,
	 .is_featured = true, .arguments = "[PLAN]", .completion = ":file",
	 .summary = "build a cluster over ssh, or add nodes and LUNs to it",
	 .details = "Without a PLAN file, it asks. It checks everything before the first change.\n",
	 .options = {{OPT_DRY_RUN, "show the changes, and make none"}}},
	{"policy", .run = verb_policy, .names = NAMES_ANY, .group = GROUP_CONFIGURE,
	 .is_featured = true, .arguments = "VG", .completion = ":vg",
	 .summary = "show or set a VG's policy, and its space for mirrors",
	 .options = {{OPT_MIRRORS, "mirror each new LV as with -m N; 0 ends that"},
		     {OPT_ACTIVATION, "local: on one node; cluster: on all nodes"},
		     {OPT_SNAPSHOT_MIRRORS, "mirror snapshots too: yes, no or default"},
		     {OPT_COPY_BUFFERS, "copy the data of each write: yes, no or default"},
		     {OPT_FENCE_AFTER, "fence a node that lacks its storage for so long"},
		     {OPT_IO_DEADLINE, "drop a leg whose array hangs for so long"},
		     {OPT_APPLY, "mirror the existing LVs and separate legs, online"}, JSON}},
	{"domain", .run = verb_domain, .names = NAMES_ANY, .group = GROUP_CONFIGURE,
	 .arguments = "VG [NAME [PV[,PV...]]]", .completion = ":vg :domain " PVS,
	 .summary = "show or change a VG's failure domains",
	 .details = "With NAME and PVs, it puts these PVs into the domain NAME.\n" PV_FORMS,
	 .options = {{OPT_PREFER, "continue in NAME after a split; without NAME, unset"},
		     {OPT_DELETE, "end the domain NAME"}, JSON}},
	{"accept-risk", .run = verb_accept_risk, .names = NAMES_SOME, .group = GROUP_CONFIGURE,
	 .arguments = "VG/LV|KIND...", .completion = ":lv ...",
	 .summary = "stop warning of a risk that is deliberate",
	 .details = "VG/LV: that it would not survive an array. KIND: a risk that health or\n"
		    "the doctor names.\n",
	 .options = {{OPT_DELETE, "warn again"}}},
	{"region", "create", .run = verb_region_create, .names = NAMES_ANY,
	 .group = GROUP_CONFIGURE, .arguments = "DEVICE...", .completion = ":file ...",
	 .summary = "prepare heartbeat regions for cmirror-dlmd",
	 .details = "Name the 1, 3 or 5 devices of the cluster together. They must be blank.\n",
	 .options = {{OPT_LOCKSPACE, "prepare the region of one lockspace"}}},
	{"region", "join", .run = verb_region_join, .names = NAMES_ANY, .group = GROUP_CONFIGURE,
	 .arguments = "DEVICE", .completion = ":file",
	 .summary = "start this node's heartbeat in a region"},
	{"region", "leave", .run = verb_region_leave, .names = NAMES_ANY, .group = GROUP_CONFIGURE,
	 .arguments = "NAME", .summary = "stop this node's heartbeat in a lockspace's region"},
	{"region", "status", .run = verb_region_status, .group = GROUP_CONFIGURE,
	 .summary = "show the heartbeat regions, their members, and lockspaces",
	 .options = {JSON}},

	{"replace", .run = verb_replace, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .is_featured = true, .arguments = "VG PV[,PV...] [NEW[,NEW...]]",
	 .completion = ":vg missing|" PVS " " PVS,
	 .summary = "replace PVs, dead or alive, for all LVs of a VG",
	 .details = PV_FORMS "\"missing\" stands for the PVs that are not visible.\n"
		    "Without NEW, the data goes to the other PVs of the VG.\n"
		    "After an interruption, repeat the command.\n",
	 .options = {{OPT_YES, "do not ask before a signature on NEW is wiped"}}},
	{"leg", "offline", .run = verb_leg_offline, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .is_featured = true, .arguments = "PV[,PV...] [VG/LV...]", .completion = PVS " :lv ...",
	 .summary = "stop using the legs on some PVs, on all nodes",
	 .details = PV_FORMS "The default is every mirror on those PVs, active or not.\n"},
	{"leg", "online", .run = verb_leg_online, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .is_featured = true, .arguments = "PV[,PV...] [VG/LV...]", .completion = PVS " :lv ...",
	 .summary = "take offline legs back, and copy what they have missed",
	 .details = PV_FORMS "The default is every mirror on those PVs, active or not.\n",
	 .options = {{OPT_OVERWRITE, "discard the writes that only a diverged leg holds"}}},
	{"scrub", "start", .run = verb_scrub_start, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .arguments = "[VG/LV...]", .completion = ":lv ...",
	 .summary = "have clvmd compare the legs and rewrite bad sectors",
	 .details = "The default is all mirrors of the started VGs, active or not.\n",
	 .options = {{OPT_WAIT, "wait for the results; exit with 3 for damage"},
		     {OPT_OLDER_THAN, "skip mirrors that were scrubbed within DAYS"},
		     {OPT_REPAIR, "repair the named mirrors, as check does"}, REPAIR_FROM}},
	{"scrub", "cancel", .run = verb_scrub_cancel, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .arguments = "[VG/LV...]", .completion = ":lv ...", .summary = "end a scrub"},
	{"scrub", "status", .run = verb_scrub_status, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .arguments = "[VG/LV...]", .completion = ":lv ...",
	 .summary = "show the progress, and the last result with its date", .options = {JSON}},
	{"check", .run = verb_check, .names = NAMES_SOME, .group = GROUP_MAINTAIN,
	 .arguments = "VG/LV...", .completion = ":mirror ...",
	 .summary = "compare the legs of a mirror now, online",
	 .details = "A repair copies from the leg on PV, or else from the majority, or else from\n"
		    "the first current leg. The exit status is 3 if differences remain.\n",
	 .options = {{OPT_REPAIR, "resynchronize the regions that differ"}, REPAIR_FROM,
		     {OPT_RATE, "limit the reads from each leg: 50M, 1.5G"}}},
	{"resync", "pause", .run = verb_pause, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "pause the resync on all nodes",
	 .details = ACTIVE_MIRRORS "A pause also prevents recovery after a node failure.\n"},
	{"resync", "resume", .run = verb_resume, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "resume a paused resync", .details = ACTIVE_MIRRORS},
	{"resync", "rate", .run = verb_rate, .names = NAMES_ANY, .group = GROUP_MAINTAIN,
	 .arguments = "RATE [VG/LV...]", .completion = RATES " :mirror ...",
	 .summary = "limit the resync rate of all nodes together",
	 .details = ACTIVE_MIRRORS "RATE is per second: 800K, 50M, 1.5G or unlimited.\n"},
	{"resync", "start", .run = verb_resync_start, .names = NAMES_SOME, .group = GROUP_MAINTAIN,
	 .arguments = "--from PV VG/LV...", .completion = ":lv ...",
	 .summary = "copy one whole leg over the other legs",
	 .options = {{OPT_FROM, "the PV of the good leg"}, YES}},
	{"dismiss", .run = verb_dismiss, .names = NAMES_SOME, .group = GROUP_MAINTAIN,
	 .arguments = "VG/LV... | VG", .completion = ":dismissable ...",
	 .summary = "accept fewer legs, a suspect snapshot, or a VG that is gone"},

	{"force-activate", .run = verb_force_activate, .names = NAMES_SOME, .group = GROUP_RECOVER,
	 .arguments = "VG/LV PV | VG", .completion = ":lv|:vg " PVS,
	 .summary = "activate on one leg, although another may have newer data",
	 .details = "The mirror then lacks any writes that only the other legs hold.\n"
		    "With a VG, it activates all mirrors that lack an array, unless their\n"
		    "remaining legs are known to be stale.\n",
	 .options = {YES}},
	{"force-metadata", .run = verb_force_metadata, .names = NAMES_ANY, .group = GROUP_RECOVER,
	 .arguments = "VG PV", .completion = ":vg " PVS,
	 .summary = "continue with the LVM metadata on one PV",
	 .details = "The VG then lacks any changes that only its other PVs record.\n",
	 .options = {YES}},
	{"accept-pv", .run = verb_accept_pv, .names = NAMES_ANY, .group = GROUP_RECOVER,
	 .arguments = "VG DEVICE", .completion = ":vg :file",
	 .summary = "declare that a PV has moved to the LUN of a device",
	 .details = "The VG then writes to that LUN. Run it on one node.\n", .options = {YES}},
	{"confirm-off", .run = verb_confirm_off, .names = NAMES_SOME, .group = GROUP_RECOVER,
	 .arguments = "NODE...", .completion = ":node ...",
	 .summary = "confirm that the machine which a node has replaced is off",
	 .details = "Recovery then starts. If that machine still writes, data can be corrupted.\n"},
	{"rescue", "overlay", .run = verb_rescue_overlay, .names = NAMES_ANY,
	 .group = GROUP_RECOVER, .arguments = "[VG]", .completion = ":vg",
	 .summary = "map the LVs without a cluster, and keep writes in memory",
	 .options = {RESCUE_FROM}},
	{"rescue", "stop", .run = verb_rescue_stop, .group = GROUP_RECOVER,
	 .summary = "remove the rescue devices"},
	{"rescue", "convert", .run = verb_rescue_convert, .names = NAMES_ANY,
	 .group = GROUP_RECOVER, .arguments = "VG", .completion = ":vg",
	 .summary = "make what remains of a VG a writable local VG", .options = {RESCUE_FROM, YES}},
	{"rescue", .run = verb_rescue, .names = NAMES_ANY, .group = GROUP_RECOVER,
	 .arguments = "[VG]", .completion = ":vg",
	 .summary = "map the LVs read-only, without a cluster",
	 .details = "The devices are /dev/mapper/rescue-VG-LV. Nothing is written to the disks.\n",
	 .options = {RESCUE_FROM}},

	{"report", .run = verb_report, .group = GROUP_DEBUG, .is_featured = true,
	 .summary = "collect a support archive from all nodes, without secrets",
	 .details = "It works while LVM hangs. The exit status is 3 if a node is missing.\n",
	 .options = {{OPT_OUTPUT, "a new .tar.gz, or -; the default is in /var/tmp"},
		     {OPT_LOCAL, "only this node"},
		     {OPT_TIMEOUT, "for the commands on each node; the default is 30"}}},
	{"log", .run = verb_raw, .group = GROUP_DEBUG,
	 .summary = "print cmirrord's newest messages, of any level", .options = {JSON}},
	{"dump", .run = verb_raw, .names = NAMES_ANY, .group = GROUP_DEBUG,
	 .arguments = "[VG/LV...]", .completion = ":mirror ...",
	 .summary = "print cmirrord's internal state, for developers", .options = {JSON}},
	{.name = NULL},
};

const struct verb *verb_find(const char *first, const char *second)
{
	VERB_EACH(verb)
		if (!strcmp(verb->name, first) &&
		    (!verb->second || (second && !strcmp(verb->second, second))))
			return verb;
	return NULL;
}

bool verb_takes(const struct verb *verb, enum option_nr nr)
{
	for (const struct verb_option *option = verb->options; option->nr; option++)
		if (option->nr == nr)
			return true;
	return nr == OPT_COLOR;
}
