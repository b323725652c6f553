#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk is lost for good while all nodes write: lvconvert --repair puts another one in its place.
# The same for the log.
# long
# subjects: changes repair
# rig: trio --disks 7
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

lose() { # lose PART...: all on one disk
	writers_start /dev/vg/data 30 2048 100
	sleep 2
	disk_dies "$@"
	sleep 2
	on 1 lvconvert -y --repair vg/data
	writers_wait 120
	for n in 1 2 3; do writers_check "$n" /dev/vg/data; done
	wait_sync vg/data
	check_tables vg/data
	check_legs vg/data
	on 1 vgreduce --removemissing vg
	[ -n "$(get_lv 1 vg/data mirror_log)" ] || die "the repair has left a core log"
	check_stock
	rm -f "$RIG_DIR/writers"
}

mirror data 40M
wait_sync vg/data
lose data_mimage_1 data_mlog_mimage_1
on 1 'lvconvert --mirrorlog core vg/data && lvconvert --mirrorlog disk vg/data'
lose data_mlog

# a leg and the log on the same disk, as in a VG of two
on 1 lvremove -y vg/data
read -r one two _ <<< "$(on 1 pvs --noheadings -o pv_name -S vg_name=vg | xargs)"
on 1 lvcreate -y -m1 -L40M --mirrorlog disk --alloc anywhere -n data vg "$one" "$two"
wait_sync vg/data
disk_of() { get_lv 1 "vg/$1" devices | cut -d'(' -f1; }
for leg in data_mimage_0 data_mimage_1; do
	[ "$(disk_of $leg)" != "$(disk_of data_mlog)" ] || break
done
lose data_mlog $leg

# the only log can be read, and fails writes: lvm finds it, and the words say what helps
on 1 'lvconvert --mirrorlog core vg/data && lvconvert --mirrorlog disk vg/data'
table=$(part_table data_mlog)
[ "$(wc -l <<< "$table")" = 1 ]
read -r _ _ _ at <<< "$table"
on_all modprobe dm-flakey
writers_start /dev/vg/data 40 2048 100
part_is "$(rig_live)" data_mlog \
	"0 $(part_sectors data_mlog) flakey $at 0 3600 1 error_writes"
wait_for 30 "the failure" check_refusal 1 'one of them fails on n[123]: hide that one' \
	lvconvert -y --repair vg/data
hide() { on_all "echo 'devices { global_filter = [ $1 ] }' > /etc/lvm/lvmlocal.conf"; }
bad=$(disk_of data_mlog)
hide "\"r|^$bad\$|\""
on 1 lvconvert -y --repair vg/data
writers_wait 120
wait_sync vg/data
writers_check 2 /dev/vg/data
check_legs vg/data
on 1 vgreduce --removemissing vg
on 1 dd if=/dev/zero "of=$bad" bs=4k count=1 oflag=direct status=none
on_all rm /etc/lvm/lvmlocal.conf
