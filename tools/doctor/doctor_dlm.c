/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_dlm.c - dlm_controld, and whether it can fence. No agent is run: only a node
 * that was really switched off shows that one works.
 */
#include <stdlib.h>
#include <string.h>

#include "tools/doctor/doctor_heartbeat.h"
#include "tools/doctor/doctor_judge.h"

#define TARGETS_MAX 128u

static bool is_off(const struct judge *j, const char *option)
{
	return *fact_get(j->facts, SOURCE_DLM_CONFIG, option) == '0';
}

/* A node that has failed or awaits fencing is not connected either. */
void judge_dlm_ports(struct judge *j)
{
	struct node node;

	if (*fact_get(j->facts, SOURCE_DLM_STATUS, "fence"))
		return;
	for (unsigned int nr = 0; judge_node(j, nr, &node); nr++) {
		const struct object *port = fact_find(j->facts, SOURCE_DLM_PORTS, "blocked",
						      node.id);

		if (port && node.is_member)
			dlm_port_say(JUDGE_SINK(j), node.name,
				     (uint32_t)object_number(port, "port"));
	}
}

static void quorum_option_judge(struct judge *j, const char *option)
{
	if (is_off(j, option))
		judge_raise_for(j, FINDING_QUORUM_IGNORED, option,
				"%s is 0: a node without quorum acts as if it had quorum\n"
				"remove it from " DLM_CONF_FILE "; dlm_tool reload_config", option);
}

void check_dlm(struct judge *j)
{
	static const struct daemon dlm = {
		"dlm_controld", "dlm", SOURCE_DLM_CONFIG,
		"it waits for corosync, if that does not answer; else reboot this node", true,
	};
	struct names all = { .count = 0 }, waiting = { .count = 0 };
	bool has_no_quorum = fact_is(j->facts, SOURCE_QUORUM, "Quorate", "No");
	bool awaits_fencing = *fact_get(j->facts, SOURCE_DLM_STATUS, "fence");
	bool awaits_quorum = has_no_quorum && !is_off(j, "enable_quorum_lockspace");

	if (judge_uses_heartbeat(j)) {
		check_heartbeat_dlm(j);
		return;
	}
	if (!judge_needs_cluster(j) || !judge_daemon(j, &dlm))
		return;
	judge_dlm_ports(j);
	FACT_EACH(lockspace, j->facts, SOURCE_LOCKSPACES, "lockspace") {
		names_add(&all, object_get(lockspace, "lockspace"));
		if (!object_number(lockspace, "is_running"))
			names_add(&waiting, object_get(lockspace, "lockspace"));
	}
	if (waiting.count && (awaits_quorum || awaits_fencing))
		judge_raise(j, FINDING_LOCKS_STOPPED,
			    "no lock is granted in %s\nthey wait for %s: see there", waiting.text,
			    has_no_quorum ? "quorum" : "fencing");
	else if (waiting.count)
		judge_raise(j, FINDING_LOCKS_BLOCKED,
			    "no lock is granted in %s while nodes join or leave\nif that lasts, "
			    "dlm_tool ls says what they wait for", waiting.text);
	/* The daemons turn this off themselves where fencing keeps a minority from its locks. */
	if (is_off(j, "enable_fencing") || is_off(j, "enable_quorum_fencing"))
		quorum_option_judge(j, "enable_quorum_lockspace");
	quorum_option_judge(j, "enable_quorum_fencing");
	if (judge_wants(j, SOURCE_LOCKSPACES, "the lockspaces"))
		judge_ok(j, "lockspaces: %s", all.count ? all.text : "none");
}

/* ---- fencing ---- */

static void off_tell(struct judge *j, const char *option)
{
	char allowed[WORD_BYTES];
	enum finding_id id;

	word_get(fact_get(j->facts, SOURCE_CONF, "words"), "allow_no_fencing", allowed);
	id = *allowed == '1' ? FINDING_FENCING_WAIVED : FINDING_FENCING_OFF;
	judge_raise_for(j, id, option,
			"%s is 0: %s\n%s, and restart the cluster", option,
			*allowed == '1' ? "a node that hangs and wakes up again destroys data" :
			"no mirror is activated", judge_pacemaker_owns_locks(j) ?
			"keep it on, or set Pacemaker's stonith-enabled and startup-fencing" :
			"configure fencing in " DLM_CONF_FILE " on all nodes, see dlm.conf(5)");
}

/* "fence 3 nodedown pid ...". Without quorum it names the majority, which is likely alive. */
static void pending_judge(struct judge *j)
{
	const char *line = fact_get(j->facts, SOURCE_DLM_STATUS, "fence");
	int len = (int)strcspn(line, " ");
	char name[REPORT_NAME_BYTES];
	struct node node;

	(void)snprintf(name, sizeof(name), "node %.*s", len, line);
	for (unsigned int nr = 0; judge_node(j, nr, &node); nr++)
		if (!strncmp(node.id, line, (size_t)len) && !node.id[len])
			(void)snprintf(name, sizeof(name), "%s", node.name);
	if (len && !fact_is(j->facts, SOURCE_QUORUM, "Quorate", "No"))
		judge_raise(j, FINDING_NODE_LOST,
			    "%s is not fenced yet: locks and recovery wait\njournalctl -u dlm "
			    "shows the agent's output; " IF_NODES_ARE_OFF, name);
}

static void devices_judge(struct judge *j)
{
	bool has_pacemaker = judge_process(j, "pacemaker-fence") ||
			     !fact_is_got(j->facts, SOURCE_PROCESSES);
	struct fence_target targets[TARGETS_MAX];
	struct node node;
	size_t count = 0;

	for (unsigned int nr = 0; count < TARGETS_MAX && judge_node(j, nr, &node); nr++)
		if (strcmp(node.id, judge_nodeid(j)) != 0)
			targets[count++] = (struct fence_target){
				(uint32_t)strtoul(node.id, NULL, 10), node.name };
	fence_devices_judge(JUDGE_SINK(j), &j->facts->of[SOURCE_DLM_CONF].said, targets, count,
			    has_pacemaker);
}

void check_fencing(struct judge *j)
{
	struct names agents = { .count = 0 };

	if (judge_uses_heartbeat(j)) {
		check_heartbeat_fencing(j);
		return;
	}
	if (!judge_needs_cluster(j))
		return;
	if (is_off(j, "enable_fencing")) {
		off_tell(j, "enable_fencing");
		return;
	}
	if (is_off(j, "enable_startup_fencing") &&
	    !fact_number(j->facts, SOURCE_MACHINE, "pacemaker_has_fenced"))
		off_tell(j, "enable_startup_fencing");
	pending_judge(j);
	if (!judge_wants(j, SOURCE_DLM_CONF, DLM_CONF_FILE))
		return;
	FACT_EACH(agent, j->facts, SOURCE_DLM_CONF, "agent") {
		const char *name = object_get(agent, "agent");

		if (fact_find(j->facts, SOURCE_DLM_CONF, "agent", name) == agent)
			names_add(&agents, name);	/* one agent may serve many devices */
	}
	devices_judge(j);
	if (judge_needs(j, SOURCE_DLM_CONFIG, "dlm_controld"))
		judge_ok(j, "on, by %s (not tried)", agents.text);
}
