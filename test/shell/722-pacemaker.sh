#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/pacemaker.md word for word: Pacemaker and the stock agents LVM-activate and Filesystem keep a
# GFS2 on a mirror, through standby, a reboot and a death. No action of theirs fails.
# long
# subjects: manual systemd
# rig: bare --systemd --packages --size 512M --script-time 2400
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"
fs_dir=/srv/data

all_online() { on 1 crm_mon -1 | has -F 'Online: [ n1 n2 n3 ]'; }
no_action_failed() {
	! grep -E 'Unexpected result|Result of .*: (Timed Out|error)' "$RIG_DIR"/log/syslog-* ||
		die "an action of Pacemaker has failed"
}

scene_others_write() {
	local n
	wait_sync vg/data 300
	for n in 1 2 3; do [ $n = "$1" ] || fs_write $n; done
}
scene_is_back() {
	wait_for 200 "the file system on node $1" on "$1" mountpoint $fs_dir
	fs_write "$1"
	fs_goes_on "with node $1 again"
	wait_sync vg/data 300
	no_action_failed
}
scene_stops_writing() { fs_stop "$@"; }
scene_boots_again() {
	wait_for 200 "the end of node $1" node_gone "$1"
	went_down_well "$1"
	left_to_pacemaker "$1" srv-data.mount
	in_order "$1" 'Stopped pacemaker.service' 'Stopping clvmd.service'
	boot "$1"
	scene_is_back "$1"
	nobody_fenced
	[ "$(fs_merges '[0-9]')" = 0 ] || die "a node has left marks"
}
scene_dies_and_boots() {
	# In its next boot Pacemaker is long up when clvmd comes.
	on "$1" 'mkdir /etc/systemd/system/clvmd.service.d && cd $_ &&
		printf "[Service]\nExecStartPre=/bin/sleep %d\n" $((90 * RIG_EMULATED)) > late.conf'
	gfs2_counts_rest
	keep_root "$1"
	crash_fenced "$1"
	bg_wait "files${fs_writer[$1]}" > /dev/null || :
	fs_goes_on "without node $1"
	gfs2_replayed
	wait_sync vg/data 300
	[ "$(fs_merges "$1")" -gt 0 ] || die "nothing that node $1 had marked was copied"
	boot "$1"
	scene_is_back "$1"
}

on_all 'sed -i /^fence_all/d /etc/dlm/dlm.conf && cp /src/test/shell/lib/fence_rig /usr/sbin'
packages_up
on_all 'SYSTEMCTL_SKIP_SYSV=1 systemctl -q enable --now pacemaker'
wait_for 200 "Pacemaker on all nodes" all_online
on 1 crm configure primitive power stonith:fence_rig params pcmk_host_list=n1,n2,n3

typed_chapter "$RIG_SRC/doc/pacemaker.md" 'Lock daemons under systemd'

fs_verify
no_action_failed
[ "$(grep -c 'fenced node' "$RIG_DIR/log/fence")" = 1 ] || die "another node was fenced"
on 1 'crm resource stop data-clone && crm_resource --wait'
on 1 'vgchange --lock-start vg && lvchange -aly vg/data'
gfs2_fsck 1
check_legs vg/data
