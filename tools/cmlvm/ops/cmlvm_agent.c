/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_agent.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/process.h"
#include "lib/activate/resource_agent.h"
#include "lib/daemon/pacemaker.h"
#include "lib/report/reply.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_healing.h"

#define RESTART_MS		70000	/* of the agent's default 90 s */
#define PAUSE_MS		500
#define HELPER_NOTHING_ACTIVE	3

static struct {
	char vg[VG_NAME_MAX];	/* an agent names only one */
	bool is_stop, is_start;
	bool needs_clvmd, is_idle;
	uint64_t end_ms;	/* 0 until clvmd was found absent */
} command;

static int helper_run(const char *verb, const char *vg)
{
	char *const argv[] = { (char *)PACEMAKER_HELPER, (char *)verb, (char *)vg, NULL };

	return process_run_program(*argv, argv, 0);
}

static bool is_absent(int rc)
{
	return rc == -ECONNREFUSED || rc == -ECONNRESET || rc == -EPIPE || rc == -EPROTO;
}

/* Until it has joined, it acts as without quorum, and would keep the lock of a stopped LV. */
static bool clvmd_is_away(void)
{
	struct cm_errmsg ignored;
	REPLY_AUTO status = {};
	int rc = clvmd_status(&status, &ignored);

	return rc ? is_absent(rc) : !*object_get(status.object, "members");
}

/* With @vg, only if clvmd has left something of it active. */
static bool clvmd_revive(const char *vg)
{
	do {
		int code = helper_run("revive", vg);

		command.is_idle = code == HELPER_NOTHING_ACTIVE;
		if (!code && !command.end_ms) {
			command.end_ms = cm_clock_ms() + RESTART_MS;
			fputs("  Waiting for clvmd to start.\n", stderr);
		}
		if (code || cm_clock_ms() > command.end_ms) {
			command.needs_clvmd = false;
			return false;
		}
		(void)poll(NULL, 0, PAUSE_MS);
	} while (clvmd_is_away());
	if (command.is_start)	/* the first request may have found no clvmd */
		healing_yield_vg(command.vg);
	return true;
}

void agent_clvmd_await(void)
{
	static bool is_done;

	if (is_done || !(command.is_start || command.is_stop))
		return;
	is_done = command.needs_clvmd = true;
	if (clvmd_is_away())
		(void)clvmd_revive(command.is_stop ? command.vg : NULL);
}

bool agent_may_repeat(int rc)
{
	return command.needs_clvmd && is_absent(rc) && clvmd_revive(NULL);
}

bool agent_stop_is_idle(void)
{
	return command.is_idle;
}

void agent_command_prepare(const struct opts *opts)
{
	const char *mode = opts_value(opts, "activate");
	bool stops_locks = opts_has_any(opts, "lockstop lock-stop");
	enum opt_activation activation = OPT_ACT_OFF;
	enum agent_step step = AGENT_USES_VG;

	if (!resource_agent_is_caller() || !words_hold("lvchange vgchange", opts->argv[0]) ||
	    opts_has(opts, "test"))
		return;
	/* The daemons start with lvmlockd, whose agent does not wait for them. */
	if (opts_has_any(opts, "lockstart lock-start") && pacemaker_owns_locks())
		(void)helper_run("await", NULL);
	if (mode && !opts_activation(mode, &activation))
		step = activation == OPT_ACT_EXCLUSIVE ? AGENT_TAKES_VG : AGENT_RELEASES_VG;
	command.is_start = !opt_activation_is_off(activation);
	command.is_stop = !command.is_start && (mode || stops_locks);
	for (size_t i = 0; i < opts->positional_count; i++) {
		struct lv_path named;

		if (resolve_vg(opts->positional[i], named.vg))
			resource_agent_note(named.vg, step);
		else if (resolve_lv(opts->positional[i], NULL, &named))
			resource_agent_note(named.vg, AGENT_USES_VG);
		else
			continue;
		memcpy(command.vg, named.vg, sizeof(command.vg));
		if (stops_locks)
			agent_clvmd_await();
		/* The lockspace has only just started, so this node does not know what heals. */
		if (command.is_start || stops_locks)
			healing_yield_vg(named.vg);
	}
}
