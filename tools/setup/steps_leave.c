/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * steps_leave.c - takes nodes out of the cluster: some of them, or all.
 *
 * A node first gives up its mounts, LVs and locks, so that nobody has to fence it. Every command
 * can be repeated, and corosync.conf goes last, because it marks the node as not done yet.
 */
#include "tools/setup/luns.h"
#include "tools/setup/settings.h"
#include "tools/setup/steps.h"

#define IN_USE "end the programs that use it, and the virtual machines"
#define TO_GO_BACK "; to go back, run cmirrorctl setup with the plan that the cluster keeps"
#define EACH_SHARED_VG "for vg in $(ls /sys/kernel/dlm 2> /dev/null | sed -n 's/^lvm_//p' | " \
		       "grep -vx global); do "
#define NOT_INSTALLED "5"	/* the exit status of systemctl */

static void volumes_stop(struct steps *steps, host_set hosts)
{
	/* First, so that one forgotten guest does not cost the other nodes their file systems. */
	step_add(steps, (struct step){
		.hosts = hosts, .text = "look for LVs that are in use",
		.command = EACH_SHARED_VG "for lv in $(lvs --noheadings -o lv_path "
			   "-S lv_device_open=1 $vg); do "
			   "findmnt -t gfs2,ocfs2 -S $lv > /dev/null || "
			   "{ echo \"$lv is in use\" >&2; exit 1; }; done; done",
		.advice = IN_USE });
	step_add(steps, (struct step){
		.hosts = hosts, .text = "unmount the cluster file systems",
		.command = "umount -a -t gfs2,ocfs2", .advice = IN_USE TO_GO_BACK });
	step_add(steps, (struct step){
		.hosts = hosts, .text = "deactivate the shared LVs",
		.command = EACH_SHARED_VG "vgchange -q -aln $vg; done",
		.advice = IN_USE TO_GO_BACK });
}

static void locks_stop(struct steps *steps, host_set hosts)
{
	step_add(steps, (struct step){
		.hosts = hosts, .text = "stop the shared VGs",
		.command = EACH_SHARED_VG "vgchange -q --lock-stop $vg; done" });
}

static void units_stop(struct steps *steps, host_set hosts, const char *units)
{
	step_add(steps, (struct step){
		.hosts = hosts, .text = text_printf("disable and stop %s", units),
		.command = text_printf("export SYSTEMCTL_SKIP_SYSV=1; for u in %s; do "
				       "! systemctl -q is-enabled $u 2> /dev/null || "
				       "systemctl -q disable $u; "
				       "systemctl -q stop $u || [ $? = " NOT_INSTALLED " ]; done",
				       units) });
}

/* Leaving a lockspace needs quorum, so no corosync stops before all have left theirs. */
static void daemons_stop(struct steps *steps, host_set hosts)
{
	units_stop(steps, hosts, "cmirror-notify clvmd csnapd cmirrord lvmlocks lvmlockd");
	units_stop(steps, hosts, "cmirror-dlmd dlm");
	units_stop(steps, hosts, "corosync-qdevice corosync");
}

static void edit_add(struct steps *steps, host_set hosts, const char *path, const char *script)
{
	step_add(steps, (struct step){
		.hosts = hosts, .text = text_printf("change %s", path),
		.command = step_install_command(path, text_printf("sed -E %s %s",
								  text_quote(script), path),
						false) });
}

static void settings_undo(struct steps *steps, host_set hosts, const char *useless_files)
{
	const char *multipath_conf = facts_multipath_path(steps->layout->plan->vg);

	edit_add(steps, hosts, FSTAB, "/ gfs2 " SETTING_MOUNT_OPTIONS " /d");
	/* LVM would refuse to change local VGs without lvmlockd. */
	edit_add(steps, hosts, LVM_CONF, "s/^([ \t]*use_lvmlockd[ \t]*=[ \t]*)1/\\10/");
	/* Without clvmd, nothing would end multipath's wait for a LUN that is gone. */
	step_add(steps, (struct step){
		.hosts = hosts, .text = text_printf("remove %s", multipath_conf),
		.command = text_printf("rm -f %s; ! systemctl -q is-active multipathd || "
				       "multipathd reconfigure", multipath_conf) });
	if (useless_files)
		step_add_command(steps, hosts, text_printf("rm -f %s", useless_files));
	step_add(steps, (struct step){
		.hosts = hosts, .text = "rename " COROSYNC_CONF " to corosync.conf.removed",
		.command = "mv --backup=numbered " COROSYNC_CONF " " COROSYNC_CONF ".removed; "
			   "sync " COROSYNC_CONF ".removed /etc/corosync" });
}

void steps_add_leavers(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	host_set hosts = 0;

	EACH_OF(leaver, layout, leaver)
		if (leaver->is_reachable)
			hosts |= HOST_LEAVER(leaver - layout->leaver);
	volumes_stop(steps, hosts);
	locks_stop(steps, hosts);
	daemons_stop(steps, hosts);
	/* It must not keep the passwords with which it could reset the other nodes. */
	settings_undo(steps, hosts, DLM_CONF "* /etc/corosync/authkey* " PLAN_DIR "/*.plan*");
}

/* In one step, so that an interruption is unlikely to leave a part of a set. */
static void luns_erase(struct steps *steps, bool is_heartbeat)
{
	const struct layout *layout = steps->layout;
	const char *command = NULL, *paths = NULL;

	EACH_OF(lun, layout, lun) {
		if (lun->is_new || lun->plan->is_heartbeat != is_heartbeat || !lun->on[0])
			continue;
		text_join(&command, " && ", lun_erase_command(lun->on[0]));
		text_join(&paths, " ", lun->plan->path);
	}
	if (command)
		step_add(steps, (struct step){
			.hosts = host_of(layout, layout->node), .command = command,
			.text = text_printf("erase %s", paths) });
}

struct steps steps_of_take_down(const struct layout *layout, bool erases)
{
	host_set hosts = 0, last = hosts_first(hosts_with_vg(layout));
	struct steps steps = { .layout = layout };
	const char *vg = layout->plan->vg;

	EACH_OF(node, layout, node)
		hosts |= node->is_configured ? host_of(layout, node) : 0;
	volumes_stop(&steps, hosts);
	if (!layout_vg_is_taken_down(layout))
		step_add_command(&steps, last, text_printf("vgchange --addtag " VG_TAG_TAKEN_DOWN
							   " %s", vg));
	if (erases) {
		/* vgremove tells all nodes that the VG is gone on purpose. */
		locks_stop(&steps, hosts & ~last);
		step_add_command(&steps, last, text_printf("vgremove -y %s", vg));
		luns_erase(&steps, false);
	}
	locks_stop(&steps, hosts);
	daemons_stop(&steps, hosts);
	luns_erase(&steps, true);
	settings_undo(&steps, hosts, NULL);
	return steps;
}
