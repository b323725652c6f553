#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A LUN that was shrunk, blanked or restored does not count as current after it has grown again, or
# after vgcfgrestore, vgimport, rescue or replace. CM_CASES selects among these.
# long
# subjects: identity snapshots
# rig: pair-arrays --size 48M
. "$RIG_SRC/test/shell/lib/restore.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"
pv=/dev/mapper
spare=d

vg_stop() { on 1 vgchange -qq -an vg && on_all vgchange -qq --lock-stop vg; }
vg_start() { on_all vgchange -qq --lock-start vg && on 1 vgchange -qq -asy vg; }
is_healed() { word_check data 6 "$1"; wait_for 60 "clean metadata" metadata_is_clean; }
has_tag() { on 1 lvs -o tags "vg/$1" 2>&1 | has "cmirror_$2"; }
health_says() { on 1 'cmirrorctl health --cluster || true' | has "$1"; }

data_create() {
	on 1 lvcreate -qq -y -m1 -L4M -n data vg $pv/{a,b}
	wait_sync vg/data
}

data_extend() {
	on 1 lvextend -qq -L8M vg/data "$pv/$1" $pv/b
	wait_sync vg/data
}

# The array frees the second half of the leg, and leaves its log copy.
lun_shrink() {
	array_sectors=18432 array_restore a
	on 1 dd if=/dev/zero of=/dev/ubda bs=1M seek=$(((array_offset + 18432) * 512)) count=4 \
		oflag=direct,seek_bytes status=none
}

shrink_wait() {
	wait_for 60 "the tag" has_tag data compare_
	wait_for 30 "the finding" health_says "$pv/a is too short.* 18432 of"
}

case_short() {
	array_sectors=18432 arrays_vg a b
	data_create
	for array in a b; do array_restore $array; done
	on 1 pvresize -qq $pv/{a,b}
	data_extend a
	word_put 1 data 6 kept
	on 1 vgchange -qq -an vg
	lun_shrink
	shrink_wait
	on 1 "! cmirrorctl what-if $pv/b"
	vg_stop
	array_restore a
	vg_start
	is_healed kept

	echo "== under an idle, active mirror"
	lun_shrink
	shrink_wait
	legs_wait 'failed current'
	array_restore a
	is_healed kept

	echo "== rescue"
	vg_stop
	lun_shrink
	on 1 'cmirrorctl rescue convert --yes vg && vgchange -ay vg && grep -q kept /dev/vg/data'
	array_restore a
	on 1 vgremove -qq -y vg
}

case_restore() {
	local uuid
	arrays_vg a b c
	data_create
	data_extend c
	uuid=$(on 1 pvs --noheadings -o uuid $pv/c | xargs)
	on 1 vgcfgbackup -qq -f /tmp/backup vg
	word_put 1 data 6 relabeled
	vg_stop
	array_create c
	on 1 pvcreate -qq --uuid "$uuid" --restorefile /tmp/backup $pv/c
	on 1 vgcfgrestore -y -f /tmp/backup vg
	vg_start
	is_healed relabeled

	echo "== a restored LUN in a stopped VG"
	snapshot_take c
	word_put 1 data 6 stopped
	on 1 vgcfgbackup -qq -f /tmp/backup vg
	vg_stop
	snapshot_restore c
	on 1 vgcfgrestore -y -f /tmp/backup vg
	vg_start
	is_healed stopped

	echo "== in an exported VG"
	snapshot_take c
	word_put 1 data 6 exported
	on 1 'vgchange -qq -an vg && vgchange -qq --addtag other vg && vgexport vg'
	on_all vgchange -qq --lock-stop vg
	snapshot_restore c
	on 2 'vgimport vg && vgs -o tags vg | grep -q other && vgchange -qq --deltag other vg'
	vg_start
	is_healed exported
	aux_vgs_remove
}

case_snapshot() {
	arrays_vg a b c
	data_create
	on 1 "lvcreate -qq -s -m0 -L4M -n snap vg/data $pv/c && vgcfgbackup -qq -f /tmp/backup vg"
	snapshot_take c
	word_put 1 data 0 new
	on 1 vgchange -qq -an vg
	snapshot_restore c
	on 1 vgcfgrestore -y -f /tmp/backup vg
	has_tag snap invalid
	aux_vgs_remove
}

case_replace() {
	arrays_vg a b
	on 2 lvcreate -qq -aey -Zn -l1 -n linear vg $pv/b
	data_create
	on 2 lvchange -aly vg/data
	on 1 lvchange -aln vg/data
	array_create b
	check_refusal 1 'vg/linear.*not mirrored' cmirrorctl replace vg missing $pv/b
	for command in pvcreate 'vgextend -Zy vg' 'vgcreate other'; do
		check_refusal 1 'vg/linear was on this LUN' "$command $pv/b"
	done
	on 2 lvremove -qq -y vg/linear
	on 1 "cmirrorctl replace vg missing $pv/b && lvchange -aly vg/data"
	check_legs vg/data

	echo "== while no node uses the VG"
	on_all vgchange -qq -an vg
	array_create a
	on 1 "cmirrorctl replace vg missing $pv/a && lvchange -asy vg/data"
	legs_wait 'current current'
	check_legs vg/data

	echo "== a leg that cannot be replaced is not moved either"
	array_create c
	on 1 "vgextend -qq vg $pv/c && pvchange -qq -xn $pv/c && cmirrorctl leg offline $pv/a"
	on 1 "! cmirrorctl replace vg $pv/a $pv/c > /tmp/out && ! grep moving /tmp/out"
	on 1 cmirrorctl leg online $pv/a
	wait_for 60 "clean metadata" metadata_is_clean
	aux_vgs_remove
}

case_lost_in_move() {
	arrays_vg a b
	data_create
	array_create c
	on 1 vgextend -qq --pvmetadatacopies 0 vg $pv/c
	array_target c "delay /dev/ubdc $array_offset 0 /dev/ubdc $array_offset 5000"
	bg 1 replace "! cmirrorctl replace vg $pv/a $pv/c || vgs -o pv_count vg | grep -w 2"
	wait_for 60 "the move" has_tag data move
	array_fail a
	array_restore c
	bg_wait replace 120
	on 1 cmirrorctl replace vg missing $pv/c
	check_legs vg/data
	aux_vgs_remove
}

for name in ${CM_CASES:-$(sample_rows 2 restore snapshot short replace lost_in_move)}; do
	echo "== $name"
	"case_$name"
done
arrays_unmap
