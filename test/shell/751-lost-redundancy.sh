#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An LV that has lost a leg is reported on every node until it has its legs again or is dismissed.
# long
# subjects: arrays dbus health
# rig: pair --disks 4
. "$RIG_SRC/test/shell/lib/alarms.sh"

lost=vg/data:redundancy-lost
legs_are() { [ "$(get_lv 1 vg/data stripes)" = "$1" ]; }
leg() { get_lv 1 vg/data devices | grep -oE 'data_\w+' | sed -n "$1p"; }
write_start() { bg 1 write dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct status=none; }
disks_replace() { on 1 vgreduce --removemissing vg && disks_renew; }
is_untagged() { ! on 1 lvs -a -o lv_tags vg | has cmirror_; }
clvmd_configure() {
	conf_set 1 "$1"
	on 1 "pkill -x clvmd; while pgrep -x clvmd > /dev/null; do sleep 0.1; done; clvmd"
}

echo 'Three legs become two by a manual repair; the mirror is inactive on node 2.'
clvmd_configure 'repair_delay = 0'
mirror data 8M -m2
wait_sync vg/data
on 2 lvchange -aln vg/data
disk_dies "$(leg 3)"
on 1 lvconvert -f --repair vg/data
ctl_says 1 0 'WARNING: vg/data: reduced redundancy.* 2 of 3 legs' status
alarms_wait 2 $lost
ctl_says 2 0 'WARNING: vg/data: reduced redundancy.* 2 of 3 legs' status

echo 'A dismissal on that node holds on both, while the disk is still missing.'
ctl_says 2 1 'vg/none: not an LV that has lost redundancy' dismiss vg/none
ctl_says 2 1 'must be VG/LV' dismiss vg/data data
ctl_says 2 0 'is dismissed' dismiss /dev/vg/data
for n in 1 2; do alarms_are $n ''; done
disks_replace

echo 'An automatic repair to linear stays reported, also after a reboot.'
clvmd_configure 'repair_delay = 1'
on 2 lvchange -asy vg/data
disk_dies "$(leg 2)"
write_start
bg_wait write 90
wait_for 90 'the repair, which no write waits for' legs_are 1
for n in 1 2; do alarms_wait $n $lost; done
crash 2
wait_for 60 'fencing of node 2' fenced 2
start 2
cluster_up
vg_up
alarms_wait 2 $lost
dbus_up 2
alarm_is_shown 2 vg/data redundancy-lost 'no redundancy.* 1 of 2 legs'
dbus_down

echo 'The remedy that status names ends the alarm.'
disks_replace
ctl_says 1 0 'lvconvert --type mirror -m1 vg/data;' status
on 1 lvconvert -b --type mirror -m1 vg/data
for n in 1 2; do alarms_wait $n ''; done
is_untagged

echo 'A leg that is removed on purpose raises no alarm.'
wait_sync vg/data
on 1 lvconvert -y -m0 vg/data
is_untagged
alarms_are 1 ''

echo 'Stock LVM removes a lost leg; the alarm ends with the LV.'
on 1 lvconvert -b --type mirror -m1 vg/data
wait_sync vg/data
on 2 lvchange -aln vg/data
disk_dies "$(leg 2)"
on 2 lvm.plain vgreduce --removemissing --force vg
write_start
bg_wait write 120
for n in 1 2; do alarms_wait $n $lost; done
aux_vg_clean
for n in 1 2; do alarms_wait $n ''; done
clvmd_configure ''
