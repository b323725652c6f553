/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * steps_services.c - stops, reloads and starts the daemons.
 *
 * dlm_controld fences the nodes that are absent when it starts, so it starts only after corosync
 * has found them all, and on all new nodes at once. A member's corosync and DLM never restart.
 */
#include <string.h>

#include "tools/setup/steps.h"

static enum unit_id unit_named(const char *name)
{
	enum unit_id unit = 0;

	while (unit < UNIT_COUNT && strcmp(unit_name(unit), name) != 0)
		unit++;
	CM_ASSERT(unit < UNIT_COUNT);
	return unit;
}

/* The nodes on which the file of @unit is in @state, or with @is false in another. */
static host_set hosts_with(const struct layout *layout, enum unit_id unit, enum unit_state state,
			   bool is)
{
	host_set hosts = 0;

	EACH_OF(node, layout, node)
		if ((node->facts->unit[unit] == state) == is)
			hosts |= host_of(layout, node);
	return hosts;
}

static void systemctl_add(struct steps *steps, host_set hosts, const char *verb, const char *units)
{
	/* Debian's init script for corosync-qdevice has no runlevels, which fails an enable. */
	step_add(steps, (struct step){
		.hosts = hosts, .text = text_printf("%s %s", verb, units),
		.command = text_printf("SYSTEMCTL_SKIP_SYSV=1 systemctl -q %s %s", verb, units),
		.advice = text_printf("journalctl -u %s has the reason",
				      text_part(units, strcspn(units, " "))) });
}

/* Debian starts a corosync of one node when it installs the package. */
void steps_add_stops(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	bool has_heartbeat = layout->plan->fencing == FENCING_HEARTBEAT;
	host_set joining = hosts_joining(layout);

	systemctl_add(steps, joining, "stop", "corosync dlm lvmlocks clvmd csnapd cmirrord");
	if (has_heartbeat) {
		systemctl_add(steps, hosts_with(layout, UNIT_DLM, UNIT_MASKED, false), "mask",
			      "dlm");
		return;
	}
	systemctl_add(steps, joining & hosts_with(layout, UNIT_DLMD, UNIT_ENABLED, true),
		      "disable --now", "cmirror-dlmd");
	systemctl_add(steps, joining & hosts_with(layout, UNIT_DLM, UNIT_MASKED, true), "unmask",
		      "dlm");
}

/* Returns where they start. */
static host_set units_start(struct steps *steps, const char *units)
{
	const struct layout *layout = steps->layout;
	host_set disabled = 0, stopped = 0;

	EACH_OF(node, layout, node) {
		TEXT_EACH_WORD(name, units, " ") {
			if (node->facts->unit[unit_named(name)] != UNIT_ENABLED)
				disabled |= host_of(layout, node);
			if (!node->is_member || !node->facts->is_active[unit_named(name)])
				stopped |= host_of(layout, node);
		}
	}
	systemctl_add(steps, disabled, "enable", units);
	systemctl_add(steps, stopped, "start", units);
	return stopped;
}

/* Does the corosync of this member run with other nodes or rules than it shall have? */
static bool is_outdated(const struct layout *layout, const struct layout_node *node)
{
	struct corosync_conf conf;

	corosync_conf_read(steps_corosync_conf(layout, node), &conf);
	EACH_OF(listed, &conf, node)
		if (!set_has_node(node->facts->listed, listed->id))
			return true;
	return json_object_size(node->facts->listed) != conf.node_count ||
	       node->facts->is_two_node != conf.has_two_node;
}

static void members_reload(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	host_set outdated = 0, with_heartbeat = 0;

	EACH_OF(node, layout, node) {
		if (!node->is_member)
			continue;
		if (is_outdated(layout, node))
			outdated |= host_of(layout, node);
		if (node->facts->runs[DAEMON_DLMD])
			with_heartbeat |= host_of(layout, node);
	}
	systemctl_add(steps, outdated ? with_heartbeat : 0, "reload", "cmirror-dlmd");
	step_add(steps, (struct step){
		.hosts = hosts_first(outdated), .text = "reload corosync on all members",
		.command = "corosync-cfgtool -R" });
}

/* The device refuses a second tie-breaker, so all nodes stop first. They keep quorum together. */
static void quorum_device_start(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	host_set restarted = 0;

	EACH_OF(node, layout, node) {
		struct corosync_conf conf;

		corosync_conf_read(steps_corosync_conf(layout, node), &conf);
		if (node->is_member && node->facts->is_active[UNIT_QDEVICE] &&
		    node->facts->tie_breaker != conf.tie_breaker)
			restarted |= host_of(layout, node);
	}
	systemctl_add(steps, restarted, "stop", "corosync-qdevice");
	systemctl_add(steps, restarted, "start", "corosync-qdevice");
	step_add(steps, (struct step){
		.hosts = restarted | units_start(steps, "corosync-qdevice"), .is_wait = true,
		.text = "wait for the quorum device",
		.command = "corosync-qdevice-tool -s | grep '^State:.*Connected'",
		.advice = "journalctl -u corosync-qdevice has the reason" });
}

static void corosync_start(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	host_set alone;

	members_reload(steps);
	alone = units_start(steps, "corosync");
	EACH_OF(node, layout, node)
		if (json_object_size(node->facts->members) != layout->node_count ||
		    layout->leaver_count)
			alone |= host_of(layout, node);
	step_add(steps, (struct step){
		.hosts = alone, .is_wait = true,
		.text = text_printf("wait for all %u nodes", layout->node_count),
		.command = text_printf("n=$(corosync-cmapctl runtime.members. | "
				       "grep -c '= joined'); echo \"corosync has $n of them\"; "
				       "[ $n = %u ]", layout->node_count),
		.advice = "open UDP port 5405 between the nodes" });
	if (layout->quorum_address)
		quorum_device_start(steps);
}

/* One node at a time, as in an upgrade. The mirrors stay active. */
static void daemons_restart(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	host_set changed = 0;

	for (const struct step *step = steps->first; step; step = step->next)
		if (strstr(step->command, RESTART_FLAG))
			changed |= step->hosts;
	EACH_OF(node, layout, node)
		if (node->is_member && (changed & host_of(layout, node) ||
					node->facts->needs_restart))
			step_add(steps, (struct step){
				.hosts = host_of(layout, node),
				.text = text_printf("restart cmirrord, csnapd and clvmd on %s, "
						    "with its mirrors active", node->name),
				.command = "systemctl restart cmirrord csnapd clvmd; "
					   "clvmd --await-quorum; rm " RESTART_FLAG });
}

/* The unit for iSCSI acts only in later boots, but that for NVMe also watches the controllers. */
static void late_storage_enable(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	host_set with_iscsi = 0, with_nvme = 0;

	EACH_OF(node, layout, node) {
		EACH_OF(lun, layout, lun)
			if (strstr(layout_lun_on(layout, lun, node)->ids, "iscsi:"))
				with_iscsi |= host_of(layout, node);
		if (*steps_nvme_subsystems(layout, node))
			with_nvme |= host_of(layout, node);
	}
	systemctl_add(steps, with_iscsi & hosts_with(layout, UNIT_ISCSI, UNIT_ENABLED, false),
		      "enable", "cmirror-iscsi");
	systemctl_add(steps, with_nvme & hosts_with(layout, UNIT_NVME, UNIT_ENABLED, false),
		      "enable --now", "cmirror-nvme");
}

void steps_add_starts(struct steps *steps)
{
	enum plan_fencing fencing = steps->layout->plan->fencing;

	if (fencing != FENCING_PACEMAKER)
		corosync_start(steps);
	if (!layout_has_lock_resources(steps->layout)) {
		units_start(steps, fencing == FENCING_HEARTBEAT ? "cmirror-dlmd" : "dlm");
		units_start(steps, "lvmlockd lvmlocks");
	}
	step_add(steps, (struct step){
		.hosts = units_start(steps, "cmirrord csnapd clvmd"),
		.text = "wait for clvmd", .command = "clvmd --await-quorum",
		.advice = "cmirrorctl doctor has the reason" });
	daemons_restart(steps);
	late_storage_enable(steps);
}
