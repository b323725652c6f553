#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A leg or log whose I/O hangs is reported until the I/O completes.
# long
# subjects: dbus health
# rig: pair --disks 4
. "$RIG_SRC/test/shell/lib/alarms.sh"

# hang SUB_LV: puts a suspended device between it and its disk, like a multipath map that queues.
hang() {
	on_all "dmsetup table vg-$1 > /run/$1.table && dmsetup create path-$1 < /run/$1.table"
	part_is '1 2' "$1" "0 $(part_sectors "$1") linear /dev/mapper/path-$1 0"
	on_all dmsetup suspend --noflush --nolockfs "path-$1"
}
path_remove() {
	on_all "dmsetup load vg-$1 < /run/$1.table && dmsetup resume vg-$1 &&
		dmsetup remove --retry path-$1"
}
# The tables of hang() also differ from the metadata, which raises an alarm of its own.
hung_wait() { ctl_wait "$1" "[\$all.alarms[] | select(.kind == \"io-hung\").lv]" "$2"; }

lvs=(a b c) log=b_mlog_mimage_1
for lv in "${lvs[@]}" healthy; do mirror "$lv" 8M --nosync; done
for n in 1 2; do dbus_up $n; done
hang a_mimage_1
hang $log
on_all dmsetup suspend --noflush --nolockfs vg-c_mimage_1
for n in 1 2; do
	for lv in "${lvs[@]}" healthy; do
		bg $n "$lv$n" dd if=/dev/zero of="/dev/vg/$lv" bs=4k seek=$((1500 + n)) count=1 \
			oflag=direct status=none
	done
done
for n in 1 2; do
	hung_wait $n '["vg/a","vg/b","vg/c"]'
	alarm_is_shown $n vg/a io-hung 'I/O has hung for over 10 s: vg-a_mimage_1 on /dev/mapper/p'
	ctl_says $n 0 "10 s: vg-$log on /dev/mapper/path-$log\$" status vg/b
	[[ $(on $n cmirrorctl status vg/healthy) != *WARNING* ]] || die "vg/healthy has a warning"
done

on_all dmsetup resume path-a_mimage_1 path-$log vg-c_mimage_1
for n in 1 2; do
	for lv in "${lvs[@]}" healthy; do bg_wait "$lv$n" 60; done
	hung_wait $n '[]'
done
path_remove a_mimage_1
path_remove $log
dbus_down
aux_vg_clean
for n in 1 2; do alarms_wait $n ''; done
