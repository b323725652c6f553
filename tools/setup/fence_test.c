/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/fence_test.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/sysfs.h"
#include "lib/format/heartbeat.h"
#include "tools/setup/remote.h"

#define BOOT_ID		"/proc/sys/kernel/random/boot_id"
#define COMMAND_LIMIT_S	120U
#define FENCE_LIMIT_S	300U	/* beyond the timeouts of the cluster */
#define RETURN_LIMIT_S	1800U	/* a server can test its memory for a long time */
#define PAUSE_MS	3000U

bool fence_test_is_own_node(const struct layout_node *node)
{
	char id[64];

	return cm_sysfs_line(id, sizeof(id), BOOT_ID) && !strcmp(node->facts->boot_id, id);
}

static struct remote_job run(const struct layout_node *node, const char *command)
{
	struct remote_job job = { .host = node->name, .command = command, .output = "",
				  .status = REMOTE_UNREACHABLE };

	/* After the node's reset, ssh may have to ask for a passphrase again. */
	job.errors = remote_connect(node->name);
	if (!job.errors)
		remote_run(&job, 1, COMMAND_LIMIT_S);
	return job;
}

/* Returns NULL, or the last failure. */
static const char *await(const struct layout_node *node, const char *command, unsigned int limit_s)
{
	uint64_t end_ms = cm_clock_ms() + 1000ULL * limit_s;

	for (;;) {
		struct remote_job job = run(node, command);

		if (!job.status)
			return NULL;
		if (cm_clock_ms() > end_ms)
			return remote_failure(&job);
		remote_pause(PAUSE_MS);
	}
}

/* Prints what changes with each fencing of @node. A reboot alone would prove nothing. */
static const char *evidence_command(const struct layout *layout, const struct layout_node *node)
{
	if (layout->plan->fencing == FENCING_HEARTBEAT)
		return text_printf("journalctl -b -u cmirror-dlmd -o short-monotonic | "
				   "grep -iE ' %s (failed and is fenced|rebooted)' | tail -n 1",
				   node->hostname);
	return text_printf("dlm_tool status | sed -n 's/^node %u .* fence [1-9][0-9]* at/at/p'",
			   node->id);
}

static const char *return_command(const struct layout *layout, const struct layout_node *node)
{
	const char *command = text_printf("[ $(cat " BOOT_ID ") != %s ] || "
					  "{ echo 'it has not rebooted'; false; }",
					  text_quote(node->facts->boot_id));

	EACH_OF(fs, layout->plan, file_system)
		text_add(&command, "; mountpoint %s", fs->mount_point);
	return text_printf("%s; cmirrorctl doctor", command);
}

const char *fence_test(const struct layout *layout, const struct layout_node *node)
{
	const struct layout_node *witness = &layout->node[node == layout->node];
	bool has_heartbeat = layout->plan->fencing == FENCING_HEARTBEAT;
	const char *daemon = has_heartbeat ? "cmirror-dlmd" : "corosync";
	const char *evidence = evidence_command(layout, node), *failure;
	unsigned int dead_s = layout->timeouts.heartbeat_threshold * HB_BEAT_MS / 1000;
	unsigned int limit_s = FENCE_LIMIT_S + dead_s;
	struct remote_job before = run(witness, text_printf("cmirrorctl doctor > /dev/null; %s",
							    evidence));
	uint64_t begin_ms = cm_clock_ms();
	struct remote_job stop;

	if (before.status)
		return text_printf("%s: the doctor finds a problem, so %s was not reset\n",
				   witness->name, node->name);
	printf("%s: stop %s from answering\n", node->name, daemon);
	stop = run(node, text_printf("sync; systemctl kill --signal STOP %s", daemon));
	if (stop.status && stop.status != REMOTE_UNREACHABLE)
		return text_printf("%s: cannot stop %s: %s\n", node->name, daemon,
				   remote_failure(&stop));
	remote_disconnect(node->name);
	if (await(witness, text_printf("now=$(%s); [ -n \"$now\" ]; [ \"$now\" != %s ]", evidence,
				       text_quote(text_last_line(before.output))), limit_s))
		return text_printf("%s was not fenced in %u s, and the cluster waits: reset it, "
				   "and see journalctl -u %s on the other nodes\n", node->name,
				   limit_s, has_heartbeat ? daemon : "dlm");
	printf("%s: fenced after %" PRIu64 " s\n", node->name, (cm_clock_ms() - begin_ms) / 1000);
	if (fence_test_is_own_node(node))
		return text_printf("%s counts as fenced, but still runs: reset it now, and check "
				   "which machine was reset instead\n", node->name);
	failure = await(node, return_command(layout, node), RETURN_LIMIT_S);
	if (failure)
		return text_printf("%s has not come back: %s\n", node->name, failure);
	printf("%s: back after %" PRIu64 " s\n", node->name, (cm_clock_ms() - begin_ms) / 1000);
	return NULL;
}
