#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A VG outside its cluster keeps its current data: when it was exported, when a LUN was restored,
# and when it was imported as a clone while degraded. CM_CASES selects among these.
# long
# subjects: repair snapshots
# rig: single-arrays --disks 5 --size 48M
. "$RIG_SRC/test/shell/lib/rescue.sh"

vg_stop() { on 1 'vgchange -qq -an vg && vgchange -qq --lock-stop vg'; }
vg_export() { on 1 'vgchange -qq -an vg && vgexport vg && vgchange --lock-stop vg'; }
disk_copy() { on 1 dd if="/dev/ubd$1" of="/dev/ubd$2" bs=1M iflag=direct oflag=direct status=none; }
converted_check() {
	on 1 'cmirrorctl rescue convert --yes vg && vgchange -ay vg'
	word_check vg/data "$@"
	on 1 vgremove -qq -y vg
}

case_import() {
	arrays_vg a b
	mirror_fill data
	for target in vg -a; do
		vg_export
		on 1 "vgimport $target && vgchange --lock-start vg && vgchange -ay vg"
		word_check vg/data old 4
	done
	aux_vgs_remove
}

case_exported() {
	arrays_vg a b
	mirror_fill data
	vg_export
	converted_check old 4
}

case_restored() {
	arrays_vg a b c d
	mirror_fill data
	on 1 lvextend -qq -L 8M vg/data $pv/c $pv/d
	wait_sync vg/data
	word_fill data old 8
	disk_copy c e
	word_fill data new 8
	vg_stop
	disk_copy e c
	on 1 cmirrorctl rescue vg | has 'data: current'
	word_check mapper/rescue-vg-data new 8
	on 1 cmirrorctl rescue vg --from $pv/c | has 'data: stale'
	echo "== a later commit has dropped the checkpoint"
	on 1 'cmirrorctl rescue stop && lvm.plain vgchange --lockopt skipvg,skipgl --addtag x vg'
	disk_copy e c
	on 1 cmirrorctl rescue vg --from $pv/c | has 'data: unknown'
	converted_check new 8
}

case_clone() {
	arrays_vg a b
	for lv in data second; do mirror_fill $lv; done
	mirror_fill origin
	on 1 lvcreate -qq -s -m1 -L 4M -n snap vg/origin
	wait_for 30 "an offline store leg" on 1 cmirrorctl leg offline $pv/a vg/snap
	on 1 "cmirrorctl leg offline $pv/a vg/data && cmirrorctl leg offline $pv/b vg/second"
	for lv in data second; do word_fill $lv new 4; done
	vg_stop
	on 1 "vgimportclone -n clone $pv/a $pv/b && vgrename clone vg"
	for command in 'lvchange -Kay' 'lvchange -kn' 'lvchange -y --resync' 'lvconvert -y -m0'; do
		check_refusal 1 'rescue convert vg' "$command vg/data"
	done
	for lv in origin snap; do check_refusal 1 'rescue convert vg' lvchange -y -Kay vg/$lv; done
	check_refusal 1 'rescue convert vg' vgchange -Kay vg
	on 1 vgchange -ay vg 2>&1 | has 'WARNING.*vg/data'
	on 1 lvchange -Kay vg/second
	word_check vg/second new 4
	on 1 vgchange -an vg
	converted_check new 4
}

for name in ${CM_CASES:-import exported restored clone}; do
	echo "== $name"
	"case_$name"
done
arrays_unmap
