/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_commands.h"

#include <string.h>
#include <sys/param.h>

#include "lib/daemon/command_queue.h"
#include "lib/daemon/command_stream.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_unread.h"
#include "tools/cmlvm/ops/cmlvm_agent.h"
#include "tools/cmlvm/ops/cmlvm_former_pv.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_guard.h"
#include "tools/cmlvm/ops/cmlvm_healing.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/types/mirror/cmlvm_partial.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"
#include "tools/cmlvm/types/move/cmlvm_pvmove.h"
#include "tools/common/cmlvm_ask.h"

/* In a child, because the lock proxy can refuse it only by a signal. */
static int cmd_vgck(struct opts *opts)
{
	return stock_spawn(&(struct args){ .word = opts->argv });
}

static int cmd_vgsplit(struct opts *opts)
{
	const struct args vgs = { (char **)opts->positional, MIN(opts->positional_count, 2) };

	return stores_run_flat(opts, &vgs);
}

static const struct command {
	const char *name;
	command_fn *run;
	bool takes_malformed;
} commands[] = {
	{ "lvchange", cmd_lvchange, false }, { "lvconvert", cmd_lvconvert, false },
	{ "lvcreate", cmd_lvcreate, true }, { "lvextend", cmd_resize, false },
	{ "lvreduce", cmd_resize, false }, { "lvremove", cmd_lvremove, false },
	{ "lvrename", cmd_lvrename, false }, { "lvresize", cmd_resize, false },
	{ "pvmove", cmd_pvmove, true }, { "vgcfgrestore", cmd_vgcfgrestore, false },
	{ "vgchange", cmd_vgchange, false }, { "vgck", cmd_vgck, true },
	{ "pvchange", cmd_pvchange, true }, { "pvresize", cmd_pvchange, true },
	{ "vgextend", cmd_vgextend, true }, { "vgimport", cmd_vgimport, true },
	{ "vgmknodes", cmd_vgmknodes, false }, { "vgreduce", cmd_vgreduce, false },
	{ "vgremove", cmd_vgremove, true }, { "vgsplit", cmd_vgsplit, true },
};

/* A cluster manager fences a node whose stop is late, and writes wait for a full snapshot. */
static void turn_await(const struct opts *opts)
{
	bool is_urgent = !strcmp(opts->argv[0], "lvextend") || opts_has(opts, "lockstop") ||
			 opts_deactivate(opts);

	if (opts_has_any(opts, "repair usepolicies"))
		command_queue_bypass();
	command_queue_enter(is_urgent ? COMMAND_QUEUE_URGENT_DIR : COMMAND_QUEUE_DIR,
			    COMMAND_QUEUE_STALL_MS);
}

static int parsed_run(struct opts *opts)
{
	const char *name = opts->argv[0];

	if (!strcmp(name, "firstleg"))
		return cmd_firstleg(opts);
	if (!strcmp(name, "domain"))
		return cmd_domain(opts);
	if (!strcmp(name, "pvstate"))
		return cmd_pv_state(opts);
	if (opts_has_any(opts, "help longhelp version"))
		return stock_exec(opts->argv);
	ask_set_quiet(opts_count(opts, "quiet"));
	turn_await(opts);
	if (partial_activation_is_refused(opts) || former_pv_refuses(opts))
		return STOCK_FAILED;
	agent_command_prepare(opts);
	healing_yield(opts);
	/* pvmove asks the guard only about what it leaves to plain LVM. */
	if (strcmp(name, "pvmove") != 0 && guard_refuses(opts))
		return STOCK_FAILED;
	for (const struct command *at = commands; at < commands + CM_ARRAY_COUNT(commands); at++)
		if (!strcmp(name, at->name))
			return opts->is_malformed && !at->takes_malformed ? unread_run(opts) :
									    at->run(opts);
	return stock_exec(opts->argv);
}

int command_dispatch(char **argv)
{
	struct opts opts;
	int code;

	if (!strcmp(argv[0], COMMAND_FORWARDED)) {
		static struct args received;

		if (!forward_receive(argv + 1, &received))
			return STOCK_FAILED;
		argv = received.word;
	}
	opts_parse(opt_defs_of(argv[0]), argv, &opts);
	code = join_end(&opts, parsed_run(&opts));
	opts_free(&opts);
	return code;
}
