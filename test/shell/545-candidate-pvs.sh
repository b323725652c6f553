#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Allocations keep off a whole offline array, and a store that outgrows its mirror stays on one
# array. A refused extension leaves it mirrored.
# long
# subjects: arrays policy pvmove snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

pv=/dev/mapper
advice='snapshot-mirrors no'

exhaust() {
	local array
	for array; do
		on 1 lvcreate -qq -y -m0 -an -Zn -l100%PVS --addtag spare vg "$pv/$array"
	done
}
snapshot() { on 1 lvcreate -qq -s -L6M -n snap --addtag spare vg/data "$@"; }
tags_of() { on 1 pvs --noheadings -o pv_tags -S "pv_uuid=$1" 2> /dev/null | xargs; }
all_online() {
	on 1 cmirrorctl leg online @east,@west
	wait_for 90 'current legs' is_healed vg/data
	wait_for 60 'a complete VG' check_stock vg
}

full_domain() {
	fill 1 data old
	snapshot $pv/a $pv/c
	fill 1 data new
	exhaust c d
	check_refusal 1 'With --force.*its mirror' lvextend -L+4M vg/snap
	store_is_on snap a c
	on 1 lvextend --force -L+4M vg/snap 2>&1 | has 'not mirrored'
	store_is_on snap a
	holds 2 snap old
}

full_first_leg() {
	fill 1 data old
	snapshot $pv/a $pv/c
	fill 1 data new
	exhaust a b
	on 2 lvextend --force -L+4M vg/snap 2>&1 | has 'not mirrored'
	store_is_on snap c
	holds 1 snap old
}

unmirrored_store() {
	snapshot -m0 $pv/c
	exhaust c
	on 1 lvextend -L+2M vg/snap
	store_is_on snap c d
	on 1 'lvchange -y -an vg/data && lvextend -L+2M vg/snap && lvchange -y -ay vg/data'
	store_is_on snap c d
	exhaust d
	on 1 lvextend -L+2M vg/snap
}

moving_store() {
	snapshot $pv/a $pv/c
	exhaust c
	on 1 lvcreate -qq -y -m0 -an -Zn -l$(($(on 1 pvs --noheadings -o pv_pe_count $pv/d) - 7)) \
		--addtag spare vg $pv/d
	on 1 cmirrorctl resync pause vg/snap
	on 1 pvmove -b -n snap $pv/c $pv/d
	check_refusal 1 "$advice" lvextend -L+4M vg/snap $pv/d:0-1
	check_refusal 1 'With --force.*its move' lvextend -L+4M vg/snap
	on 1 lvextend --force -L+4M vg/snap 2>&1 | has 'aborted to make room'
	store_is_on snap a c d
}

refused_extension() {
	snapshot $pv/a $pv/c
	exhaust a b
	on 1 cmirrorctl leg offline @west
	check_refusal 1 'Insufficient|share' lvextend --force -L+4M vg/snap
	store_is_on snap a c
	all_online
}

plain_move() {
	on 1 lvcreate -qq -y -m0 -aey -L2M -n linear --addtag spare vg $pv/c
	on 1 cmirrorctl leg offline @east
	check_refusal 1 'no online PV' pvmove @west
	on 1 pvmove -i1 -n linear $pv/c
	store_is_on linear d
	all_online
}

whole_array() {
	on 1 cmirrorctl leg offline $pv/a
	on 1 lvcreate -qq -y --type raid1 -m1 -an -Zn -L1M -n raid --addtag cmirror_exempt vg
	store_is_on raid_rimage_0 b
	on 1 lvremove -qq -y vg/raid
	on 1 lvcreate -qq -y -m0 -an -Zn -L2M -n linear --addtag spare vg
	store_is_on linear c
	exhaust c
	on 1 lvextend -L+2M vg/linear
	store_is_on linear c d
	snapshot -m0
	store_is_on snap d
	exhaust d
	on 1 lvextend -L+2M vg/linear
	store_is_on linear b c d
	on 1 lvextend -L+2M vg/snap
	store_is_on snap b d
	all_online
}

thin_pool() {
	on 1 lvcreate -qq -y -m0 -T -L2M --poolmetadataspare n --addtag spare vg/pool $pv/c
	on 1 lvcreate -qq -y -m0 -V2M -n thin --addtag spare vg/pool
	exhaust c
	on 1 cmirrorctl leg offline @east
	on 1 lvextend -L+2M vg/pool
	store_is_on pool_tdata c d
	exhaust d
	on 1 lvextend -L+2M vg/thin
	all_online
}

absent_pv() {
	local uuid
	uuid=$(on 1 pvs --noheadings -o pv_uuid $pv/d | xargs)
	array_fail d
	on 1 cmirrorctl leg offline @west
	array_restore d
	tags_of "$uuid" | has cmirror_offline
	all_online
	[ "$(tags_of "$uuid")" = west ]
}

health_says() { sleep 2; on 1 'cmirrorctl health --cluster || true' | grep "$1"; }
empty_pv() {
	on 1 "cmirrorctl leg offline @west && cmirrorctl leg online $pv/c"
	wait_for 90 'the warning' health_says "$pv/d is offline"
	on 1 cmirrorctl leg online $pv/d
	wait_for 60 'its end' fails health_says 'is offline'
}

setting_is_named() {
	snapshot $pv/a $pv/c
	on 1 lvcreate -qq -y -m0 -an -Zn -L2M -n linear --addtag spare vg $pv/a
	exhaust c d
	check_refusal 1 "$advice" lvextend -L+4M vg/data
	check_refusal 1 "$advice" lvextend -L+1G vg/linear
	on 1 lvchange --deltag cmirror_exempt vg/linear
	check_refusal 1 "$advice" cmirrorctl policy vg --apply
}

policy_vg
# LVM takes the first PV that has room, so the parts expect later ones.
on 1 vgchange -qq -s 1M vg
on 1 cmirrorctl policy vg --mirrors 1
on 1 lvcreate -qq -y -L16M -n data vg $pv/a $pv/c
# With only offline legs on it, clvmd would hide a PV from LVM.
for array in a c; do on 1 lvcreate -qq -y -m0 -an -Zn -L1M -n on_$array vg $pv/$array; done
on 1 'pgrep -x lvmpolld > /dev/null || lvmpolld'
wait_sync vg/data
parts=$(sample_rows 4 full_domain full_first_leg unmirrored_store moving_store refused_extension \
	plain_move whole_array thin_pool absent_pv empty_pv setting_is_named)
for part in $parts; do
	echo "== $part"
	$part
	on 1 lvremove -qq -y @spare
done
on 1 pkill -x lvmpolld
on_all vgchange -an vg
arrays_remove
