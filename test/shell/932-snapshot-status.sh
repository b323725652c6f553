#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A snapshot in cmirrorctl and on D-Bus while it fills, is extended by policy, and overflows.
# long
# subjects: dbus health snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/snapshot-commands.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"
. "$RIG_SRC/test/shell/lib/dbus.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

becomes() { ctl_wait 2 "\$all.snapshots[0].$1" "$2" 60; }
signalled() {
	wait_for 20 "the signal $1" grep -qE "^$1 .* vg/snap $2 " "$RIG_DIR/log/bg-heard2"
}

healthy() {
	becomes health ok
	ctl_wait 2 '[.name, .health, (.legs | length)]' '["vg/data","in-sync",2]'
	ctl_says 2 0 '^vg/snap +vg/data +4 MiB +0\.[0-9]+% +ok +n[12]$' status vg/data
	ctl_says 2 0 'OK - 1 snapshot valid' health vg/snap
	ctl_says 2 0 '^vg/data: 2 legs' check vg/data
	wait_for 20 'the object' dbus_shows 2 'Snapshot/.* ServerName=n[12]'
	dbus_shows 2 'M DmName=vg-data'
}

filling() {
	overwrite 1 3328
	becomes health filling
	signalled SnapshotFilling 80
	ctl_says 2 1 'WARNING - vg/snap: the snapshot is 81% full' health
	{ on 2 cmirrorctl doctor || :; } | has '^warning *snapshots *vg/snap: .*lvextend'
}

extended_by_policy() {
	on_all 'cp /etc/lvm/lvmlocal.conf /tmp/lvmlocal.conf
		echo activation/snapshot_autoextend_threshold=70 >> /etc/lvm/lvmlocal.conf'
	trap 'on_all mv /tmp/lvmlocal.conf /etc/lvm' EXIT
	becomes health ok
	becomes store_bytes $((8 << 20))
	holds snap old
}

without_csnapd() {
	daemon_stop 2 csnapd
	ctl_says 2 2 'CRITICAL - vg/snap: csnapd is not running' health
	cluster_up
	becomes health ok
	becomes server_name n1
}

overflow() {
	overwrite 1 9216
	becomes health invalid
	signalled SnapshotInvalid full
	ctl_says 2 0 '^cmirror_snapshot_health.*"vg/snap".*"invalid"} 1' stats --openmetrics
	check_refusal 2 'it is invalid' lvextend -l +1 vg/snap
	on 2 lvremove -y vg/snap
	becomes name null
	wait_for 20 'the subscriber' dbus_agrees 2
}

mirror data 16M
wait_sync vg/data
dbus_up 2
stamp 1 old
on 1 lvcreate -s -m0 -L 4M -n snap vg/data
step healthy
step filling
step extended_by_policy
step without_csnapd
step overflow
dbus_down
steps_end
