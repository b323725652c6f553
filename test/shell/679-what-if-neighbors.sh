#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Health and what-if follow an array into other VGs and undeclared PVs, and notice doubtful domains.
# long
# subjects: health snapshots
# rig: pair-arrays --disks 2 --size 128M
. "$RIG_SRC/test/shell/lib/words.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"
pv=/dev/mapper

predicts() { # predicts LOSS FILTER VALUE
	same "$(on 1 "cmirrorctl what-if --json $1 || :" | jq -r "def lv(\$name):
		.lvs[] | select(.name == \$name).outcome; $2" | xargs)" "$3" "$2"
}

slice() { echo "linear /dev/ubd${1%?} $((${1#?} << 16))"; }
slice_load() { on_all "dmsetup load $1 --table '0 65536 $2' && dmsetup resume --noflush $1"; }

for lun in {a,b}{1,2,3}; do on_all "dmsetup create $lun --table '0 65536 $(slice "$lun")'"; done
on 1 "vgcreate -qq --shared vg $pv/[ab]1 && vgcreate -qq --shared two $pv/[ab]3"
on 2 vgchange -qq --lock-start vg
on 1 "cmirrorctl domain vg east $pv/a1 && cmirrorctl domain vg west $pv/b1 &&
	cmirrorctl domain two A $pv/a3 && cmirrorctl domain two B $pv/b3"
mirror data 4M --nosync
on 1 "lvcreate -L4M -n origin two $pv/b3 && lvcreate -s -L4M -n snap two/origin $pv/a3 &&
	lvchange -y -an two/origin"
wait_for 30 'the other VG' predicts @east 'lv("vg/data", "two/snap", "two/origin")' \
	'continues lost needs-force'
wait_for 30 'the doubt' predicts n1 '.doubts[]' 'VG two: not started on any remaining node'
view_wait 1 verdict ok

echo "== an LV that has just been created or removed"
for n in 1 2; do
	on $n "lvcreate -qq -an -Zn -L4M -n new vg $pv/a1"
	predicts @east 'lv("vg/new")' lost
	on $n lvremove -qq vg/new
	predicts @east 'lv("vg/new")' ''
done

echo "== only the stale array is visible"
slice_load a1 error
word_fill data new 4
wait_for 60 'the stale mark' has_tag cmirror_stale
on 1 lvchange -an vg/data
slice_load b1 error
slice_load a1 "$(slice a1)"
sleep 20	# until the old metadata has been read
wait_for 20 'the stale leg' predicts '' 'lv("vg/data")' lost
fails on 1 lvchange -ay vg/data
slice_load b1 "$(slice b1)"
on 1 lvchange -ay vg/data
view_wait 1 verdict ok 60
word_check vg/data new 4

echo "== the metadata remains only on an undeclared PV of the same array"
on 1 "vgextend vg $pv/a2 && pvchange -y --metadataignore y $pv/b1"
view_wait 1 verdict 'warning metadata-at-risk'
on 1 vgchange --vgmetadatacopies all vg

echo "== two domains on one array, and on one PV"
on 1 cmirrorctl domain vg west $pv/a2 2>&1 | has 'WARNING: east and west both'
on 1 pvchange --addtag east $pv/a2
view_wait 1 'verdict, (.summary | test("two domains"))' 'warning domain-missing true'
on 1 cmirrorctl domain vg east $pv/a2
view_wait 1 verdict ok
on 1 vgremove -qq -f two
aux_vgs_remove
on_all dmsetup remove --retry {a,b}{1,2,3}
