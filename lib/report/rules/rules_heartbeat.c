/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_heartbeat.c - cmirror-dlmd, which fences by disk heartbeat. */
#include <inttypes.h>
#include <string.h>

#include "lib/daemon/o2cb_conf.h"
#include "lib/report/rules/rules.h"

bool uses_heartbeat(const struct node_facts *facts)
{
	/* A daemon that was killed leaves its socket. */
	return fact_is_known(facts, SECTION_HEARTBEAT) || daemon_runs(facts, DAEMON_DLMD) ||
	       *facts->kernel.dlmd_start_error || facts->files.unit[UNIT_DLMD] == UNIT_ENABLED ||
	       (facts->kernel.has_dlmd_socket && !daemon_runs(facts, DAEMON_DLM_CONTROLD));
}

bool runs_without_corosync(const struct node_facts *facts)
{
	return uses_heartbeat(facts) && !daemon_runs(facts, DAEMON_COROSYNC) &&
	       !daemon_runs(facts, DAEMON_CMIRRORD) &&
	       facts->files.unit[UNIT_COROSYNC] != UNIT_ENABLED;
}

static void configuration_judge(struct judge *j, const struct heartbeat_facts *heartbeat)
{
	if (*heartbeat->conf_error)
		judge_raise(j, FINDING_HEARTBEAT_CONF, "%s\ncorrect it on all nodes: cmirror-dlmd "
			    "will not start again", heartbeat->conf_error);
	else if (heartbeat->conf_threshold != heartbeat->threshold)
		judge_raise(j, FINDING_HEARTBEAT_CONF, "the heartbeat threshold is %u in "
			    O2CB_DEFAULTS ", but %u in the running cluster: this node cannot "
			    "rejoin\nchange it back, or change it on all nodes and restart them "
			    "together", heartbeat->conf_threshold, heartbeat->threshold);
	if (heartbeat->has_duplicate)
		judge_raise(j, FINDING_HEARTBEAT_CONF, "another machine is using this node's "
			    "number\nstop it, and give each node its own number in "
			    O2CB_CLUSTER_CONF);
	if (heartbeat->has_softdog)
		judge_raise(j, FINDING_SOFTDOG, "softdog cannot reset a node whose kernel hangs or "
			    "whose virtual machine is paused\nuse a hardware watchdog: see "
			    "cmirror-dlmd(8)");
}

static void node_state_judge(struct judge *j, const struct heartbeat_node *node)
{
	if (node->state == PEER_AWAITING_FENCING)
		judge_raise(j, FINDING_HEARTBEAT_LOST, "%s is not fenced yet: locks and recovery "
			    "wait\nif this outlasts the dead time, its kernel still runs: reset it",
			    node->name);
	else if (node->state == PEER_UNREACHABLE)
		judge_raise(j, FINDING_HEARTBEAT_LOST, "%s is cut off, or has left corosync: one "
			    "side will be reset\ncheck the network and the firewall", node->name);
	if (node->lacks_watchdog)
		judge_raise_for(j, FINDING_NO_WATCHDOG, node->name, "%s has no watchdog: if it "
				"hangs and wakes up again, it destroys data\nrun its cmirror-dlmd "
				"without --no-watchdog", node->name);
}

static void arrays_judge(struct judge *j, const struct heartbeat_facts *heartbeat)
{
	EACH_OF(region, heartbeat, region) {
		uint32_t count = 0;

		EACH_OF(other, heartbeat, region)
			if (*region->array && !strcmp(other->array, region->array))
				count += other->is_cluster_region;
		if (2 * count <= heartbeat->cluster_regions)
			continue;
		judge_raise(j, FINDING_REGIONS_SHARE_ARRAY, "%s holds %u of %u cluster regions: if "
			    "it fails, all nodes are reset\nuse three regions on three arrays",
			    region->array, count, heartbeat->cluster_regions);
		return;
	}
}

static void regions_judge(struct judge *j, const struct heartbeat_facts *heartbeat)
{
	uint32_t named = 0;

	EACH_OF(region, heartbeat, region) {
		named += region->is_cluster_region || region->is_unread;
		if (region->has_failed)
			judge_raise(j, FINDING_HEARTBEAT, "the heartbeat on %s has failed: %s\n"
				    "restore the device: a node is reset without a majority of the "
				    "cluster regions", region->device,
				    *region->reason ? region->reason : "I/O hangs");
	}
	if (named < heartbeat->cluster_regions)
		judge_raise(j, FINDING_HEARTBEAT, "the node uses only %u of %u cluster regions\n"
			    "add the others to /etc/default/cmirror-dlmd, and with cmirrorctl "
			    "region join", named, heartbeat->cluster_regions);
	arrays_judge(j, heartbeat);
}

void check_heartbeat_fencing(struct judge *j)
{
	const struct heartbeat_facts *heartbeat = &j->facts->heartbeat;
	uint64_t partition_ms = j->facts->corosync.cluster.partition_ms;
	struct names regions = {};

	if (!judge_needs(j, SECTION_HEARTBEAT, "cmirror-dlmd"))
		return;
	EACH_OF(region, heartbeat, region) {
		char text[sizeof(regions.text) - 8];

		(void)snprintf(text, sizeof(text), "%.64s (%.160s)", region->name,
			       region->members);
		names_add(&regions, text);
	}
	judge_ok(j, "by heartbeat, in the regions %s", regions.text);
	configuration_judge(j, heartbeat);
	EACH_OF(node, heartbeat, node)
		node_state_judge(j, node);
	regions_judge(j, heartbeat);
	/* The heartbeat follows corosync's choice of side only if corosync chooses first. */
	if (partition_ms > heartbeat->network_ms)
		judge_raise(j, FINDING_HEARTBEAT_THRESHOLD, "corosync can need %" PRIu64 " ms to "
			    "resolve a partition, so the side with quorum may be reset\nset "
			    "O2CB_HEARTBEAT_THRESHOLD to at least %" PRIu64 " on all nodes",
			    partition_ms, 3 * partition_ms / HB_BEAT_MS + 1);
}

void check_heartbeat_dlm(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	const struct heartbeat_facts *heartbeat = &facts->heartbeat;
	struct names all = {};

	if (daemon_runs(facts, DAEMON_DLM_CONTROLD) || facts->files.unit[UNIT_DLM] == UNIT_ENABLED)
		judge_raise(j, FINDING_DLM_CONFLICT, "dlm_controld is running or enabled, and "
			    "conflicts with cmirror-dlmd\nsystemctl mask --now dlm");
	if (facts->status[SECTION_HEARTBEAT].state == FACT_ABSENT &&
	    *facts->kernel.dlmd_start_error) {
		judge_raise(j, FINDING_DAEMON_DOWN, "cmirror-dlmd did not start: %s\ncorrect that "
			    "and start it again; if it is not wanted, remove " DLMD_ERROR_FILE,
			    facts->kernel.dlmd_start_error);
		return;
	}
	if (!judge_daemon(j, DAEMON_DLMD))
		return;
	if (heartbeat->is_stopping)
		judge_raise(j, FINDING_HEARTBEAT, "cmirror-dlmd will stop when its lockspaces are "
			    "released\nunmount the cluster file systems, and stop the LVM locks");
	else if (!heartbeat->is_member)
		judge_raise(j, FINDING_HEARTBEAT, "cmirror-dlmd is %s: %s", heartbeat->state,
			    heartbeat->reason);
	judge_dlm_ports(j);
	EACH_OF(lockspace, heartbeat, lockspace) {
		names_add(&all, lockspace->name);
		if (*lockspace->waiting_for)
			judge_raise(j, FINDING_LOCKS_BLOCKED, "lockspace %s waits for %s",
				    lockspace->name, lockspace->waiting_for);
	}
	judge_ok(j, "lockspaces: %s", names_or_none(&all));
}
