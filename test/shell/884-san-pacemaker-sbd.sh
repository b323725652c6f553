#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two sites on iSCSI, with Pacemaker, sbd's watchdog, a quorum device and GFS2. One site is cut off
# with its array: its node resets itself, the other continues, and a boot restores everything.
# long
# subjects: arrays clients cluster san systemd
# rig: bare --nodes 2 --san 2 --token 20000 --systemd --script-time 1800
watchdog_s=40	# sbd requires more than the quorum device's sync_timeout of 30 s

# Under UML, softdog gets number 1. The DLM fences through Pacemaker.
on_all "set -e; sed -i /^fence_all/d /etc/dlm/dlm.conf
	modprobe softdog; echo softdog > /etc/modules-load.d/softdog.conf
	sed -i \"s,^SBD_WATCHDOG_DEV=.*,SBD_WATCHDOG_DEV=\$(echo /dev/watchdog[0-9]),
		s/^SBD_WATCHDOG_TIMEOUT=.*/SBD_WATCHDOG_TIMEOUT=$watchdog_s/
		/^SBD_DEVICE=/d\" /etc/default/sbd
	SYSTEMCTL_SKIP_SYSV=1 systemctl -q enable sbd pacemaker"
. "$RIG_SRC/test/shell/lib/qdevice.sh"
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"
fs_dir=/srv/data

# Those of doc/pacemaker.md.
resources() {
	sed -n "s/options=noatime/options=\"noatime,statfs_quantum=$gfs2_quantum_s\"/
		/^property/s/\$/ stonith-watchdog-timeout=$((2 * watchdog_s))/
		/^property/s/\$/ stonith-timeout=$((4 * watchdog_s))/
		/^property no-quorum-policy/,/^clone/p" "$RIG_SRC/doc/pacemaker.md"
}

fs_join() {
	wait_for 600 "the file system on node $1" on "$1" "sleep 10; mountpoint $fs_dir"
	fs_write "$1"
}

on_all systemctl start pacemaker
outage_mirror 128M --nosync
on 1 'lvchange --setautoactivation n vg/data &&
	mkfs.gfs2 -q -K -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/vg/data &&
	lvchange -an vg/data'
wait_for 200 "Pacemaker on both nodes" on 1 'sleep 5; crm_mon -1 | grep -F "Online: [ n1 n2 ]"'
resources | on 1 -i crm configure load update -
for n in 1 2; do fs_join $n; done
fs_goes_on "at first"

echo "== the site of node 1 and array a is cut off"
# In the next boot, the login takes longer than the cluster's start.
on 1 'mkdir /etc/systemd/system/open-iscsi.service.d && cd $_ &&
	printf "[Service]\nExecStartPre=/bin/sleep 60\n" > late.conf'
keep_root 1
cut 1
san_unplug b 1
san_unplug a 2
rig_until 200 grep -qE 'fence result 1 .*result 0' "$RIG_DIR/log/dlm-2" ||
	die "node 1 is not fenced"
! alive 1 || die "node 1 counts as fenced, but has not reset itself"
bg_wait "files${fs_writer[1]}" > /dev/null || :
fs_goes_on "without site a"
legs_wait 'failed current'
gfs2_replayed
fs_verify_one "${fs_writer[1]}"
mark_wait

echo "== it returns"
heal
san_plug b 1
san_plug a 2
start 1
fs_join 1
legs_wait 'current current'
fs_goes_on "with site a again"
fs_stop 1 2
fs_verify
! on_all dmesg | grep -iE 'gfs2.*(withdraw|fatal|error)' || die "GFS2 has complained"
! grep -E 'Unexpected result|Result of .*: (Timed Out|error)' "$RIG_DIR/log/syslog-2" ||
	die "an action of Pacemaker has failed"
wait_sync vg/data
on 1 'crm resource stop data-clone && crm_resource --wait'
on 1 'vgchange --lock-start vg && lvchange -aly vg/data'
gfs2_fsck 1
check_legs vg/data
wait_for 60 "clean metadata" metadata_is_clean
