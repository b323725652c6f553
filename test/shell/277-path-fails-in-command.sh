#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node loses a PV between two commits of one command. All heals when the path returns.
# long
# subjects: arrays changes
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/arrays.sh"

arrays_vg a b
on 1 'lvcreate -qq -y -m1 -L4M -n idle vg && lvchange -an vg/idle'
# The new log is written between the commits, so only the extents are slow.
on 1 "printf '%s\n' '0 2048 linear /dev/ubdb $array_offset' \
	'2048 $((array_sectors - 4096)) delay /dev/ubdb $((array_offset + 2048)) 0 \
	/dev/ubdb $((array_offset + 2048)) 20000' \
	'$((array_sectors - 2048)) 2048 zero' | dmsetup load b && dmsetup resume b"
wait_for 60 'good health' on_all cmirrorctl health
bg 1 create 'lvcreate -y -m1 -L4M -n data vg || :'
wait_for 30 'the first commit' on 2 lvs --nolocking vg/data
array_fail b 1
bg_wait create 60
array_restore b 1

has_healed() {
	[ "$(get_lv 2 vg/idle vg_missing_pv_count)" = 0 ] && on_all cmirrorctl health &&
		! on 2 lvs -o tags vg | grep cmirror_
}
wait_for 60 healing has_healed

echo "== during the last commit, which a node that sees no PV must hear of"
seqno() { on 1 vgs --noheadings -o seqno vg | xargs; }
writes() { on 1 cat /sys/block/ubdb/stat | awk '{ print $7 }'; }
# LVM writes the text, a precommit and the commit. A suspend lets the pending write through.
is_precommitting() {
	[ "$(writes)" != "$written" ] && on 1 "dmsetup status b | grep -q 'delay [0-9]* [1-9]'"
}
on 1 lvremove -qq -y vg
array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset 6000" 1
wait_for 60 'good health' on_all cmirrorctl health
for array in a b; do array_fail $array 2; done
before=$(seqno) written=$(writes)
bg 1 domain 'cmirrorctl domain vg east /dev/mapper/a || :'
wait_for 30 'the precommit' is_precommitting
array_fail b 1
bg_wait domain 60
[ "$(seqno)" -gt "$before" ]
on 2 'head -qn1 /run/cmirror/metadata/*' | has "^$(printf %x "$(seqno)"),"
for array in a b; do array_restore $array; done
wait_for 60 'the same metadata on both PVs' check_stock vg
arrays_remove
