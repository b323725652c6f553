/* SPDX-License-Identifier: GPL-2.0-only */
/* layout_requirements.c - the software and hardware that each node needs, and must not run. */
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/o2cb_conf.h"
#include "lib/report/facts/fence_devices.h"
#include "tools/setup/layout.h"
#include "tools/setup/settings.h"

static void program_need(struct layout *layout, const char *program, const char *package)
{
	const char *names = NULL;

	EACH_OF(node, layout, node)
		if (!facts_program(node->facts, program))
			text_join(&names, ", ", node->name);
	if (names)
		layout_refuse(layout, "%s: %s is missing: install the package %s", names, program,
			      package);
}

bool layout_node_wants_module(const struct layout_node *node)
{
	return !text_equal(setting_get(facts_file(node->facts, CM_CONF_FILE), "client"),
			   "connector");
}

static void clients_check(struct layout *layout)
{
	bool has_sites = plan_site_count(layout->plan);
	const char *lacking = NULL, *declining = NULL;

	EACH_OF(node, layout, node) {
		if (!layout_node_wants_module(node))
			text_join(&declining, ", ", node->name);
		else if (!node->facts->has_module)
			text_join(&lacking, ", ", node->name);
	}
	if (lacking)
		layout_refuse(layout, "%s: mirrors need the kernel module: install cmirror-dkms "
			      "and the headers of the running kernel%s", lacking, has_sites ? "" :
			      ", or set client = \"connector\" in cmirror.conf");
	if (declining && has_sites)
		layout_refuse(layout, "%s: without the kernel module, two sites can lose writes: "
			      "remove client from cmirror.conf", declining);
	else if (declining)
		layout_warn(layout, "%s: without the kernel module, an array that hangs stops the "
			    "mirrors: remove client from cmirror.conf", declining);
}

static void software_check(struct layout *layout)
{
	const struct plan *plan = layout->plan;

	program_need(layout, "corosync", "corosync");
	program_need(layout, "lvmlockd", "lvm2-lockd");
	if (plan->fencing == FENCING_HEARTBEAT)
		program_need(layout, "cmirror-dlmd", "cmirror-o2cb");
	else
		program_need(layout, "dlm_controld", "dlm-controld");
	if (plan->agent)
		program_need(layout, plan->agent, "fence-agents");
	if (plan->agent && fence_agent_needs_ipmitool(plan->agent, plan->agent_args ?: ""))
		program_need(layout, "ipmitool", "ipmitool");
	if (layout->quorum_address)
		program_need(layout, "corosync-qdevice", "corosync-qdevice");
	if (layout->quorum_address && !text_has_word(layout->survey->quorum_device, "installed"))
		layout_refuse(layout, "%s: install the package corosync-qnetd",
			      plan->quorum_device.name);
	if (plan->file_system_count)
		program_need(layout, "mkfs.gfs2", "gfs2-utils");
	if (plan->mail && !setting_get(facts_file(layout->node->facts, CM_CONF_FILE),
				       "notify_sendmail"))
		program_need(layout, "sendmail", "msmtp-mta or postfix");
	clients_check(layout);
}

static void node_check(struct layout *layout, const struct layout_node *node)
{
	const char *lvm_conf = facts_file(node->facts, LVM_CONF);

	if (!node->facts->is_root)
		layout_refuse(layout, "%s: run this command as root", node->name);
	else if (node->facts->lvm_error)
		layout_refuse(layout, "%s: LVM does not work: %s", node->name,
			      node->facts->lvm_error);
	else if (!node->facts->uses_lvmlockd &&
		 text_equal(setting_get(lvm_conf, "use_lvmlockd"), "1"))
		layout_refuse(layout, "%s: another file in /etc/lvm overrides use_lvmlockd = 1 of "
			      "lvm.conf: remove that setting", node->name);
	if (!node->facts->has_systemd)
		layout_refuse(layout, "%s: setup needs systemd", node->name);
	/* A node that joins must restart its cluster software, which a started VG prevents. */
	DOC_EACH_MEMBER(lockspace, node->facts->lockspaces)
		if (!node->is_member && text_starts(doc_string(lockspace), "lvm_") &&
		    strcmp(doc_string(lockspace), "lvm_global"))
			layout_refuse(layout, "%s uses the shared VG %s outside of the cluster %s: "
				      "deactivate it, and run vgchange --lock-stop", node->name,
				      doc_string(lockspace) + 4, layout->plan->cluster);
}

static enum plan_fencing fencing_of(const struct surveyed_node *facts)
{
	if (facts->runs[DAEMON_DLMD] || facts->unit[UNIT_DLMD] == UNIT_ENABLED)
		return FENCING_HEARTBEAT;
	if (fence_devices_are_named(facts_file(facts, DLM_CONF)))
		return facts->runs[DAEMON_DLM_CONTROLD] ? FENCING_AGENT : FENCING_UNSET;
	return facts->has_pacemaker ? FENCING_PACEMAKER : FENCING_UNSET;
}

static void fencing_compare(struct layout *layout, const struct layout_node *node)
{
	static const char *const lines[] = {
		[FENCING_AGENT] = "fence: AGENT", [FENCING_HEARTBEAT] = "heartbeat: DEVICE...",
		[FENCING_PACEMAKER] = "fence: pacemaker",
	};
	enum plan_fencing wanted = layout->plan->fencing, running = fencing_of(node->facts);

	if (wanted == FENCING_PACEMAKER &&
	    (!node->is_member || !node->facts->has_pacemaker))
		layout_refuse(layout, "%s does not run Pacemaker in the cluster %s: add and start "
			      "it with pcs or crm, and repeat this command", node->name,
			      layout->plan->cluster);
	else if (node->is_member && running && running != wanted)
		layout_refuse(layout, "%s runs with another kind of fencing, which setup cannot "
			      "change: the plan needs \"%s\"", node->name, lines[running]);
	else if (node->is_member && !running && wanted != FENCING_PACEMAKER &&
		 node->facts->runs[DAEMON_DLM_CONTROLD])
		layout_refuse(layout, "%s runs dlm_controld without a fence device: stop corosync "
			      "on all nodes, and repeat this command", node->name);
}

bool layout_has_lock_resources(const struct layout *layout)
{
	EACH_OF(node, layout, node)
		if (node->facts->pacemaker_owns_locks)
			return layout->plan->fencing == FENCING_PACEMAKER;
	return false;
}

static void lock_resources_check(struct layout *layout)
{
	EACH_OF(node, layout, node)
		if (!node->facts->runs[DAEMON_LVMLOCKD])
			layout_refuse(layout, "%s: Pacemaker has not started lvmlockd: end the "
				      "node's standby, or add that resource", node->name);
}

/*
 * Warns of nodes that would not start Pacemaker at boot. pcs leaves a cluster disabled by default,
 * but the units that setup enables start corosync.
 */
static void pacemaker_boot_check(struct layout *layout)
{
	const char *names = NULL;

	EACH_OF(node, layout, node)
		if (node->facts->unit[UNIT_PACEMAKER] == UNIT_DISABLED)
			text_join(&names, ", ", node->name);
	if (names)
		layout_warn(layout, "%s: after a boot, the DLM would run without Pacemaker, and "
			    "could not fence: systemctl enable pacemaker", names);
}

static void heartbeat_check(struct layout *layout)
{
	const char *with_softdog = NULL, *running = NULL;

	EACH_OF(node, layout, node) {
		if (!*node->facts->watchdog_device)
			layout_refuse(layout, "%s has no %s, which heartbeat needs: load its "
				      "driver with modprobe; see cmirror-dlmd(8)", node->name,
				      layout->plan->watchdog ?: "watchdog");
		if (layout->plan->watchdog && node->facts->runs[DAEMON_DLMD] &&
		    !text_has_word(setting_get(facts_file(node->facts, DLMD_DEFAULTS), "OPTIONS"),
				   layout->plan->watchdog))
			layout_differ(layout, "%s runs with another watchdog than %s: change "
				      "OPTIONS in " DLMD_DEFAULTS ", and reboot it", node->name,
				      layout->plan->watchdog);
		if (!strcmp(node->facts->watchdog_module, "softdog"))
			text_join(&with_softdog, ", ", node->name);
	}
	if (with_softdog)
		layout_warn(layout, "%s: softdog cannot reset a node whose kernel hangs or whose "
			    "virtual machine is paused", with_softdog);
	if (!layout->reference)
		return;
	running = setting_get(facts_file(layout->reference->facts, O2CB_DEFAULTS),
			      "O2CB_HEARTBEAT_THRESHOLD") ?: "31";
	if (strtoul(running, NULL, 10) < layout->timeouts.heartbeat_threshold &&
	    LAYOUT_DECIDES(layout, failover_s))
		layout_differ(layout, "O2CB_HEARTBEAT_THRESHOLD stays at %s, although this plan "
			      "needs %u; see cmirror-dlmd(8)", running,
			      layout->timeouts.heartbeat_threshold);
	layout->timeouts.heartbeat_threshold = (unsigned int)strtoul(running, NULL, 10);
}

void layout_requirements_check(struct layout *layout)
{
	software_check(layout);
	EACH_OF(node, layout, node) {
		node_check(layout, node);
		fencing_compare(layout, node);
	}
	if (layout->plan->fencing == FENCING_HEARTBEAT)
		heartbeat_check(layout);
	if (layout_has_lock_resources(layout))
		lock_resources_check(layout);
	else if (layout->plan->fencing == FENCING_PACEMAKER)
		pacemaker_boot_check(layout);
	if (layout->plan->agent && plan_site_count(layout->plan))
		layout_warn(layout, "if the fence device fails with its site, the other site waits "
			    "for a manual confirmation; heartbeat needs none");
}
