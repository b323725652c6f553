/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_daemons.c - whether the daemons run, answer and are current, here and on other nodes. */
#include <string.h>

#include "lib/daemon/pacemaker.h"
#include "lib/report/rules/rules.h"

static const struct daemon {
	enum unit_id unit;
	enum fact_section section;
	const char *lockspaces;	/* the prefix of those that only a reboot frees after its death */
	const char *if_hung;
} daemons[DAEMON_COUNT] = {
	[DAEMON_COROSYNC] = { UNIT_COROSYNC, SECTION_COROSYNC, "",
		"look at its log; the others will have this node fenced" },
	[DAEMON_DLM_CONTROLD] = { UNIT_DLM, SECTION_DLM, "",
		"it waits for corosync, if that does not answer; else reboot this node" },
	[DAEMON_DLMD] = { UNIT_DLMD, SECTION_HEARTBEAT, "",
		"if this lasts, the node resets itself" },
	[DAEMON_LVMLOCKD] = { UNIT_LVMLOCKD, SECTION_LVMLOCKD, "lvm_",
		"it waits for the DLM, if that has a problem; do not kill it while LVs are "
		"active" },
	[DAEMON_CMIRRORD] = { UNIT_CMIRRORD, SECTION_CMIRRORD, NULL,
		"kill -9 it, but not cm-holder, and start it again; mirrors stay active" },
	[DAEMON_CLVMD] = { UNIT_CLVMD, SECTION_CLVMD, NULL,
		"kill -9 it, but none of its workers, and start it again; mirrors stay active" },
};

static void down_raise(struct judge *j, enum daemon_id id)
{
	const struct node_facts *facts = j->facts;
	const struct daemon *daemon = &daemons[id];
	const char *name = daemon_name(id), *unit = unit_name(daemon->unit);
	bool is_resource = facts->files.pacemaker_owns_locks &&
			   (id == DAEMON_LVMLOCKD || id == DAEMON_DLM_CONTROLD);
	/* Pacemaker's agent for lvmlockd adopts the locks. */
	bool is_adopted = is_resource && id == DAEMON_LVMLOCKD;

	if (daemon->lockspaces && !is_adopted && has_lockspace(facts, daemon->lockspaces, NULL))
		judge_raise(j, FINDING_DAEMON_DOWN, "%s is not running, and a new one cannot take "
			    "over its lockspaces\nstop what uses shared LVs on the node, and "
			    "reboot the node", name);
	else if (facts->kernel.is_standby && id == DAEMON_CMIRRORD)
		judge_raise(j, FINDING_NODE_DOWN, STANDBY_TEXT " on this node\n" STANDBY_ADVICE);
	else if (facts->kernel.is_standby)
		judge_skip(j, "%s runs only while Pacemaker uses this node", name);
	else if (lacks_quorum(facts) && !facts->kernel.lockspace_count)
		judge_skip(j, "%s starts only with quorum", name);
	else if (is_resource)
		judge_raise(j, FINDING_DAEMON_DOWN, "%s is not running\nit is a resource of "
			    "Pacemaker: see pcs status", name);
	else
		judge_raise(j, FINDING_DAEMON_DOWN, "%s is not running\n%s", name,
			    finding_advice(FINDING_DAEMON_DOWN, NULL, unit).text);
}

static void hang_raise(struct judge *j, enum daemon_id id)
{
	const struct process_facts *process = &j->facts->kernel.process[id];
	const struct fact_status *status = &j->facts->status[daemons[id].section];
	const char *name = daemon_name(id), *unit = unit_name(daemons[id].unit);

	if (process->state == 'T' || process->state == 't')
		judge_raise(j, FINDING_DAEMON_HUNG, "%s is stopped, by a signal or a debugger\n"
			    "kill -CONT %d", name, process->pid);
	else if (process->state == 'Z')
		judge_raise(j, FINDING_DAEMON_HUNG, "%s has ended, but its process is still there\n"
			    "it waits for the DLM or a disk: fix that, then systemctl restart %s",
			    name, unit);
	else if (status->state == FACT_STUCK)
		judge_raise(j, FINDING_DAEMON_HUNG, "%s does not answer%s\n%s", name,
			    process->state == 'D' ? ", and waits in the kernel" : "",
			    daemons[id].if_hung);
	else
		judge_raise(j, FINDING_DAEMON_HUNG, "cannot query %s: %s\nif it is not just "
			    "starting or ending: journalctl -u %s", name, status->why, unit);
}

bool judge_daemon(struct judge *j, enum daemon_id daemon)
{
	const struct node_facts *facts = j->facts;
	const struct fact_status *status = &facts->status[daemons[daemon].section];

	if (status->state == FACT_KNOWN)
		return true;
	if (status->state == FACT_UNASKED)
		judge_skip(j, "%s was not asked", daemon_name(daemon));
	else if (status->state == FACT_ABSENT && facts->kernel.process[daemon].state != 'Z')
		down_raise(j, daemon);
	else if (facts->is_patient)
		hang_raise(j, daemon);
	else if (status->state == FACT_STUCK)	/* it may only be busy */
		judge_raise(j, FINDING_DAEMON_SILENT, "%s does not answer", daemon_name(daemon));
	else
		judge_raise(j, FINDING_DAEMON_SILENT, "cannot query %s: %s", daemon_name(daemon),
			    status->why);
	return false;
}

void judge_upgrade(struct judge *j, enum daemon_id daemon)
{
	if (j->facts->kernel.process[daemon].is_replaced)
		judge_raise(j, FINDING_RESTART_PENDING, "%s has been upgraded, and still runs its "
			    "old version", daemon_name(daemon));
}

/* ---- ours ---- */

static void own_daemon_judge(struct judge *j, enum daemon_id id, const struct daemon_facts *daemon)
{
	const char *name = daemon_name(id);

	if (!daemon->is_clustered && !is_alone(j->facts))
		judge_raise(j, FINDING_DAEMON_LOCAL, "%s runs without the cluster\ndeactivate the "
			    "mirrors here, and start it again, without --cluster local", name);
	/* Without quorum it says only that, which has a check of its own. */
	if (*daemon->warning && (daemon->is_quorate || !lacks_quorum(j->facts)))
		judge_raise(j, FINDING_ACTIVATION_BLOCKED, "%s\nno mirror is activated meanwhile; "
			    "more in journalctl -u %s", daemon->warning, name);
	if (strcmp(daemon->version, CM_VERSION) != 0)
		judge_raise(j, FINDING_RESTART_HERE, "%s runs, and " CM_VERSION " is installed\n"
			    "systemctl restart %s; mirrors stay active", daemon->version, name);
	else if (j->facts->kernel.process[id].is_replaced)
		judge_raise(j, FINDING_RESTART_HERE, "its program was replaced after it had "
			    "started\nsystemctl restart %s; mirrors stay active", name);
}

void check_cmirrord(struct judge *j)
{
	const struct cmirrord_facts *cmirrord = &j->facts->cmirrord;

	if (!judge_daemon(j, DAEMON_CMIRRORD))
		return;
	own_daemon_judge(j, DAEMON_CMIRRORD, &cmirrord->daemon);
	if (fact_is_known(j->facts, SECTION_HOST) && !j->facts->host.has_holder)
		judge_raise(j, FINDING_HOLDER_DOWN, "cm-holder is not running: if cmirrord dies "
			    "now, requests from dm-log-userspace fail\nif that lasts: journalctl "
			    "-u cmirrord");
	judge_ok(j, "runs as node %u (%s)", cmirrord->daemon.nodeid, cmirrord->node_name);
}

void check_clvmd(struct judge *j)
{
	if (!judge_daemon(j, DAEMON_CLVMD))
		return;
	own_daemon_judge(j, DAEMON_CLVMD, &j->facts->clvmd.daemon);
	judge_ok(j, "runs");
}

/* ---- those of the other nodes, by what they have told ours ---- */

static bool has_peer(const struct daemon_facts *daemon, uint32_t nodeid)
{
	EACH_OF(peer, daemon, peer)
		if (peer->nodeid == nodeid)
			return true;
	return false;
}

static void absence_raise(struct judge *j, const struct cluster_node *node, const char *daemon)
{
	judge_raise(j, FINDING_DAEMON_DOWN, "%s: %s is not running\n%s", node->name, daemon,
		    finding_advice(FINDING_DAEMON_DOWN, NULL, daemon).text);
}

void check_nodes(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	struct names whole = {};

	if (!judge_needs_cluster(j) || !judge_needs(j, SECTION_COROSYNC, "corosync"))
		return;
	if (!facts->cmirrord.daemon.is_clustered || !facts->clvmd.daemon.is_clustered) {
		judge_skip(j, "cannot be checked without cmirrord and clvmd in the cluster");
		return;
	}
	EACH_OF(node, &facts->corosync.cluster, node) {
		bool has_cmirrord = has_peer(&facts->cmirrord.daemon, node->id);
		bool has_clvmd = has_peer(&facts->clvmd.daemon, node->id);
		char id[16];

		if (!node->is_member)
			continue;
		(void)snprintf(id, sizeof(id), "%u", node->id);
		if (has_cmirrord && has_clvmd)
			names_add(&whole, node->name);
		else if (has_cmirrord || has_clvmd)
			absence_raise(j, node, has_clvmd ? "cmirrord" : "clvmd");
		else if (!facts->files.pacemaker_owns_locks)	/* or health knows the reason */
			judge_raise_for(j, FINDING_NO_DAEMONS, id, "neither cmirrord nor clvmd "
					"runs on %s\nstart them there, unless that node only "
					"provides a vote", node->name);
	}
	judge_ok(j, "cmirrord and clvmd run on %s", whole.text);
}

/* The two daemons of a node are restarted one by one, and only clvmd tells its release. */
void check_versions(struct judge *j)
{
	const struct cmirrord_facts *cmirrord = &j->facts->cmirrord;
	const struct daemon_facts *clvmd = &j->facts->clvmd.daemon;
	struct names same = {};

	if (!judge_needs_cluster(j))
		return;
	EACH_OF(peer, clvmd, peer) {
		if (!strcmp(peer->release, CM_VERSION))
			names_add(&same, peer->name);
		else if (*peer->release && peer->nodeid != clvmd->nodeid)
			judge_raise(j, FINDING_RELEASES_DIFFER, "%s runs %s, and here " CM_VERSION
				    " is installed\ninstall the same on all nodes, and restart "
				    "cmirrord and clvmd", peer->name, peer->release);
	}
	EACH_OF(peer, &cmirrord->daemon, peer)
		if (peer->protocol && peer->protocol != cmirrord->protocol)
			judge_raise(j, FINDING_RELEASES_DIFFER, "cmirrord on %s runs %s release: "
				    "protocol %u, here %u\nfinish the upgrade on all nodes",
				    peer->name,
				    peer->protocol < cmirrord->protocol ? "an older" : "a newer",
				    peer->protocol, cmirrord->protocol);
	if (same.count)
		judge_ok(j, CM_VERSION " on %s", same.text);
	judge_skip(j, "cannot be checked without a clvmd of this release");
}
