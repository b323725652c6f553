#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Snapshots are taken, extended and removed, and LVs extended, during a move or a delayed merge.
# long
# subjects: changes pvmove snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

pv=/dev/mapper
is_moving() { [[ $(get_lv 1 "vg/$1" lv_tags) == *cmirror_move* ]]; }

# A linear LV has no copy to pause before its move, so its destination is slow instead.
move_begin() {
	if [ "$mirrors" = 0 ]; then array_slow c; else on 1 cmirrorctl resync pause "vg/$1"; fi
	on 1 pvmove -b -n "$1" $pv/b $pv/c
	is_moving "$1"
}

move_end() {
	is_moving "$1"
	if [ "$mirrors" = 0 ]; then array_fast c; else on 1 cmirrorctl resync resume "vg/$1"; fi
	on 1 pvmove -i1
	fails is_moving "$1"
}

arrays_vg a b c
for mirrors in 1 0; do
	echo "== an origin with -m$mirrors"
	pvs=$pv/b
	[ $mirrors = 0 ] || pvs="$pv/a $pvs"
	on 1 "lvcreate -y -m$mirrors -L12M -n data vg $pvs"
	on 1 lvchange -asy vg/data	# which lvcreate may have left exclusive
	on 2 lvchange -asy vg/data
	[ $mirrors = 0 ] || wait_sync vg/data
	fill 1 data old
	move_begin data
	on 2 "lvcreate -s -m$mirrors -L4M -n snap vg/data $pvs"
	on 1 "lvextend -L8M vg/snap $pvs && lvresize -L16M vg/data $pvs"
	# The other leg would join the moving one on c.
	[ $mirrors = 0 ] || check_refusal 1 'would share' lvextend -l+1 vg/data $pv/b $pv/c
	fill 2 data new
	on 2 'dd if=/dev/vg/data of=/dev/vg/data bs=4M count=1 seek=3 iflag=direct oflag=direct'
	check_refusal 1 'being moved' lvrename vg/data other
	move_end data
	holds 1 data new
	on 1 cmp -n 4M -i 0:12M /dev/vg/data /dev/vg/data
	[ $mirrors = 0 ] || check_legs vg/data

	echo '== its store'
	move_begin snap
	on 2 "lvextend -L12M vg/snap $pvs"
	[ "$(on 1 blockdev --getsz $pv/vg-snap-cow)" = $((12 * 2048)) ]
	holds 1 snap old
	is_moving snap
	bg 1 follow 'pvmove -i1 > /tmp/said'
	wait_for 30 'the command' on 1 grep Moved /tmp/said
	on 2 lvremove -y vg/snap
	bg_wait follow 60
	array_fast c
	on_all 'rm -f /tmp/said; lvs -a; dmsetup ls' | fails has snap

	echo '== a delayed merge'
	on 2 lvchange -aln vg/data
	[ $mirrors = 1 ] || on 1 lvconvert -y -i1 --type mirror -m1 vg/data	# so clvmd runs it
	on 1 "lvchange -aey vg/data && lvcreate -s -m$mirrors -L4M -n snap vg/data"
	on 1 'exec 3< /dev/vg/data; lvconvert --merge vg/snap 3<&-; exit $?'
	on 1 lvextend -L8M vg/snap
	fill 1 data spoiled
	on 1 'lvchange -an vg/data && lvchange -asy vg/data'
	holds 1 data new
	on_all lvchange -aln vg/data
	on 1 lvremove -y vg/data
done

merge_delay() { on 1 "exec 3< /dev/vg/data; $1 lvconvert --merge vg/snap 3<&-; exit \$?"; }
store_is() { [ "$(on 1 blockdev --getsz $pv/vg-snap-cow)" = $(($1 * 2048)) ]; }
merge_check() {
	on 1 'udevadm settle; lvchange -an vg/data && lvchange -aey vg/data'
	holds 1 data old
	wait_for 60 'the end of the merge' on 1 '! dmsetup info vg-snap-cow'
}

on 1 'pgrep -x lvmpolld > /dev/null || lvmpolld'
on 1 "lvcreate -y -aey -L12M -n data vg $pv/a"
fill 1 data old
echo '== a delayed merge that lvm.plain has begun'
on 1 "lvcreate -s -L4M -n snap vg/data $pv/a"
merge_delay lvm.plain
on 1 lvextend -L8M vg/snap
fill 1 data spoiled
merge_check

echo '== the automatic extension of a snapshot that plain LVM has run'
on 1 "cp /etc/lvm/lvmlocal.conf /tmp && echo 'activation { snapshot_autoextend_threshold = 50
	snapshot_autoextend_percent = 50 }' >> /etc/lvm/lvmlocal.conf"
on 1 "lvcreate -s -L8M -n snap vg/data $pv/a"
merge_delay ''
fill 1 data spoiled
wait_for 60 'the extension' store_is 12
on 1 cp /tmp/lvmlocal.conf /etc/lvm
merge_check
on 1 lvremove -y vg/data

echo '== a delayed merge of a store that has room on one array only'
on 1 cmirrorctl policy vg --mirrors 1 --activation local
on 1 "lvcreate -y -aey -L12M -n data vg $pv/a $pv/b"
fill 1 data old
on 1 "lvcreate -s -L4M -n snap vg/data $pv/a $pv/b"
on 1 "lvcreate -y -m0 -an -Zn -l100%PVS -n rest vg $pv/b $pv/c"
merge_delay ''
check_refusal 1 'With --force' lvextend -L8M vg/snap
on 1 lvextend --force -L8M vg/snap
fill 1 data spoiled
merge_check
on 1 lvremove -y vg/data vg/rest
arrays_remove
