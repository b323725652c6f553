#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk that another node has made a physical volume is none for udev here. The scan that ends a
# change finds it all the same, and reads nothing that lies on the suspended mirror.
# long
# subjects: changes
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

runs() { ! on_all dmsetup info -c --noheadings -o suspended | has Suspended; }
scan_ends_change() {
	change_held lvextend -l+1 vg/data
	wait_for 30 "a suspend" on 3 'dmsetup info vg-data | grep -q SUSPENDED'
	on 3 "$(victim_command holder -)"
	worker2_signal CONT
	bg_wait change 60 || :
	wait_for 60 "node 3 to go on, with $1" runs
	check_tables vg/data
	wait_for 60 "the next change" on 1 lvchange --refresh vg/data
}

# Node 3 writes no metadata: udev would look at the disks then.
on 1 'vgreduce vg /dev/ubdd && pvremove /dev/ubdd'
on_all udevadm trigger --settle /dev/ubdd
on 1 vgextend vg /dev/ubdd
on 1 lvcreate -y -L24M -asy -n data vg /dev/ubdd
on_all lvchange -asy vg/data
on 1 lvconvert -m1 vg/data
writers_start /dev/vg/data 600 1000 20
scan_ends_change "nothing on the mirror"

on 3 'dmsetup create on_top --table "0 8192 linear /dev/vg/data 32768"'
scan_ends_change "a device on the mirror"
on 3 dmsetup remove --retry on_top

loop=$(on 3 losetup --find --show --direct-io=on --offset 16M /dev/vg/data)
scan_ends_change "a loop device on the mirror"
on 3 losetup -d "$loop"
writers_stop /dev/vg/data
