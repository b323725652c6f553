/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_dlm.c - dlm_controld, and whether it can fence. No agent is run: only a node
 * that was really switched off shows that one works.
 */
#include <string.h>

#include "tools/doctor/doctor_heartbeat.h"
#include "tools/doctor/doctor_judge.h"

static bool is_off(const struct judge *j, const char *option)
{
	return *fact_get(j->facts, SOURCE_DLM_CONFIG, option) == '0';
}

void check_dlm(struct judge *j)
{
	static const struct daemon dlm = {
		"dlm_controld", "dlm", SOURCE_DLM_CONFIG,
		"it waits for corosync, if that does not answer; else reboot this node", true,
	};
	static const char *const needed[] = { "enable_quorum_lockspace", "enable_quorum_fencing" };
	struct names all = { .count = 0 }, waiting = { .count = 0 };
	bool has_no_quorum = fact_is(j->facts, SOURCE_QUORUM, "Quorate", "No");

	if (judge_uses_heartbeat(j)) {
		check_heartbeat_dlm(j);
		return;
	}
	if (!judge_needs_cluster(j) || !judge_daemon(j, &dlm))
		return;
	FACT_EACH(lockspace, j->facts, SOURCE_LOCKSPACES, "lockspace") {
		names_add(&all, object_get(lockspace, "lockspace"));
		if (!object_number(lockspace, "is_running"))
			names_add(&waiting, object_get(lockspace, "lockspace"));
	}
	if (waiting.count && (has_no_quorum || *fact_get(j->facts, SOURCE_DLM_STATUS, "fence")))
		judge_problem(j, "no lock is granted in %s\nthey wait for %s: see there",
			      waiting.text, has_no_quorum ? "quorum" : "fencing");
	else if (waiting.count)
		judge_warning(j, "no lock is granted in %s while nodes join or leave\nif that "
			      "lasts, dlm_tool ls says what they wait for", waiting.text);
	for (size_t i = 0; i < CM_ARRAY_COUNT(needed); i++)
		if (is_off(j, needed[i]))
			judge_warning(j, "%s is 0: a node without quorum acts as if it had "
				      "quorum\nremove it "
				      "from " DOCTOR_DLM_CONF "; dlm_tool reload_config",
				      needed[i]);
	if (judge_wants(j, SOURCE_LOCKSPACES, "the lockspaces"))
		judge_ok(j, "lockspaces: %s", all.count ? all.text : "none");
}

/* ---- fencing ---- */

static void off_tell(struct judge *j, const char *option)
{
	char allowed[WORD_BYTES];

	word_get(fact_get(j->facts, SOURCE_CONF, "words"), "allow_no_fencing", allowed);
	judge_problem(j, "%s is 0: %s\nconfigure fencing in " DOCTOR_DLM_CONF " on all nodes, see "
		      "dlm.conf(5), and restart the cluster", option,
		      *allowed == '1' ? "a node that hangs and wakes up again destroys data" :
					"no mirror is activated");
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
		judge_problem(j, "%s is not fenced yet: locks and recovery wait\njournalctl "
			      "-u dlm shows the agent's output; only if you are certain that the "
			      "node is off: dlm_tool fence_ack %.*s", name, len, line);
}

static void agent_judge(struct judge *j, const struct object *agent)
{
	const char *path = object_get(agent, "agent"), *slash = strrchr(path, '/');
	const char *name = slash ? slash + 1 : path, *helper = object_get(agent, "helper");

	if (!object_number(agent, "is_found"))
		judge_problem(j, "the fence agent %s is not installed: when a node dies, the "
			      "others wait indefinitely\ninstall it, or name another "
			      "in " DOCTOR_DLM_CONF, path);
	else if (*helper && !object_number(agent, "has_helper"))
		judge_problem(j, "the fence agent %s needs %s: when a node dies, the others wait "
			      "indefinitely\ninstall %s", path, helper, helper);
	else if (!strcmp(name, "true") || !strcmp(name, "fence_dummy"))
		judge_problem(j, "the fence agent %s stops no node: one that hangs and wakes up "
			      "again destroys data\nname a real one in " DOCTOR_DLM_CONF, path);
	else if (!strcmp(name, "dlm_stonith") && !judge_process(j, "pacemaker-fence") &&
		 fact_is_got(j->facts, SOURCE_PROCESSES))
		judge_problem(j, "fencing is left to Pacemaker, which does not run: when a node "
			      "dies, the others wait indefinitely\nstart it, with a fence device; "
			      "or name an agent in " DOCTOR_DLM_CONF);
}

static void connections_judge(struct judge *j)
{
	struct names without = { .count = 0 };
	struct node node;

	if (fact_find(j->facts, SOURCE_DLM_CONF, "is_for_all", "1"))
		return;
	for (unsigned int nr = 0; judge_node(j, nr, &node); nr++)
		if (!fact_find(j->facts, SOURCE_DLM_CONF, "connect", node.id))
			names_add(&without, node.name);
	if (without.count)
		judge_problem(j, "no fence device is connected to %s\nadd a line \"connect DEVICE "
			      "node=ID\" for each to " DOCTOR_DLM_CONF, without.text);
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
	if (is_off(j, "enable_startup_fencing"))
		off_tell(j, "enable_startup_fencing");
	pending_judge(j);
	if (!judge_wants(j, SOURCE_DLM_CONF, DOCTOR_DLM_CONF))
		return;
	FACT_EACH(agent, j->facts, SOURCE_DLM_CONF, "agent") {
		const char *name = object_get(agent, "agent");

		if (fact_find(j->facts, SOURCE_DLM_CONF, "agent", name) != agent)
			continue;	/* one agent for many devices */
		names_add(&agents, name);
		agent_judge(j, agent);
	}
	connections_judge(j);
	if (judge_needs(j, SOURCE_DLM_CONFIG, "dlm_controld"))
		judge_ok(j, "on, by %s (not tried)", agents.text);
}
