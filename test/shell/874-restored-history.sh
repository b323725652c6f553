#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A LUN returns in a state that the VG has left behind: from an undone history, with an earlier size
# or name, or just before a change of the lock type. The mirror keeps the newest data, and heals.
# long
# subjects: arrays identity metadata
# rig: pair-arrays --disks 7 --size 40M
. "$RIG_SRC/test/shell/lib/restore.sh"

vg_stop() { on 1 vgchange -qq -an vg && on_all vgchange -qq --lock-stop vg; }
vg_start() { on_all vgchange -qq --lock-start vg && on 1 vgchange -qq -asy vg; }
is_healed() { word_check data "$@"; wait_for 60 "clean metadata" metadata_is_clean; }

# run_alone NODE MIB WORD
run_alone() {
	on "$1" lvchange -aly vg/data
	word_put "$1" data "$2" "$3"
	on "$1" lvchange -aln vg/data
}

# undone_history ARRAY MIB: the VG returns to Monday, and later this array to Tuesday.
undone_history() {
	on 1 lvchange -an vg/data
	for pair in ae bf cg; do disk_copy "${pair:0:1}" "${pair:1}"; done
	for _ in 1 2; do run_alone 1 "$2" tuesday; done
	vg_stop
	snapshot_take "$1"
	for pair in ae bf cg; do disk_copy "${pair:1}" "${pair:0:1}"; done
	on_all vgchange -qq --lock-start vg
	run_alone 2 "$2" wednesday
	vg_stop
	snapshot_restore "$1"
	vg_start
	is_healed "$2" wednesday
}

# snapshot_renamed ARRAY: while the VG has another name. vgrename does not wait for its lockspace.
snapshot_renamed() {
	on 1 vgchange -qq -an vg
	on 2 vgchange -qq --lock-stop vg
	on 1 'vgrename -qq vg former && vgchange -qq --lock-start former'
	snapshot_take "$1"
	wait_for 30 "the second rename" on 1 vgrename -qq former vg
	wait_for 30 "the lockspace" vg_start
}

spare=d
arrays_vg a b c
on 1 lvcreate -qq -y -m1 -L8M -n data vg /dev/mapper/{a,b}
wait_sync vg/data

echo '== a log copy from an undone history'
undone_history b 0

echo '== an offline LUN returns with a former name of the VG'
snapshot_renamed a
word_put 1 data 0 renamed
on 1 cmirrorctl leg offline /dev/mapper/a
snapshot_restore a
on 1 cmirrorctl leg online /dev/mapper/a
is_healed 0 renamed

echo '== a leg on two LUNs'
on 1 lvextend -qq -L+8M vg/data /dev/mapper/{c,b}
wait_sync vg/data

echo '== metadata from an undone history'
undone_history c 12

echo '== the lock type is reset after a restore'
snapshot_take c
word_put 1 data 12 relocked
vg_stop
snapshot_restore c
on 1 'vgchange -y --lock-type none --lock-opt force vg && vgchange -y --locktype dlm vg'
vg_start
is_healed 12 relocked

echo '== a LUN without a log copy has a former name of the VG'
snapshot_renamed c
word_put 1 data 12 renamed
vg_stop
snapshot_restore c
vg_start
is_healed 12 renamed

echo '== a LUN is too short'
on 1 lvchange -an vg/data
array_sectors=10240 array_restore a
check_refusal 1 '/dev/mapper/a has 10240 sectors' lvchange -asy --activationmode complete vg/data
on 1 lvchange -asy vg/data
legs_wait 'failed current'
word_put 2 data 6 short
mark_wait
array_restore a
is_healed 6 short

arrays_remove
