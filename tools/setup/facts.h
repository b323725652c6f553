/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * facts.h - what setup needs to know of one node: its node facts, and what depends on the plan. It
 * changes nothing there.
 *
 * The request and the answer are JSON objects, and the nodes may run different releases: add keys,
 * or raise FACTS_FORMAT. A "set" is that of doc.h. The request has:
 *
 *	vg, watchdog		of the plan
 *	names, paths, programs	arrays of hosts to resolve, LUNs to read, and programs to find
 *	mount_points		an array of those of the plan
 *	lists_luns		read every LUN
 *	reads_ends		read both ends of a LUN, not only its start
 *
 * The answer has:
 *
 *	format, hostname, machine_id, boot_id, is_root, has_systemd
 *	files			by path, each as from text_escape()
 *	units			by name: is_active, and state as in systemctl is-enabled
 *	programs		the path of each that exists
 *	running, lockspaces	sets of cluster daemons, and of DLM lockspaces
 *	lock_holders		the set of the IDs of all nodes in those lockspaces
 *	mounts			the type of file system at each mount point
 *	mounted_mib		the size of the file system at each of the request's mount points
 *	filled			the set of the request's mount points that are no empty directory
 *	addresses, resolved	the set of its own; an array for each name
 *	cluster, is_two_node	of the running corosync
 *	members, listed		the sets of the IDs of its members, and of all its nodes
 *	tie_breaker		the node ID with which corosync-qdevice runs, or 0
 *	has_module, has_loaded_module, needs_restart, fence_helper
 *	uses_lvmlockd, extends_snapshots, has_devices_file, mixes_sector_sizes, lvm_error
 *	pacemaker_owns_locks	see lib/daemon/pacemaker.h
 *	watchdog		device, and its kernel module or ""
 *	vg			if visible: lock_args, extent_mib, missing_pvs, the sets tags and
 *				pvs, and by the name of each LV its tags in lvs and its lv_mib
 *	luns			see facts_luns()
 */
#ifndef CM_SETUP_FACTS_H
#define CM_SETUP_FACTS_H

#include "lib/daemon/paths.h"
#include "lib/device/mount_table.h"
#include "lib/report/facts/node_facts.h"
#include "lib/report/overview/doc.h"
#include "tools/setup/text.h"

#define FACTS_FORMAT	2U

#define LVM_CONF	"/etc/lvm/lvm.conf"
#define DLMD_DEFAULTS	"/etc/default/cmirror-dlmd"
#define WATCHDOG_LOAD	"/etc/modules-load.d/cmirror-watchdog.conf"
#define NVME_RULES	"/etc/udev/rules.d/90-cmirror-nvme.rules"
#define MULTIPATH_CONFS	"/etc/multipath/conf.d/cmirror-"	/* then the VG, and ".conf" */
#define PLAN_DIR	CM_SYSCONF_DIR "/cmirror"	/* it has a file VG.plan for each VG */
/* Exists from a change of cmirror.conf until the daemons have restarted. */
#define RESTART_FLAG	CM_RUN_DIR "/setup-restart"

enum lun_content {
	CONTENT_UNREAD, CONTENT_BLANK, CONTENT_EMPTY_PV, CONTENT_PV, CONTENT_REGION, CONTENT_PATH,
	CONTENT_USED, CONTENT_READ_ONLY, CONTENT_DATA, CONTENT_UNREADABLE, CONTENT_END
};

const char *lun_content_word(enum lun_content content);

json_t *facts_collect(const json_t *request);

/*
 * The block devices, by the PVs of @node. Each result has:
 *
 *	device, names	a name that outlasts a reboot, and the set of all names
 *	wwid		the same text for a LUN on all nodes, or ""
 *	sector_bytes	its logical block size
 *	size_mib, ids	the latter as in struct array_ids
 *	content		blank, empty-pv, pv, region, path, used, read-only, data or unreadable;
 *			absent without a WWID, unless the request asks for this LUN
 *	detail		the VG of a pv, the ID of a region, or the map that holds a path
 *	tags, free_mib	of a PV
 *	is_filtered	LVM would ignore it
 *	command_timeout	the seconds after which the kernel repeats a lost command, or 0
 *	multipaths	the set of the WWIDs by which multipathd knows the maps at or below it
 *	obeys_no_path_timeout	it is a multipath map that queues, and that clvmd may make fail
 */
json_t *facts_luns(const json_t *request, const struct node_facts *node);

/* Each VG has its own file, so that two plans do not undo each other. */
const char *facts_multipath_path(const char *vg);
const char *facts_plan_path(const char *vg);

#endif
