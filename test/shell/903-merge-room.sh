#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A merge first mirrors its store and extends the other snapshots, or is refused and changes
# nothing: for a shared, inactive or open origin, one that plain LVM runs, and a set.
# long
# subjects: snapshots
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/stores.sh"

pv=/dev/mapper
take() { on 1 lvcreate -qq -s -n "$@"; }
remove() { on 1 lvremove -qq -y "${@/#/vg/}"; }
state() { on_each '1 2' 'vgs -o vg_seqno vg; dmsetup ls' | sort; }
# history LV [lvcreate OPTION]: a merge of "undo" overwrites 3 MiB that "newer" still shares.
history() {
	word_fill "$1" old 4
	take undo -L5M "vg/$1" "${@:2}"
	word_fill "$1" new 3
	take newer -L1M -c16k "vg/$1" "${@:2}"
}
rolled_back() {
	wait_for 90 "the end of the merge" is_gone undo
	word_check "vg/$1" old 4
	word_check vg/newer new 3
	remove newer
}

shared() {
	history data
	extents_leave 1 b
	refusal_keeps state 'vg/newer would overflow' lvconvert --merge vg/undo
	refusal_keeps state 'vg/newer would overflow' lvconvert --merge --force vg/undo
	remove filler_b
	on 2 lvconvert --merge -i1 vg/undo
	store_is_on newer a b
	all_healed
	rolled_back data
}

# The older snapshot lacks the chunks that were written to the merged one itself.
older_and_unmirrored() {
	take older -L1M -m0 vg/data $pv/a
	take undo -L5M -m0 vg/data $pv/a
	word_fill undo own 3
	extents_leave 1 b
	refusal_keeps state 'Cannot mirror snapshot vg/undo.*--force' lvconvert --merge vg/undo
	on 1 lvconvert --merge --force --background vg/undo 2>&1 | has 'WARNING.*depends on its'
	on 1 lvchange -asy vg/data
	word_check vg/data own 3
	word_check vg/older old 4
	remove older filler_b
}

inactive() {
	history data
	on 1 'udevadm settle; lvchange -an vg/data && lvconvert --merge vg/undo'
	on 1 lvchange -asy vg/data
	rolled_back data
}

# The writes before the next activation fit into the store as it is, but not beside the merge.
delayed() {
	on 1 lvchange -aey vg/data
	word_fill data old 4
	take undo -L5M vg/data
	word_fill data new 2
	take newer -L3M vg/data
	on 1 'lvconvert --merge vg/undo < /dev/vg/data' | has 'next activation'
	on 1 dd if=/dev/zero of=/dev/vg/data bs=1M seek=2 count=2 oflag=direct status=none
	on 1 'udevadm settle; lvchange -an vg/data && lvchange -asy vg/data'
	word_check vg/data old 4
	word_check vg/newer new 2
	word_check vg/newer old 2
	remove newer
}

plain() {
	on 1 lvcreate -qq -y -aey -L4M -n line vg $pv/a
	history line
	on 1 lvconvert --merge -i1 vg/undo
	rolled_back line
}

# Each member would fit by itself.
set_of_two() {
	local lv
	on 1 'lvchange -an vg/line && lvchange -asy vg/line vg/data'
	on 2 lvchange -asy vg/line
	take undo -L5M -m0 vg/data vg/line $pv/a
	for lv in data line; do word_fill $lv new 3; done
	take newer -L1M -m1 vg/data vg/line
	extents_leave 4 b
	refusal_keeps state 'vg/line_newer would overflow' lvconvert --merge @cmirror_set=vg/undo
	on 1 lvreduce -qq -f -l-3 vg/filler_b
	refusal_keeps state 'Cannot mirror snapshot vg/data_undo' \
		lvconvert --merge @cmirror_set=vg/undo
	on 1 lvconvert --merge --force -i1 @cmirror_set=vg/undo
	for lv in data line; do
		word_check vg/$lv old 4
		word_check vg/${lv}_newer new 3
	done
	on 2 '! test -e /dev/vg/line || lvchange -an vg/line'
	remove {data,line}_newer line filler_b
}

arrays_vg a b
on 1 'vgchange -qq -s 1M vg && lvcreate -qq -y -m1 -L4M -n data vg'
wait_sync vg/data
for part in ${CM_PARTS:-shared older_and_unmirrored inactive delayed plain set_of_two}; do
	echo "== $part"
	$part
done
arrays_remove
