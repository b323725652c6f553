#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes go from Debian 12 to 13 in turn, with its kernel, corosync, DLM and LVM. In between, the
# mixed cluster changes a mirror, loses each array, and loses each node.
# long
# packaged kernel
# subjects: releases snapshots
# rig: pair-arrays --crypto --mem 1G --token 15000 --script-time 999 --disks 3
. "$RIG_SRC/test/shell/lib/outage.sh"

[ -d "${CM_DEBIAN13_ROOT-/nonexistent}" ] || skip "run test/all/mixed-debian.sh"
runs_debian() { on "$1" grep -q "^$2\\." /etc/debian_version; }
runs_debian 1 12 || skip "this machine does not run Debian 12"

rejoin() {
	arrays_boot "$1" a b
	wait_for 90 "activation on node $1" on "$1" test -b /dev/vg/data
}

upgrade() {
	local other=$((3 - $1)) before
	before=$(fencings "$1")
	load_start $other
	on "$1" 'vgchange -aln vg && vgchange --lock-stop && lvmlockctl --stop-lockspaces --wait 1'
	node_leave "$1"
	system_set "$1" "$CM_DEBIAN13_ROOT"
	rejoin "$1"
	runs_debian "$1" 13
	load_continues $other
	load_stop $other
	healed_check
	[ "$(fencings "$1")" = "$before" ] || die "node $1 was fenced"
}

node_leave() {
	local daemon
	for daemon in clvmd csnapd cmirrord lvmlockd dlm_controld corosync; do
		wait_for 60 "the end of $daemon" fails on "$1" pkill -x $daemon
	done
	crash "$1"
}

outage_mirror 32M
upgrade 2
on_all 'uname -r; lvm version | head -n 1; corosync -v | head -n 1; dlm_controld -V | head -n 1'

for n in 1 2; do
	echo "== node $n changes the VG"
	sum=$(on $n 'dd if=/dev/vg/data bs=1M iflag=direct status=none | md5sum')
	on $n lvcreate -qq -s -m1 -L 40M -n snap vg/data
	load_start
	on_all "dd if=/dev/vg/snap bs=1M iflag=direct status=none | md5sum | grep -qxF '$sum'"
	on $((3 - n)) lvremove -qq -y vg/snap
	on $n lvextend -qq -L+4M vg/data
	load_continues
	load_stop
	healed_check
done
for array in a b; do
	echo "== array $array fails"
	array_outage $array
done
for n in 1 2; do
	echo "== node $n crashes"
	load_start
	crash_fenced $n
	load_lost $n
	load_continues
	rejoin $n
	load_stop $((3 - n))
	healed_check
done
upgrade 1
on_all 'cmirrorctl health'
