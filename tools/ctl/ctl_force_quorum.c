/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_force_quorum.c - force-quorum: lets the present nodes go on without the absent ones.
 *
 * The administrator's word replaces both the absent nodes' votes and their fencing. corosync
 * expects the vote of each again when it returns.
 */
#include <errno.h>
#include <unistd.h>

#include "lib/daemon/pacemaker.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/report/facts/node_facts.h"
#include "tools/common/cmlvm_ask.h"
#include "tools/ctl/ctl.h"
#include "tools/setup/remote.h"

#define COMMAND_LIMIT_S	120U

static struct remote_job run_here(const char *command, const char *input)
{
	struct remote_job job = { .command = command, .input = input };

	remote_run(&job, 1, COMMAND_LIMIT_S);
	return job;
}

static struct membership cluster_get(void)
{
	NODE_FACTS_AUTO *facts = node_facts_ask(SECTION_BIT(COROSYNC), 1000 * COMMAND_LIMIT_S);

	return facts->corosync.cluster;
}

/* An agent exits with 0 for "on". One that fails, as after a power cut, knows nothing. */
static bool is_powered_on(uint32_t nodeid)
{
	return !run_here(CM_HELPER_DIR "/fence",
			 text_printf("node=%u\naction=status\n", nodeid)).status;
}

/* Sets *@names to those of the absent nodes. */
static int absent_check(const struct membership *state, const char **names,
			struct cm_errmsg *err)
{
	for (uint32_t i = 0; i < state->node_count; i++) {
		const struct cluster_node *node = &state->node[i];

		if (node->is_member)
			continue;
		if (is_powered_on(node->id)) {
			cm_err_set(err, "the fence device of %s says that it is switched on: "
				   "switch it off, or restore the cluster network", node->name);
			return -EBUSY;
		}
		text_join(names, ", ", node->name);
	}
	return 0;
}

/* The fencing comes first. With quorum, dlm_controld would ask the agent to switch a node on. */
static int absent_give_up(const struct membership *state, struct cm_errmsg *err)
{
	const char *command = ":";
	struct remote_job job;

	for (uint32_t i = 0; i < state->node_count; i++)
		if (!state->node[i].is_member && pidfile_holder(DLM_CONTROLD_PIDFILE))
			text_add(&command, "; dlm_tool fence_ack %u", state->node[i].id);
	if (!state->is_quorate)
		text_add(&command, "; corosync-quorumtool -e %u", state->votes);
	job = run_here(command, NULL);
	if (job.status)
		cm_err_set(err, "%s", remote_failure(&job));
	return job.status ? -EIO : 0;
}

int verb_force_quorum(const struct call *call, struct cm_errmsg *err)
{
	struct membership state = cluster_get(), again;
	const char *names = NULL;
	int r;

	if (!state.votes) {
		cm_err_set(err, geteuid() ? "only root may force quorum" :
			   "corosync is not running on this node: systemctl start corosync");
		return -EINVAL;
	}
	if (pacemaker_fencer_runs()) {
		cm_err_set(err, "Pacemaker fences in this cluster: run pcs quorum unblock, or "
			   "stonith_admin --confirm NODE");
		return -EINVAL;
	}
	r = absent_check(&state, &names, err);
	if (r)
		return r;
	if (!names) {
		puts("All nodes are present. Nothing was changed.");
		return 0;
	}
	if (!call->is_confirmed &&
	    !ask_yes("WARNING: a node that still runs would corrupt the data.\n"
		     "Have you made sure that these are switched off: %s", names)) {
		cm_err_set(err, "nothing was changed");
		return -ECANCELED;
	}
	/* The answer can take hours, and is true only of the nodes that it was about. */
	again = cluster_get();
	for (uint32_t i = 0; i < state.node_count; i++)
		if (again.node[i].id != state.node[i].id ||
		    again.node[i].is_member != state.node[i].is_member) {
			cm_err_set(err, "%s has come or gone meanwhile: nothing was changed",
				   state.node[i].name);
			return -EAGAIN;
		}
	r = absent_give_up(&again, err);
	if (!r)
		printf("The cluster goes on without %s. A node rejoins when it boots.\n", names);
	return r;
}
