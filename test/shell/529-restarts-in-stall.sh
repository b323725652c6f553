#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With a deadline, commands start, a node boots, and daemons restart, while an array hangs. A VG
# that lies wholly on a hung array does not stop the commands for this one.
# long
# subjects: arrays module stalls
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"

outage_mirror 8M
array_create c
arrays+=(c)
stalls_prepare a b c
on 1 vgcreate -qq --shared scratch /dev/mapper/c
on 1 cmirrorctl policy vg --io-deadline $deadline_s
guards_wait 4

echo "== the only PV of another VG hangs"
wait_for 30 "the other VG" on 1 'cmirrorctl cluster | grep /dev/mapper/c'
array_hang c 1
hidden_wait 1
soon 1 lvs vg
array_continue c 1
wait_for 30 "its return" on 1 vgremove -qq scratch

echo "== cmirrord restarts before the deadline, and reads the log copy that hangs"
daemon_kill 1
array_hang a
daemon_start 1
bg 1 write "$(block_write restart 3)"
bg_wait write $((deadline_s + 15))
array_continue a
legs_wait 'current current'
metadata_healed_wait

echo "== commands that start before the monitor has noticed the stall"
stall='dmsetup suspend --noflush --nolockfs under-b'
# On node 2, the other array stalls too, until the monitor has given up the time for hiding a PV.
bg 2 report "$stall under-a && lvs vg"
bg 2 return 'until readlink /run/cmirror/hung/* | grep -E "^[0-9]{19}"; do sleep 0.5; done
	sleep 1; dmsetup resume --noudevsync under-a'
soon 1 "$stall && lvcreate -y -m1 -L 4M -n early vg"
bg_wait return 15
bg_wait report 15
soon 1 lvremove -y vg/early
soon 2 "$(block_write before 1)"
mark_wait

echo "== node 2 is reset"
crash 2
wait_for 60 "fencing" fenced 2
start 2
stall_device_add a 2
stall_device_add b 2
stall_device_add c 2
array_hang b 2
cluster_up
soon 2 vgchange --lock-start vg
soon 2 lvchange -aly vg/data
soon 2 "$(block_write after 2)"

echo "== clvmd restarts on a node that runs no mirror there"
soon 1 lvchange -aln vg/data
on 1 pkill -o -x clvmd
wait_for 30 "another clvmd" on 1 clvmd
sleep 35	# the earlier monitor's list has expired
soon 1 lvs vg

array_continue b
outage_nodes=2 legs_wait 'current current'
check_legs vg/data 2
deadline_remove
wait_for 30 "the end of the stored deadline" on_all '! ls /var/lib/cmirror/deadline-*'
wait_for 60 "clean metadata" metadata_is_clean
stalls_remove
