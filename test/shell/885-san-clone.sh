#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# On iSCSI with multipath, an exported clone is never read or written as a leg, also after a power
# failure. A VG that is copied to LUNs with new WWIDs starts without force.
# long
# subjects: arrays identity san
# rig: pair-arrays --san 2 --size 64M --token 20000 --disks 0
. "$RIG_SRC/test/shell/lib/clones.sh"

# lun_clone FROM TO NUMBER: exports a copy of the first LUN of array FROM on array TO.
lun_clone() {
	cp "$(san_pool "$1")/1" "$(san_pool "$2")/$3"
	san_luns_add "$2" "$3"
}
clone_sum() { cksum < "$(san_pool b)/2"; }
# The clone has the word "old", so word_check would notice a read from it.
clone_check() {
	word_check "$1"
	# shellcheck disable=SC2016 # expanded in the node
	on_all 'cd /sys/block/$(basename $(realpath /dev/mapper/b2)) &&
		[ -z "$(ls holders)" ] && awk "{ exit \$7 != 0 }" stat' || die "the clone is in use"
	[ "$(clone_sum)" = "$sum" ] || die "the clone was written"
}

outage_mirror 8M
word_write 1 old
head -c 4096 "$(san_pool a)/1" | fails has -a cmirror || die "the WWID did not suffice"
lun_clone a b 2
sum=$(clone_sum)
for n in 1 2; do refusal_wait $n b2 'is a duplicate'; done

echo "== one node loses its paths"
array_fail a 2
word_write 2 one
legs_wait 'failed current'
check_refusal 2 'is a duplicate' lvchange --addtag x vg/data
mark_wait
clone_check one

echo "== all nodes lose them"
array_fail a 1
san_paths_wait a 0 1
check_refusal 1 'is a duplicate' lvchange --addtag x vg/data
word_write 1 two
legs_are 'failed current'
clone_check two
array_restore a
heals_on a two
clone_check two

echo "== after a power failure, only the stored WWID tells them apart"
crash 1 2
arrays_boot '1 2' a b
san_paths_wait b2 2
on 1 lvchange -ay vg/data
word_write 2 three
heals_on a three
clone_check three

echo "== the VG moves"
on 1 vgchange -an vg
on_all vgchange --lock-stop vg
for array in a b; do lun_clone $array $array 3; done
echo 'devices { global_filter = [ "a|/mapper/[ab]3$|", "r|.*|" ] }' > "$RIG_DIR/lvmlocal.conf"
on_all 'cp /host/lvmlocal.conf /etc/lvm/ && vgchange --lock-start vg'
on 1 vgchange -ay vg
heals_on a3 three
arrays_remove
