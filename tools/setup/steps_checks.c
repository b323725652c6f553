/* SPDX-License-Identifier: GPL-2.0-only */
/* steps_checks.c - what only a trial can show: modules, fence devices, ports and file systems. */
#include <string.h>

#include "tools/setup/steps.h"

#define DLM_PORT	21064U
#define O2CB_PORT	7777U
#define QNETD_PORT	5403U

/* A refused connection has reached the host. A firewall drops it, or reports no route. */
static void port_check(struct steps *steps, host_set from, const char *name, const char *address,
		       unsigned int port)
{
	step_add(steps, (struct step){
		.hosts = from, .text = text_printf("reach TCP port %u of %s", port, name),
		.command = text_printf("said=$(timeout 20 bash -c ': < /dev/tcp/%s/%u' 2>&1) || "
				       "case $said in *refused*) ;; *) said=${said##*: }; "
				       "echo \"${said:-no answer}\" >&2; false ;; esac", address,
				       port),
		.advice = text_printf("check the firewall, and the address %s", address) });
}

/* A member's DLM would take the connection for that of a node, so members are not tried. */
static void ports_check(struct steps *steps)
{
	const struct layout *layout = steps->layout;

	EACH_OF(node, layout, node) {
		host_set others = node->is_member ? 0 : hosts_all(layout) & ~host_of(layout, node);

		port_check(steps, others, node->name, node->address, DLM_PORT);
		if (layout->plan->fencing == FENCING_HEARTBEAT &&
		    !node->facts->runs[DAEMON_DLMD])
			port_check(steps, others, node->name, node->address, O2CB_PORT);
	}
	if (layout->quorum_address)
		port_check(steps, hosts_joining(layout), layout->plan->quorum_device.name,
			   layout->quorum_address, QNETD_PORT);
}

/* Any other node may have to fence it. Status 2 means "off", which only an absent node can be. */
static void agent_check(struct steps *steps, const struct layout_node *node)
{
	const struct layout *layout = steps->layout;
	const char *input = "action=status\n";

	TEXT_EACH_WORD(word, node->fence_args, " ")
		if (!text_starts(word, "delay="))
			text_add(&input, "%s\n", word);
	/* One at a time: a management controller accepts few sessions. */
	EACH_OF(asker, layout, node)
		if (asker != node && !asker->is_absent)
			step_add(steps, (struct step){
				.hosts = host_of(layout, asker), .input = input,
				.text = text_printf("get the power status of %s for %s", node->name,
						    asker->name),
				.command = text_printf("%s%s", layout->plan->agent,
						       node->is_absent ? " || [ $? = 2 ]" : ""),
				.advice = text_printf("check the arguments in \"fence:\" and "
						      "\"fence %s:\"", node->name) });
}

/*
 * sbd can fence with its watchdog alone, and then has no resource. Pacemaker 3.0.2 has
 * renamed both properties, and still accepts the old names.
 */
static void pacemaker_check(struct steps *steps)
{
	step_add(steps, (struct step){
		.hosts = 1, .text = "find a fence device in Pacemaker",
		.command = "for name in stonith-enabled fencing-enabled; do "
			   "case $(crm_attribute -q -G -n $name -d true) in [fFnN0]* | [oO][fF]*) "
			   "echo \"$name is off\" >&2; exit 1 ;; esac; done; "
			   "cibadmin -Q --xpath '//primitive[@class=\"stonith\"] | //nvpair["
			   "(@name=\"stonith-watchdog-timeout\" or "
			   "@name=\"fencing-watchdog-timeout\") and "
			   "@value!=\"0\" and @value!=\"0s\"]' > /dev/null 2>&1 || "
			   "{ echo 'none is configured' >&2; false; }",
		.advice = "configure fencing with pcs or crm" });
}

/* Only the kernel knows whether it accepts a module. A loaded one does nothing until it is used. */
static void modules_check(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	host_set unloaded = 0;

	EACH_OF(node, layout, node)
		if (layout_node_wants_module(node) && !node->facts->has_loaded_module)
			unloaded |= host_of(layout, node);
	step_add(steps, (struct step){
		.hosts = unloaded, .text = "load the kernel module",
		.command = "modprobe dm-log-cmirror",
		.advice = "under Secure Boot, enroll the key of DKMS with mokutil --import" });
	if (layout->node->plan->link && layout->plan->agent)
		step_add(steps, (struct step){
			.hosts = hosts_joining(layout), .text = "load SCTP",
			.command = "[ -e /proc/net/sctp ] || modprobe sctp",
			.advice = "the DLM needs it for a second link" });
}

/* A node in repair may have no power at all, so it is asked only if there is no other to ask. */
static void fencing_check(struct steps *steps)
{
	unsigned int present_count = 0;

	EACH_OF(node, steps->layout, node)
		present_count += !node->is_absent;
	EACH_OF(node, steps->layout, node)
		if (steps->layout->plan->agent && (!node->is_absent || present_count == 1))
			agent_check(steps, node);
	if (steps->layout->plan->fencing == FENCING_PACEMAKER)
		pacemaker_check(steps);
}

struct steps steps_of_fence_checks(const struct layout *layout)
{
	struct steps steps = { .layout = layout };

	fencing_check(&steps);
	return steps;
}

struct steps steps_of_checks(const struct layout *layout)
{
	const struct plan *plan = layout->plan;
	struct steps steps = { .layout = layout };

	modules_check(&steps);
	ports_check(&steps);
	fencing_check(&steps);
	if (layout->quorum_address && !layout->reference)
		step_add(&steps, (struct step){
			.hosts = HOST_QUORUM_DEVICE, .text = "use the quorum device",
			.command = text_printf("! corosync-qnetd-tool -l -c %s 2>&1 | "
					       "grep '^Cluster \"' >&2", plan->cluster),
			.advice = "it serves another cluster of this name" });
	EACH_OF(fs, plan, file_system) {
		const char *tags = layout_lv_tags(layout, fs->name);
		const char *path = text_printf("/dev/%s/%s", plan->vg, fs->name);

		if (tags && !strstr(tags, LV_TAG_UNFORMATTED))
			step_add(&steps, (struct step){
				.hosts = host_of(layout, layout->reference ?: layout->node),
				.text = text_printf("find GFS2 on %s", path),
				.command = text_printf("[ ! -b %s ] || blkid -p -n gfs2 %s", path,
						       path),
				.advice = "setup formats no existing LV: choose another name" });
	}
	return steps;
}
