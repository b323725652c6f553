#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After a power cut both nodes come back reinstalled. Every status interface says why recovery
# waits, and confirm-off starts it, from a node where the mirror is inactive.
# long
# subjects: cluster dbus health
# rig: pair --disks 4
. "$RIG_SRC/test/shell/lib/alarms.sh"

for lv in data later; do mirror $lv 8M; done
for lv in data later; do
	wait_sync vg/$lv
	bg 2 $lv "while dd if=/dev/zero of=/dev/vg/$lv bs=4k seek=1501 count=1 oflag=direct \
		status=none; do touch /run/$lv.written; sleep 0.2; done"
	wait_for 30 "a write to vg/$lv" on 2 test -e /run/$lv.written
	# A write that reached one leg only, in the region that node 2 keeps dirty.
	on 2 "echo torn $RANDOM | dd of=/dev/mapper/vg-${lv}_mimage_1 bs=4k seek=1500 \
		conv=sync,nocreat oflag=direct status=none"
done
crash 1 2
for lv in data later; do bg_wait $lv || :; done
for n in 1 2; do start $n; done
on_all 'cp /etc/machine-id /run/machine-id.rig
	tr -d - < /proc/sys/kernel/random/uuid > /etc/machine-id'
cluster_up
vg_up
on 1 lvchange -asy vg/data

for n in 1 2; do
	ctl_wait $n .resync.wait_cause machine-replaced
	ctl_must $n '[.health, .sync_percent]' '["node-lost",99.99]'
	ctl_says $n 0 'recovery waits: n[12] was another machine' status
done
ctl_says 2 1 'problem.*vg/data: node-lost: .*cmirrorctl confirm-off [12]' doctor
ctl_says 2 0 'wait_cause.mirror="vg/data",cause="machine-replaced". 1' stats --openmetrics
dbus_up 2
dbus_shows 2 'M RecoveryWaitCause=machine-replaced'
dbus_shows 2 'M InSync=false'
dbus_down

on 2 lvchange -aln vg/data
ctl_says 2 1 'n9 is not the name or id of a node' confirm-off 1 n9
ctl_says 2 0 'old machine of n1 .* is confirmed off' confirm-off 1
ctl_says 1 0 'cmirrorctl confirm-off 2$' status
ctl_says 1 3 '1 of [0-9]+ regions differ' check vg/data
ctl_says 2 0 'old machine of n2 .* is confirmed off' confirm-off n2
ctl_wait 1 '[.health, .resync.wait_cause]' '["in-sync",null]' 60
check_legs vg/data
ctl_says 1 0 'Nothing was changed' confirm-off 2

# Node 1 remembers the confirmation for a mirror that was inactive at the time.
on 1 lvremove -y vg/data
on 1 lvchange -aly vg/later
ctl_wait 1 .health in-sync 60
check_legs vg/later
on 1 lvremove -y vg/later

# The next boot has the rig's machine ids again, so later scripts must run with those.
on_all cp /run/machine-id.rig /etc/machine-id
for n in 1 2; do
	daemon_kill $n
	daemon_start $n
done
