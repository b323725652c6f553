#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each command works on a mirrored store, whether its origin is shared, exclusive or inactive.
# long
# subjects: commands policy pvmove scrub snapshots
# rig: pair-arrays --script-time 1800
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

pv=/dev/mapper

snapshot_check() {
	[ "$mode" != n ] || on 1 lvchange -y -ay vg/data
	word_check "vg/${1:-snap}" old 8
	[ "$mode" = ey ] || word_check "vg/${1:-snap}" old 8 2
	[ "$mode" != n ] || on 1 lvchange -y -an vg/data
}
# step 'ARRAYS OF THE STORE' COMMAND...
step() {
	echo "== $mode: ${*:2}"
	on 1 "${@:2}"
	store_is_on snap "$1"
	snapshot_check
}
origin_create() {
	on 1 lvcreate -y -m1 -L 8M -n data vg $pv/a $pv/b
	word_fill data old 8
	wait_sync vg/data
}

commands_test() {
	mode=$1
	origin_create
	on 1 lvchange "-a$mode" vg/data
	step 'a b' lvcreate -s -m1 -L 8M -n snap vg/data $pv/a $pv/b
	[[ $(get_lv 1 vg/snap lv_attr) == s* ]] || die "lvs does not call it a snapshot"
	step 'a b' lvextend -L 12M vg/snap
	[ "$mode" != n ] || on 1 lvchange -y -ay vg/data
	word_fill data new 8
	on 1 lvchange -y "-a$mode" vg/data
	step 'a c' pvmove -i 1 -n snap $pv/b $pv/c
	step 'c' lvconvert -y -m0 vg/snap $pv/a
	step 'a c' lvconvert -y -i 1 -m1 vg/snap $pv/a $pv/c
	all_healed
	step 'a b' cmirrorctl replace --yes vg $pv/c $pv/b
	on 1 "vgs -o pv_name vg | grep -q $pv/c || vgextend vg $pv/c"
	step 'a b' cmirrorctl scrub start --wait vg/snap
	step 'a b' '! lvconvert -y --splitsnapshot vg/snap'
	step 'a b' lvchange -pr vg/snap
	on 1 lvrename vg/snap other
	snapshot_check other
	is_gone snap
	on 1 lvcreate -s -m1 -L 4M -n snap vg/data
	on 2 lvremove -y vg/snap || { [ "$mode" = ey ] && on 1 lvremove -y vg/snap; }
	is_gone snap
	on 1 lvconvert --merge -i 1 vg/other
	wait_for 90 "the end of the merge" is_gone other
	snapshot_check data
	on 1 lvcreate -s -m1 -L 4M -n snap vg/data
	all_healed
	on 1 lvremove -y vg/data
	is_gone snap
	no_devices
}

policy_test() {
	mode=y
	origin_create
	step 'a' lvcreate -s -m0 -L 12M -n snap vg/data $pv/a
	on 1 lvchange --deltag cmirror_exempt vg/snap
	word_fill data new 8
	on 1 vgreduce vg $pv/c
	on 1 cmirrorctl policy vg --mirrors 1
	step 'a b' cmirrorctl policy vg --apply
	check_refusal 1 'cannot mirror.*-m0' lvcreate -s -L 4M -n named vg/data $pv/a
	check_refusal 1 'cannot mirror' lvcreate -s -m1 -L 4M -n asked vg/data $pv/a
	is_gone asked
	is_gone named

	echo "== automatic extension"
	on_all "echo 'activation { snapshot_autoextend_threshold=70 snapshot_autoextend_percent=100
		}' >> /etc/lvm/lvmlocal.conf"
	on 1 lvcreate -s -L 4M -n grows vg/data
	word_fill data two 3
	wait_for 90 "the extension" on 1 'lvs -o size vg/grows | grep 8.00m'
	all_healed
	word_fill data two 5
	word_check vg/grows new 8 2
	store_is_on grows a b

	echo "== without room for a mirror"
	on 1 lvcreate -y -m0 -an -Zn -l 100%PVS -n filler vg $pv/b
	check_refusal 1 'cannot mirror.*-m0' lvcreate -s -L 4M -n tight vg/data
	on 1 lvextend --force -L 12M vg/grows 2>&1 | has WARNING
	store_is_on grows a
	word_check vg/grows new 8 2
	on 1 lvremove -y vg/filler vg/grows

	echo "== during maintenance"
	on 1 cmirrorctl leg offline $pv/a
	on 1 lvcreate -s -L 4M -n late vg/data
	store_is_on late a b
	on 1 cmirrorctl leg online $pv/a
	all_healed
	on 1 lvremove -y vg/late

	echo "== another PV leaves the VG"
	on 1 "vgextend vg $pv/c && vgsplit vg apart $pv/c"
	on 1 lvs vg/snap_mimage
	snapshot_check
	on 1 'vgchange --lock-start apart; vgremove apart'

	echo "== plain LVM reads it"
	on 1 'lvchange -y -an vg/data && lvm.plain lvchange -y -aey vg/data'
	word_check vg/snap old 8
	on 1 'lvm.plain lvchange -y -an vg/data && lvm.plain lvremove -y vg/snap'
	wait_for 90 "the removal of the hidden mirror" is_gone snap
}

arrays_vg a b c
rows_run 2 'commands_test '{y,ey,n} policy_test
arrays_remove
