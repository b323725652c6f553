/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_main.c - which seeds run, and what came of them.
 *
 *	sim [--seeds N [--start SEED] | --seed SEED] [--class NAME] [--nodes N] [--core|--disk]
 *	    [--client NAME] [--mutant NAME] [--steps N] [--trace] [--all-mutants]
 *	    [--jobs N]
 *	sim --world NAME|small|large [--overtakes N|any] [--path PATH] [--steps N] [--mutant NAME]
 *		[--trace]
 *	sim --list-worlds small|large
 *	sim --stream FILE|PATTERN [--mutant NAME] [--trace]
 *	sim --all-mutants [--mutant NAME]: that one
 *
 * One TAP test per class of scenarios, or per small world; without options, what "make check" runs:
 * seeds of every class and client, the recordings, and the small worlds with a bound. As many seeds
 * at a time as there are processors, or --jobs. A failing seed prints the command that repeats it.
 */
#include "test/sim/sim_jobs.h"
#include "test/sim/sim_small.h"
#include "test/sim/sim_stream.h"

#include <getopt.h>
#include <glob.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define SEEDS_DEFAULT	40u		/* of each class */
#define SEEDS_SHORT	10u		/* the same in the short suite, for each variant */
#define SEEDS_SCRIPTED	60u		/* of each script, to reach all of its variants */
#define SHORT_OVERTAKES	2u		/* scripts/check --long has no bound */
#define FAILURES_SHOWN	5u
#define STREAM_MAX_S	300u
#define STREAMS		CM_TOP_SRCDIR "/test/streams/*.stream"

struct plan {
	struct sim_opts opts;
	uint64_t first, count;
	int class;			/* -1 = all */
	bool all_mutants, has_worlds, has_overtakes;
	uint32_t world_mask, world_flags; /* without opts.world: these of the mask */
	uint32_t jobs;			/* 0 = one for each processor */
	const char *stream;		/* recordings: a path, or a pattern */
};

static struct sim_result total;
static uint32_t tests, failed_tests;

/* A line of TAP. */
static void tell(bool is_good, const char *fmt, ...) CM_PRINTF(2, 3);
static void tell(bool is_good, const char *fmt, ...)
{
	va_list ap;

	failed_tests += !is_good;
	printf("%sok %u - ", is_good ? "" : "not ", ++tests);
	va_start(ap, fmt);
	vprintf(fmt, ap);
	va_end(ap);
	putchar('\n');
	fflush(stdout);
}

static const char *const mutant_name[] = {
#define X(name, text) text,
	SIM_MUTANTS(X)
#undef X
};

static const char *const mark_name[] = {
#define X(name) #name,
	SIM_MARKS(X)
#undef X
};

static void usage(void)
{
	uint32_t i;

	fprintf(stderr, "usage: sim [--seeds N [--start SEED] | --seed SEED] [--class NAME] "
		"[--nodes 1..%u] [--core|--disk] [--client stock|target|mixed] "
		"[--proxies] [--late-timers] [--mutant NAME] "
		"[--admin] [--move|--first-copy] [--steps N] [--trace] [--all-mutants] [--jobs N]\n"
		"       sim --world NAME|small|large [--overtakes N|any] [--path PATH] "
		"[--steps N] [--mutant NAME] [--trace]\n"
		"       sim --stream FILE [--mutant NAME] [--trace]\nclasses:", SIM_NODES);
	for (i = 0; i < CLASS_END; i++)
		fprintf(stderr, " %s", sim_class_name(i));
	fprintf(stderr, "\nmutants:");
	for (i = 0; i < MUT_END; i++)
		fprintf(stderr, " %s", mutant_name[i]);
	fprintf(stderr, "\nworlds:");
	for (i = 0; sim_small_world(i); i++)
		fprintf(stderr, " %s", sim_small_world(i)->name);
	fprintf(stderr, "\n");
	exit(2);
}

/* Returns the index of @name, or leaves. */
static uint32_t find(const char *name, uint32_t count, const char *(*get)(uint32_t))
{
	uint32_t i;

	for (i = 0; i < count; i++)
		if (!strcmp(name, get(i)))
			return i;
	usage();
	return 0;
}

static const char *get_class(uint32_t i)
{
	return sim_class_name((enum sim_class)i);
}

static const char *const client_name[] = {
	[SIM_STOCK] = "stock", [SIM_TARGET] = "target", [SIM_MIXED] = "mixed",
};

static const char *get_client(uint32_t i)
{
	return client_name[i];
}

static const char *get_mutant(uint32_t i)
{
	return mutant_name[i];
}

static uint32_t find_world(const char *name)
{
	uint32_t i;

	for (i = 0; sim_small_world(i); i++)
		if (!strcmp(name, sim_small_world(i)->name))
			return i;
	usage();
	return 0;
}

static void choose_worlds(struct plan *plan, const char *name)
{
	plan->has_worlds = true;
	plan->world_mask = LARGE;
	plan->world_flags = !strcmp(name, "large") ? LARGE : 0;
	if (strcmp(name, "small") && strcmp(name, "large"))
		plan->opts.world = 1 + find_world(name);
}

static bool is_chosen(const struct plan *plan, uint32_t nr)
{
	if (plan->opts.world)
		return plan->opts.world == nr + 1;
	return (sim_small_world(nr)->flags & plan->world_mask) == plan->world_flags;
}

static void list_worlds(const struct plan *plan)
{
	uint32_t nr;

	for (nr = 0; sim_small_world(nr); nr++)
		if (is_chosen(plan, nr))
			printf("%s\n", sim_small_world(nr)->name);
	exit(0);
}

static const struct option longs[] = {
	{ "seeds", 1, NULL, 's' }, { "start", 1, NULL, 'f' }, { "seed", 1, NULL, 'S' },
	{ "class", 1, NULL, 'c' }, { "nodes", 1, NULL, 'n' },
	{ "core", 0, NULL, 'C' }, { "disk", 0, NULL, 'D' }, { "client", 1, NULL, 'k' },
	{ "mutant", 1, NULL, 'm' }, { "admin", 0, NULL, 'A' }, { "move", 0, NULL, 'M' },
	{ "first-copy", 0, NULL, 'N' }, { "proxies", 0, NULL, 'P' },
	{ "late-timers", 0, NULL, 'L' },
	{ "steps", 1, NULL, 'x' }, { "trace", 0, NULL, 't' },
	{ "all-mutants", 0, NULL, 'a' }, { "world", 1, NULL, 'w' },
	{ "path", 1, NULL, 'p' }, { "overtakes", 1, NULL, 'o' },
	{ "list-worlds", 1, NULL, 'l' },
	{ "jobs", 1, NULL, 'j' }, { "stream", 1, NULL, 'r' }, { NULL, 0, NULL, 0 },
};

static void option_of_cluster(int c, struct plan *plan)
{
	switch (c) {
	case 'c':
		plan->class = (int)find(optarg, CLASS_END, get_class);
		break;
	case 'n':
		plan->opts.node_count = (uint32_t)strtoul(optarg, NULL, 10);
		if (plan->opts.node_count < 1 || plan->opts.node_count > SIM_NODES)
			usage();
		break;
	case 'C':
	case 'D':
		plan->opts.is_core = c == 'C';
		break;
	case 'k':
		plan->opts.client = find(optarg, CM_ARRAY_COUNT(client_name), get_client);
		break;
	case 'm':
		plan->opts.mutant = find(optarg, MUT_END, get_mutant);
		break;
	case 'L':
		plan->opts.has_late_timers = true;
		break;
	case 'P':
		plan->opts.has_proxies = true;
		break;
	default:
		usage();
	}
}

static uint32_t class_count(const struct sim_opts *opts)
{
	if (opts->is_move || opts->is_first_copy)	/* scripts begin with a mirror in sync */
		return CLASS_OUTAGE;
	return CLASS_END;
}

static void options(int argc, char **argv, struct plan *plan)
{
	int c;

	while ((c = getopt_long(argc, argv, "", longs, NULL)) >= 0) {
		switch (c) {
		case 's':
			plan->count = strtoull(optarg, NULL, 10);
			break;
		case 'S':
			plan->count = 1;
			plan->first = strtoull(optarg, NULL, 10);
			break;
		case 'f':
			plan->first = strtoull(optarg, NULL, 10);
			break;
		case 'x':
			plan->opts.steps_max = strtoull(optarg, NULL, 10);
			break;
		case 't':
			plan->opts.trace = true;
			break;
		case 'a':
		case 'A':
			*(c == 'a' ? &plan->all_mutants : &plan->opts.has_admin) = true;
			break;
		case 'M':
		case 'N':
			plan->opts.is_move = c == 'M';
			plan->opts.is_first_copy = c == 'N';
			break;
		case 'w':
			choose_worlds(plan, optarg);
			break;
		case 'l':
			choose_worlds(plan, optarg);
			list_worlds(plan);
			break;
		case 'j':
			plan->jobs = (uint32_t)strtoul(optarg, NULL, 10);
			break;
		case 'r':
			plan->stream = optarg;
			break;
		case 'p':
			plan->opts.path = optarg;
			break;
		case 'o':
			plan->has_overtakes = true;
			plan->opts.overtakes = strcmp(optarg, "any")
				? (uint32_t)strtoul(optarg, NULL, 10) : SIM_ANY;
			break;
		default:
			option_of_cluster(c, plan);
		}
	}
}

static void options_check(struct plan *plan)
{
	if ((plan->opts.is_move || plan->opts.is_first_copy) && plan->class >= CLASS_OUTAGE) {
		fprintf(stderr, "sim: --move and --first-copy exclude the scripted classes\n");
		exit(2);
	}
	if (plan->opts.is_core && (plan->opts.is_first_copy || plan->has_worlds || plan->stream)) {
		fprintf(stderr, "sim: --core excludes --first-copy, --world and --stream\n");
		exit(2);
	}
}

/* The options that select the kind of run, each after a space. */
static const char *variant_of(const struct sim_opts *o)
{
	static char text[128];

	snprintf(text, sizeof(text), " --client %s%s%s%s%s%s%s", client_name[o->client],
		 o->is_core ? " --core" : "", o->is_move ? " --move" : "",
		 o->is_first_copy ? " --first-copy" : "", o->has_proxies ? " --proxies" : "",
		 o->has_admin ? " --admin" : "", o->has_late_timers ? " --late-timers" : "");
	return text;
}

static void tell_failure(const struct sim_job *job)
{
	const struct sim_opts *o = &job->opts;
	char nodes[32] = "";

	if (o->node_count)
		snprintf(nodes, sizeof(nodes), " --nodes %u", o->node_count);
	if (job->result->failed)
		printf("# %s\n", job->result->text);
	else
		printf("# the run ended with %s %d\n",
		       WIFSIGNALED(job->status) ? "signal" : "status",
		       WIFSIGNALED(job->status) ? WTERMSIG(job->status) : WEXITSTATUS(job->status));
	printf("#   repeat: test/sim/sim --class %s --seed %llu%s%s%s%s --trace\n",
	       sim_class_name(o->class), (unsigned long long)o->seed, nodes, variant_of(o),
	       o->mutant ? " --mutant " : "", o->mutant ? mutant_name[o->mutant] : "");
}

/* @failures: how many of these runs have failed. */
static void ended(const struct sim_job *job, void *failures)
{
	uint32_t i;

	for (i = 0; i < MARK_END; i++)
		total.mark[i] += job->result->mark[i];
	for (i = 0; i < SIM_AIMS; i++)
		total.aim_hit[i] |= job->result->aim_hit[i];
	if (!job->is_good && ++*(uint32_t *)failures <= FAILURES_SHOWN)
		tell_failure(job);
}

static uint32_t run_class(const struct plan *plan, enum sim_class class)
{
	struct sim_opts o = plan->opts;
	uint32_t failures = 0;

	o.class = class;
	for (o.seed = plan->first; o.seed - plan->first < plan->count; o.seed++)
		sim_jobs_start(&o, failures >= FAILURES_SHOWN, ended, &failures);
	sim_jobs_drain();
	return failures;
}

/* A seed beyond the default ones that has found something. */
struct known_seed {
	enum sim_class class;
	enum sim_client client;
	uint64_t seed;
};

static void seeds_start(struct plan plan, const struct known_seed *seed, size_t count,
			void *failures)
{
	for (size_t i = 0; i < count; i++) {
		plan.opts.class = seed[i].class;
		plan.opts.client = seed[i].client;
		plan.opts.seed = seed[i].seed;
		sim_jobs_start(&plan.opts, false, ended, failures);
	}
}

static void run_client(const struct plan *plan)
{
	uint32_t class, failures;

	for (class = 0; class < class_count(&plan->opts); class++) {
		if (plan->class >= 0 && plan->class != (int)class)
			continue;
		failures = run_class(plan, class);
		tell(!failures, "%s%s: seeds %llu to %llu, %u failed", sim_class_name(class),
		     variant_of(&plan->opts), (unsigned long long)plan->first,
		     (unsigned long long)(plan->first + plan->count - 1), failures);
	}
}

/* The first run that has failed: what it said. */
struct caught {
	bool is_it;
	char by[512];
};

static void mutant_ended(const struct sim_job *job, void *arg)
{
	struct caught *caught = arg;

	if (job->is_good || caught->is_it)
		return;
	caught->is_it = true;
	snprintf(caught->by, sizeof(caught->by), "%s",
		 job->result->failed ? job->result->text : "by an assertion");
}

/* Each mutant must be caught by some seed: else the check that should see it is blind. */
static void mutant_run(const struct plan *plan, uint32_t mutant, struct caught *caught)
{
	struct sim_opts o = plan->opts;
	uint32_t class;

	o.mutant = mutant;
	if (mutant >= MUT_EARLY_FREEZE)
		o.client = SIM_TARGET;
	if (mutant >= MUT_READ_WRITE_ONLY)
		o.client = SIM_STOCK;
	o.is_core = mutant >= MUT_MARKS_UNWRITTEN;
	for (o.seed = plan->first; o.seed - plan->first < plan->count; o.seed++) {
		for (class = 0; class < class_count(&o) && !caught->is_it; class++) {
			o.class = class_count(&o) - 1 - class;
			sim_jobs_start(&o, true, mutant_ended, caught);
		}
	}
	sim_jobs_drain();
}

/* A process of its own: a kernel that does the impossible may run into an assertion. */
static bool run_stream(const struct sim_opts *o, const char *path)
{
	int status = 0;
	pid_t pid;

	fflush(stdout);
	pid = fork();
	if (!pid) {
		sim_limit_cpu(STREAM_MAX_S);
		status = !stream_accept(path, o);
		fflush(stdout);
		_exit(status);
	}
	if (pid < 0 || waitpid(pid, &status, 0) != pid) {
		perror("sim: fork");
		exit(2);
	}
	if (WIFSIGNALED(status))
		printf("# %s: signal %d\n", path, WTERMSIG(status));
	return !status;
}

/* Of what a kernel asks, and when: some recording must be more than such a one can do. */
static void mutant_stream(const struct plan *plan, uint32_t mutant, struct caught *caught)
{
	struct sim_opts o = plan->opts;
	glob_t files;
	size_t i;

	o.mutant = mutant;
	if (glob(STREAMS, 0, NULL, &files))
		return;
	for (i = 0; i < files.gl_pathc && !caught->is_it; i++) {
		if (run_stream(&o, files.gl_pathv[i]))
			continue;
		caught->is_it = true;
		snprintf(caught->by, sizeof(caught->by), "by %s",
			 strrchr(files.gl_pathv[i], '/') + 1);
	}
	globfree(&files);
}

static void run_mutants(const struct plan *plan)
{
	uint32_t m;

	for (m = 1; m < MUT_END; m++) {
		struct caught caught = { .by = "no" };

		if (plan->opts.mutant && plan->opts.mutant != m)
			continue;
		if (m < MUT_ONE_QUESTION)
			mutant_run(plan, m, &caught);
		else
			mutant_stream(plan, m, &caught);
		tell(caught.is_it, "%s is caught: %s", mutant_name[m], caught.by);
	}
}

static bool run_world(const struct plan *plan, uint32_t world)
{
	struct sim_opts o = plan->opts;
	struct sim_result result = { 0 };

	o.world = world;
	if (!plan->has_overtakes)
		o.overtakes = sim_small_world(world - 1)->flags & LARGE ? LARGE_OVERTAKES : SIM_ANY;
	return sim_small_run(&o, &result);
}

/* The worlds asked for: each is one test. */
static void run_worlds(const struct plan *plan)
{
	uint32_t nr;

	for (nr = 0; sim_small_world(nr); nr++)
		if (is_chosen(plan, nr))
			tell(run_world(plan, nr + 1), "world %s", sim_small_world(nr)->name);
}

/* The recordings: those asked for, or all. */
static void run_streams(const struct plan *plan)
{
	glob_t files;
	size_t i;

	if (glob(plan->stream ? plan->stream : STREAMS, 0, NULL, &files)) {
		tell(false, "no recordings");
		return;
	}
	for (i = 0; i < files.gl_pathc; i++)
		tell(run_stream(&plan->opts, files.gl_pathv[i]), "the kernel as recorded: %s",
		     strrchr(files.gl_pathv[i], '/') + 1);
	globfree(&files);
}

static void print_marks(void)
{
	uint32_t i, hit = 0;

	printf("# paths taken:");
	for (i = 0; i < MARK_END; i++)
		printf("%s%s %llu", i % 8 ? ", " : "\n#   ", mark_name[i],
		       (unsigned long long)total.mark[i]);
	printf("\n");
	for (i = 0; i < SIM_AIMS; i++)
		hit += total.aim_hit[i];
	if (hit)
		printf("# %u of %u combinations of change, step and fault\n", hit, SIM_AIMS);
}

static const struct known_seed found_by[] = {
	{ CLASS_OUTAGE, SIM_TARGET, 1565 },	/* two failures overtook a TICK, then a crash */
	{ CLASS_ARRAYS, SIM_TARGET, 729 },	/* two different records of one generation */
	{ CLASS_ARRAYS, SIM_TARGET, 2628 },	/* the same, on a new log */
	{ CLASS_PARTITION, SIM_TARGET, 180 },	/* the same, against a witness */
	{ CLASS_LEGS, SIM_TARGET, 841 },	/* the same, taken for divergence */
	{ CLASS_MIX, SIM_TARGET, 1035 },	/* an uncommitted return, taken for divergence */
	{ CLASS_LEGS, SIM_TARGET, 2669 },	/* a waiting pin had outdated witnesses */
	{ CLASS_RARE, SIM_MIXED, 220 },		/* a first member kept its slot from a join */
	{ CLASS_DAEMON, SIM_STOCK, 776683217122 },	/* a replaced table kept dirty bits set */
	{ CLASS_DAEMON, SIM_MIXED, 122 },	/* a provisional record outranked a witness */
	{ CLASS_CRASH, SIM_TARGET, 209 },	/* restored to when it ran alone */
	{ CLASS_LOG, SIM_TARGET, 415 },		/* a pin outlived its refused table */
	{ CLASS_SITE, SIM_STOCK, 4 },		/* a full sync count reset dm-mirror's errors */
	{ CLASS_CRASH, SIM_STOCK, 4 },		/* a POSTSUSPEND was lost under a pin */
	{ CLASS_DAEMON, SIM_STOCK, 56 },	/* a joining node dropped its slot write */
	{ CLASS_SPLIT, SIM_MIXED, 134 },	/* a RESUME was replayed during a suspend */
	{ CLASS_PARTITION, SIM_MIXED, 376 },	/* the client changed under a pin */
	{ CLASS_DAEMON, SIM_STOCK, 819803741 },	/* a new table got the luid of a removed one */
	{ CLASS_RARE, SIM_MIXED, 1688851393 },	/* cmirrord restarted between pin and resume */
	{ CLASS_RARE, SIM_STOCK, 1688854770 },	/* a failed table went without a POSTSUSPEND */
	{ CLASS_ARRAYS, SIM_TARGET, 967 },	/* an abandoned start outranked a return */
	{ CLASS_STEPS, SIM_TARGET, 7221977 },	/* a node opened a log that was running */
	{ CLASS_DAEMON, SIM_TARGET, 7220858 },	/* a failing copy lost a dirty bit */
	{ CLASS_ARRAYS, SIM_MIXED, 7240172 },	/* balanced reads of a failed write */
	{ CLASS_RESTART, SIM_TARGET, 75 },	/* the last node of a shutdown kept dirty bits */
	{ CLASS_RESTART, SIM_STOCK, 43 },
	{ CLASS_STALL, SIM_TARGET, 31 },	/* a barrier waited for a leg that was dropped */
	{ CLASS_DAEMON, SIM_MIXED, 1000007 },	/* I3 forgot a VOID that was under way */
};

static const struct known_seed found_by_first_copy[] = {
	{ CLASS_ARRAYS, SIM_MIXED, 74741818212 },	/* a handover undid the last copies */
	{ CLASS_POWER, SIM_MIXED, 7250016 },	/* a failure during the export cost its seal */
};

static const struct known_seed found_by_core[] = {
	{ CLASS_LEGS, SIM_TARGET, 9100068 },	/* old metadata answered for a drop */
	{ CLASS_RESTART, SIM_TARGET, 9205039 },	/* I3 forgot a VOID with the last daemon */
	{ CLASS_MIX, SIM_MIXED, 900037 },	/* balanced reads beside a write that had failed */
	{ CLASS_OUTAGE, SIM_TARGET, 1000495 },	/* the model confirmed an interrupted flush */
	{ CLASS_RESTART, SIM_TARGET, 1000155 },	/* a script met a log that was still open */
	{ CLASS_METADATA, SIM_MIXED, 1000108 },	/* a script's sleeping node stopped all reloads */
	{ CLASS_RARE, SIM_TARGET, 2001032 },	/* a daemon died between its JOIN and its slot */
	{ CLASS_LOG, SIM_STOCK, 3000044 },	/* a nosync outlived a partition */
};

static const struct known_seed found_by_move[] = {
	{ CLASS_PARTITION, SIM_MIXED, 13 },	/* reports of one failed write filled the queue */
	{ CLASS_CRASH, SIM_MIXED, 143 },	/* a flush began before a table's last write */
	{ CLASS_DAEMON, SIM_MIXED, 81 },	/* a forgotten copy failed, and held all writes */
	{ CLASS_LOG, SIM_TARGET, 819804705 },	/* a slow takeover was taken for the end */
	{ CLASS_STEADY, SIM_TARGET, 3000485 },	/* a late resume had old leg states */
};

static void run_found_by(struct plan plan)
{
	uint32_t failures = 0;

	seeds_start(plan, found_by, CM_ARRAY_COUNT(found_by), &failures);
	plan.opts.is_move = true;
	seeds_start(plan, found_by_move, CM_ARRAY_COUNT(found_by_move), &failures);
	plan.opts.is_move = false;
	plan.opts.is_first_copy = true;
	seeds_start(plan, found_by_first_copy, CM_ARRAY_COUNT(found_by_first_copy), &failures);
	plan.opts.is_first_copy = false;
	plan.opts.is_core = true;
	seeds_start(plan, found_by_core, CM_ARRAY_COUNT(found_by_core), &failures);
	sim_jobs_drain();
	tell(!failures, "seeds that have found something");
}

static void run_short_suite(void)
{
	static const struct sim_opts variants[] = {
		{ .client = SIM_STOCK }, { .client = SIM_MIXED }, { .client = SIM_TARGET },
		{ .client = SIM_TARGET, .has_admin = true },
		{ .client = SIM_TARGET, .is_move = true },
		{ .client = SIM_TARGET, .is_first_copy = true },
		{ .client = SIM_TARGET, .has_proxies = true },
		{ .client = SIM_MIXED, .is_core = true },
		{ .client = SIM_MIXED, .is_core = true, .is_move = true },
	};
	struct plan plan = { .first = 1, .count = SEEDS_SHORT, .class = -1 };

	for (size_t i = 0; i < CM_ARRAY_COUNT(variants); i++) {
		plan.opts = variants[i];
		run_client(&plan);
	}
	plan.first += SEEDS_SHORT;
	plan.count = SEEDS_SCRIPTED;
	for (plan.class = CLASS_OUTAGE; plan.class < CLASS_END; plan.class++) {
		plan.opts = (struct sim_opts){ .client = SIM_TARGET };
		run_client(&plan);
		plan.opts.is_core = true;
		if (plan.class == CLASS_RESTART || plan.class == CLASS_METADATA)
			run_client(&plan);
	}
	run_found_by((struct plan){ .class = -1 });
	tell(!sim_rules_missed(&total), "every rule was exercised");
}

static void run_seeds(const struct plan *plan, bool is_default)
{
	if (is_default)
		run_short_suite();
	else
		run_client(plan);
	print_marks();
}

int main(int argc, char **argv)
{
	struct plan plan = { .first = 1, .count = SEEDS_DEFAULT, .class = -1 };
	bool is_default = argc == 1;

	options(argc, argv, &plan);
	options_check(&plan);
	sim_jobs_init(plan.opts.trace ? 1 : plan.jobs);
	if (plan.all_mutants)
		run_mutants(&plan);
	else if (!plan.has_worlds && !plan.stream)
		run_seeds(&plan, is_default);
	if (plan.stream || is_default)
		run_streams(&plan);
	if (is_default) {
		choose_worlds(&plan, "small");
		plan.has_overtakes = true;
		plan.opts.overtakes = SHORT_OVERTAKES;
	}
	if (plan.has_worlds)
		run_worlds(&plan);
	printf("1..%u\n", tests);
	return failed_tests != 0;
}
