/* SPDX-License-Identifier: GPL-2.0-only */
/* jobs_eviction.c - a node that stays cut off from the storage leaves, and is fenced. */
#include <errno.h>
#include <poll.h>
#include <signal.h>

#include "base/clock.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/report/overview/overview.h"

/* An orderly exit would wait for the held I/O. Without corosync, this node can fence no other. */
static int cluster_leave(struct job_run *run)
{
	pid_t corosync = pidfile_holder(COROSYNC_PIDFILE);

	if (corosync <= 0 || kill(corosync, SIGKILL)) {
		cm_err_set(&run->note, "this node is cut off from the storage, but cannot end "
			   "corosync; fence it");
		return -ESRCH;
	}
	cm_err_set(&run->note, "this node is still cut off from the storage; it has ended "
		   "corosync, so that it is fenced");
	return 0;
}

/* NULL unless they are recent. */
static json_t *probes_load(void)
{
	json_auto_t *probes = json_load_file(INVENTORY_PROBES, 0, NULL);

	return probes_are_recent(probes) ? json_incref(probes) : NULL;
}

int job_eviction(struct job_run *run)
{
	struct eviction_count count = { 0 };

	for (;;) {
		struct eviction_verdict verdict = { .is_partial = true };
		uint64_t asked_ms = cm_clock_ms(), since_ms = count.since_ms;
		json_auto_t *answers = NULL;
		struct cm_errmsg ignored;
		int r = overview_await(CLVMD_SOCKET, eviction_wait_ms(&count), &answers, &ignored);
		/* Only now: paths may have returned while the view was awaited. */
		json_auto_t *probes = probes_load();
		bool is_cut_off = doc_flag(probes, "is_cut_off");
		enum eviction_step step;

		if (!r)
			verdict = overview_eviction(answers, probes);
		if (!verdict.limit_s && probes && !is_cut_off)
			return 0;
		step = eviction_step(&count, verdict, asked_ms, cm_clock_ms());
		if (step == EVICTION_STAY)
			return 0;
		if (step == EVICTION_LEAVE && is_cut_off)
			return cluster_leave(run);
		if (!since_ms && count.since_ms)
			work_say("log this node is cut off from the storage, and others are not; "
				 "it will be fenced in %u s", verdict.limit_s);
		(void)poll(NULL, 0, 1000);
	}
}
