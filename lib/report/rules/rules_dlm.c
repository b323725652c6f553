/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * rules_dlm.c - dlm_controld, and whether it can fence. Only a node that was really switched off
 * shows that an agent works, so these rules can only find that it cannot.
 */
#include <string.h>

#include "lib/report/rules/rules.h"

#define WAITS "when a node dies, the others wait indefinitely"

/* Returns a node that has failed and is not fenced yet, or NULL. */
static const struct cluster_node *unfenced_node(const struct node_facts *facts)
{
	EACH_OF(node, &facts->corosync.cluster, node)
		if (node->id == facts->fence_queue.nodeid ||
		    (!node->is_member && facts_have_lock_holder(facts, node->id)))
			return node;
	return NULL;
}

/* A node that awaits fencing is not connected either. */
void judge_dlm_ports(struct judge *j)
{
	const struct node_facts *facts = j->facts;

	if (unfenced_node(facts))
		return;
	EACH_OF(node, &facts->corosync.cluster, node)
		EACH_OF(nodeid, &facts->kernel, unreached)
			if (*nodeid == node->id && node->is_member)
				judge_raise(j, FINDING_PORT_BLOCKED, "the DLM cannot reach %s on "
					    "TCP port %u, so locks hang", node->name,
					    facts->kernel.dlm_port)->nodeid = node->id;
}

static void quorum_ignored_raise(struct judge *j, const char *option)
{
	judge_raise_for(j, FINDING_QUORUM_IGNORED, option, "%s is 0: a node without quorum acts as "
			"if it had quorum\nremove it from " DLM_CONF "; dlm_tool "
			"reload_config", option);
}

static void lockspaces_judge(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	bool awaits_quorum = lacks_quorum(facts) && !facts->dlm.is_quorum_lockspace_off;
	bool is_stopped = awaits_quorum || unfenced_node(facts);
	struct names stopped = {};

	EACH_OF(lockspace, &facts->kernel, lockspace) {
		if (!lockspace->is_recovering)
			continue;
		if (is_stopped)
			names_add(&stopped, lockspace->name);
		/* Every mount and restart has a short recovery, which must not disturb health. */
		else if (facts->is_patient || !strncmp(lockspace->name, "lvm_", strlen("lvm_")))
			judge_raise(j, FINDING_LOCKS_BLOCKED, "the DLM grants no lock in %s while "
				    "it recovers", lockspace->name);
	}
	if (stopped.count)
		judge_raise(j, FINDING_LOCKS_STOPPED, "no lock is granted in %s\nthey wait for %s: "
			    "see there", stopped.text, lacks_quorum(facts) ? "quorum" : "fencing");
}

void check_dlm(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	const struct dlm_facts *dlm = &facts->dlm;
	struct names all = {};

	if (uses_heartbeat(facts)) {
		check_heartbeat_dlm(j);
		return;
	}
	if (!judge_needs_cluster(j) || !judge_daemon(j, DAEMON_DLM_CONTROLD))
		return;
	judge_dlm_ports(j);
	lockspaces_judge(j);
	/* The daemons turn this off themselves where fencing keeps a minority from its locks. */
	if (dlm->is_quorum_lockspace_off && (dlm->is_fencing_off || dlm->is_quorum_fencing_off))
		quorum_ignored_raise(j, "enable_quorum_lockspace");
	if (dlm->is_quorum_fencing_off)
		quorum_ignored_raise(j, "enable_quorum_fencing");
	if (facts->kernel.has_unmanaged_dlm)
		judge_raise(j, FINDING_RESTART_PENDING, "dlm.service has failed, so systemd no "
			    "longer manages dlm_controld");
	judge_upgrade(j, DAEMON_DLM_CONTROLD);
	EACH_OF(lockspace, &facts->kernel, lockspace)
		names_add(&all, lockspace->name);
	if (judge_wants(j, SECTION_KERNEL, "the lockspaces"))
		judge_ok(j, "lockspaces: %s", names_or_none(&all));
}

/* ---- fencing ---- */

static void fencing_off_raise(struct judge *j, const char *option)
{
	const struct file_facts *files = &j->facts->files;
	bool is_allowed = files->conf.allow_no_fencing;

	judge_raise_for(j, is_allowed ? FINDING_FENCING_WAIVED : FINDING_FENCING_OFF, option,
			"%s is 0: %s\n%s, and restart the cluster", option,
			is_allowed ? "a node that hangs and wakes up again destroys data" :
				     "no mirror is activated",
			files->pacemaker_owns_locks ?
			"keep it on, or set Pacemaker's stonith-enabled and startup-fencing" :
			"configure fencing in " DLM_CONF " on all nodes, see dlm.conf(5)");
}

static void agent_judge(struct judge *j, const struct fence_agent *agent)
{
	const char *name = basename(agent->path);

	if (!agent->is_found)
		judge_raise(j, FINDING_FENCING_MISSING, "the fence agent %s is not installed: "
			    WAITS "\ninstall it, or name another in " DLM_CONF, agent->path);
	else if (agent->lacks_ipmitool)
		judge_raise(j, FINDING_FENCING_MISSING, "the fence agent %s needs ipmitool: " WAITS
			    "\ninstall ipmitool", agent->path);
	else if (!strcmp(name, "true") || !strcmp(name, "fence_dummy"))
		judge_raise(j, FINDING_FENCING_MISSING, "the fence agent %s stops no node: one "
			    "that hangs and wakes up again destroys data\nname a real one in "
			    DLM_CONF, agent->path);
	else if (!strcmp(name, "dlm_stonith") && !j->facts->kernel.has_pacemaker)
		judge_raise(j, FINDING_FENCING_MISSING, "fencing is left to Pacemaker, which does "
			    "not run: " WAITS);
}

static bool has_device(const struct fence_devices *devices, uint32_t nodeid)
{
	EACH_OF(connection, devices, connection)
		if (connection->nodeid == nodeid)
			return true;
	return devices->is_for_all;
}

static const struct fence_change *change_of(const struct fence_devices *devices, uint32_t nodeid)
{
	EACH_OF(change, devices, change)
		if (change->nodeid == nodeid)
			return change;
	return NULL;
}

/* dlm_controld leaves a node without a device to Pacemaker. */
static void targets_judge(struct judge *j, const struct fence_devices *devices)
{
	struct names unconnected = {}, unloaded = {}, outdated = {};
	bool has_pacemaker = j->facts->kernel.has_pacemaker;

	EACH_OF(node, &j->facts->corosync.cluster, node) {
		const struct fence_change *change = change_of(devices, node->id);

		if (node->id == own_nodeid(j->facts))
			continue;
		if (!has_pacemaker && !has_device(devices, node->id))
			names_add(&unconnected, node->name);
		else if (change && !has_pacemaker && !change->had_device)
			names_add(&unloaded, node->name);
		else if (change)
			names_add(&outdated, node->name);
	}
	if (unconnected.count)
		judge_raise(j, FINDING_FENCING_MISSING, "no fence device is connected to %s\nadd a "
			    "line \"connect DEVICE node=ID\" for each to " DLM_CONF ", not "
			    "indented, right below its device", unconnected.text);
	if (unloaded.count)
		judge_raise(j, FINDING_FENCING_MISSING, "dlm_controld has started without a fence "
			    "device for %s: " WAITS "\n%s", unloaded.text,
			    finding_advice(FINDING_FENCING_OUTDATED, NULL, NULL).text);
	if (outdated.count)
		judge_raise(j, FINDING_FENCING_OUTDATED, "dlm.conf has other fence devices for %s "
			    "than dlm_controld has loaded", outdated.text);
}

static void devices_judge(struct judge *j, const struct file_facts *files)
{
	const struct fence_devices *devices = &files->fencing;

	if (*files->fencing_error) {
		judge_raise(j, FINDING_FENCING_UNVERIFIED, DLM_CONF ": %s",
			    files->fencing_error);
		return;
	}
	if (devices->bad_line)
		judge_raise(j, FINDING_FENCING_MISSING, "dlm_controld reads no fence device from "
			    "line %u of " DLM_CONF " on\ngive each device its connect lines "
			    "and then an empty line, or use fence_all alone; see dlm.conf(5)",
			    devices->bad_line);
	EACH_OF(agent, devices, agent)
		agent_judge(j, agent);
	targets_judge(j, devices);
	if (devices->is_unverified)
		judge_raise(j, FINDING_FENCING_UNVERIFIED, "dlm.conf is newer than dlm_controld, "
			    "which may have loaded other fence devices");
}

static void unfenced_raise(struct judge *j, const struct cluster_node *node)
{
	const struct kernel_facts *kernel = &j->facts->kernel;

	if (kernel->fence_error_nodeid == node->id)
		judge_raise(j, FINDING_NODE_LOST, "%s is not fenced yet: " FENCE_ERROR_FORMAT "\n"
			    FENCE_ERROR_ADVICE, node->name, kernel->fence_error);
	else
		judge_raise(j, FINDING_NODE_LOST, "%s is not fenced yet: locks and recovery wait",
			    node->name);
}

void check_fencing(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	const struct cluster_node *unfenced = unfenced_node(facts);
	struct names agents = {};

	if (uses_heartbeat(facts)) {
		check_heartbeat_fencing(j);
		return;
	}
	if (!judge_needs_cluster(j))
		return;
	if (facts->dlm.is_fencing_off) {
		fencing_off_raise(j, "enable_fencing");
		return;
	}
	if (facts->dlm.is_startup_fencing_off && !facts->kernel.has_pacemaker_fenced)
		fencing_off_raise(j, "enable_startup_fencing");
	/* Without quorum, dlm_controld names the majority, which is likely alive. */
	if (unfenced && !lacks_quorum(facts))
		unfenced_raise(j, unfenced);
	if (facts->corosync.cluster.node_count == 1) {
		judge_ok(j, "there is no other node to fence");
		return;
	}
	if (!judge_wants(j, SECTION_FILES, DLM_CONF) ||
	    !judge_needs(j, SECTION_KERNEL, "/proc"))
		return;
	devices_judge(j, &facts->files);
	EACH_OF(agent, &facts->files.fencing, agent)
		names_add(&agents, agent->path);
	if (judge_needs(j, SECTION_DLM, "dlm_controld"))
		judge_ok(j, "on, by %s (not tried)", agents.text);
}
