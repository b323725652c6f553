#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/setup.md, word for word: from the installed packages to GFS2 on three nodes with a fence
# agent, in two commands on one node. The doctor then has no warning.
# long
# subjects: manual san setup systemd
# rig: bare --systemd --packages --san 2 --size 512M --mem 800M --script-time 1200
. "$RIG_SRC/test/shell/lib/setup.sh"

scene_is_built() {
	local n
	fails grep secret <<< "$typed_said"
	wait_sync vg/data 300
	for n in 1 2 3; do fs_write $n; done
	fs_goes_on "after setup"
	fs_stop 1 2
	wait_for 20 "a doctor without warnings" setup_doctor_is_content
	on_all 'cmp /host/corosync.conf /etc/corosync/corosync.conf.before-setup &&
		cmp /host/lvm.conf /etc/lvm/lvm.conf.before-setup &&
		lvmconfig activation/snapshot_autoextend_threshold | grep =70 &&
		[ "$(stat -c %a /etc/dlm/dlm.conf /etc/corosync/authkey | uniq)" = 600 ] &&
		[ "$(stat -c %a /etc/fstab /etc/corosync/corosync.conf | uniq)" = 644 ]'
	nobody_fenced
}

scene_boots_when_reset() {
	keep_root "$1"
	{ wait_for 300 "fencing of node $1" fence_killed "$1" && start "$1"; } &
}

scene_lun_is_added() {
	RIG_SIZE=16M san_luns_add b 2
	setup_aliases b2=array3
}

setup_nodes
ssh_up
setup_agent
setup_aliases a=array1 b=array2
typed_document "$RIG_SRC/doc/setup.md"

for n in 1 2 3; do fs_write $n; done
fs_goes_on "after the fencing test"
fs_stop 1 2 3
fs_verify
setup_gfs2_is_quiet
[ "$(grep -c 'fenced node' "$RIG_DIR/log/fence")" = 1 ] || die "another node was fenced"
on_all umount $fs_dir
