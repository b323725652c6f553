#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Changes that take an unusual path keep the data: a hand-over that is undone, a mirror without a
# record, a merge that is left to plain LVM, and an extension whose log has no room beside the legs.
# long
# subjects: arrays changes commands snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/modes.sh"

fill() { on 1 dd if=/dev/urandom "of=/dev/vg/$1" bs=1M count=8 oflag=direct status=none; }
log_arrays() {
	on 1 lvs -a -o devices -S 'lv_name=~data_mlog' vg | grep -oP 'mapper/\K.' | sort | xargs
}

arrays_vg a b

echo "== a leg fails under a write while the mirror is being handed to plain LVM"
lun_add c
on 1 lvcreate -y -aey -m1 --mirrorlog disk -L 8M -n data vg /dev/mapper/{c,a,b}
wait_sync vg/data
record=/run/cmirror/clvmd/$(on 1 dmsetup info -c --noheadings -o uuid vg-data)
guest_start data
guest_continues data
# Only writes to c wait, and then fail.
array_target below error 1
on 1 'udevadm settle; dmsetup suspend --nolockfs below'
array_target c "delay /dev/ubdc $array_offset 0 /dev/mapper/below 0 0" 1
bg 1 hand-over env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
wait_for 20 "the hand-over" on 1 grep -qx phase=3 "$record"	# RECORD_STOPPING
on 1 dmsetup resume below
fails bg_wait hand-over
runs_ours data
guest_stop data
array_restore c
on 1 dmsetup remove --retry below
legs_wait 'current current'
check_legs vg/data
wait_for 60 "clean metadata" metadata_is_clean
on 1 lvchange -asy vg/data

echo "== clvmd takes over a running mirror of which it has no record"
on 1 lvchange --setautoactivation n vg/data	# an activation would write one too
on 2 "pkill -KILL -f '^clvmd'; rm $record"
wait_for 30 "a new clvmd" on 2 clvmd
wait_for 30 "the record" on 2 grep -qx lv=data "$record"
on 1 lvextend -l +1 vg/data
same "$(on 2 blockdev --getsize64 /dev/vg/data)" $((12 << 20)) "the size on node 2"
on 1 lvremove -y vg/data
check_gone vg/data

echo "== one command merges a snapshot of a mirror, and one in a local VG"
on 1 'vgcreate -qq local /dev/ubdd && lvcreate -qqy -L 8M -n data local'
mirror data 8M
on 1 'for vg in vg local; do echo old > /dev/$vg/data && lvcreate -s -L 4M -n snap $vg/data &&
	echo new > /dev/$vg/data || exit; done; udevadm settle'
on 1 lvconvert --merge -i 1 {vg,local}/snap
same "$(on 1 head -qn 1 /dev/{vg,local}/data | xargs)" 'old old' "the origins"
on 1 'vgremove -qq -ff local && pvremove -qq /dev/ubdd && lvremove -y vg/data'

echo "== the log is mirrored again on the PVs that an extension brings"
on 1 vgchange -qq -s 128k vg
on 1 lvcreate -y -m1 -L 8M -R 4k -n data vg /dev/mapper/{a,b}
fill data
sum=$(half_sum_of data)
wait_sync vg/data
on 1 lvcreate -qqy -an -Zn -l 100%FREE -n full vg /dev/mapper/{a,b}
lun_add d
on 1 lvextend -L 160M vg/data 2>&1 | tee "$RIG_DIR/said"
has 'single log during the extension' "$RIG_DIR/said"
same "$(log_arrays)" 'c d' "the log copies"
wait_sync vg/data
same "$(half_sum_of data 2)" "$sum" "the extended mirror"
check_legs vg/data
arrays_remove
