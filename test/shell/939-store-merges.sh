#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A merge from a mirrored store continues without either array, clvmd finishes one on an inactive
# LV or after an error, and only a write that has waited costs an unmirrored snapshot.
# long
# subjects: snapshots
# rig: pair-arrays --script-time 1800
. "$RIG_SRC/test/shell/lib/stores.sh"

pv=/dev/mapper

arrays_vg a b
lun_add c d
on 1 lvcreate -y -m1 -L 8M -n data vg $pv/c $pv/d
wait_sync vg/data
on 1 lvcreate -s -m1 -L 12M -n kept vg/data $pv/c $pv/d
kept=$(sum_of kept)
for pair in cd dc; do
	lost=${pair:0:1} other=${pair:1}
	echo "== array $lost fails during a merge"
	on 1 lvcreate -s -m1 -L 12M -n snap vg/data $pv/c $pv/d
	sum=$(half_sum_of snap)
	scatter data
	array_slow "$other" 200
	on 1 lvconvert --merge -b vg/snap
	guest_start data
	array_fail "$lost"
	is_merging data || die "the merge has ended before the fault"
	array_restore "$other"
	wait_for 120 "the merge" is_gone snap
	guest_stop data
	same "$(half_sum_of data)" "$sum" "the origin"
	same "$(sum_of kept)" "$kept" "the other snapshot"
	array_restore "$lost"
	all_healed
	on 1 lvchange -y -asy vg/data
done

for mode in sy n; do
	echo "== the array of an unmirrored snapshot fails during its merge: -a$mode"
	on 1 lvcreate -s -m0 -L 4M -n snap vg/data $pv/b
	sum=$(half_sum_of snap)
	scatter data
	on 1 lvchange -y -a$mode vg/data
	array_slow d 200
	on 1 lvconvert --merge -b vg/snap
	array_fail b
	is_merging data || [ $mode = n ] || die "the merge has ended before the fault"
	array_restore d
	on 1 timeout $((200 * RIG_SLOW)) lvchange -y -asy vg/data
	same "$(half_sum_of data)" "$sum" "the origin"
	array_restore b
	all_healed
	is_gone snap
done

echo "== all arrays fail for longer than snapshot_store_wait"
for array in c d; do array_fail $array; done
bg 2 writer dd if=/dev/zero of=/dev/vg/data bs=4k seek=2000 count=1 oflag=direct status=none
sleep 20
for array in c d; do array_restore $array; done
bg_wait writer 90
all_healed
same "$(sum_of kept)" "$kept" "the snapshot"
on 1 lvremove -y vg/kept

for driver in cluster local; do
	echo "== an unmirrored store, with the $driver driver"
	if [ $driver = local ]; then on 1 'lvchange -aey vg/data && pkill -x csnapd'; fi
	word_fill data old 8
	on 1 lvcreate -s -m0 -L 12M -n snap vg/data $pv/b
	word_fill data new 1
	array_fail b
	fails sum_of snap
	array_restore b
	wait_for 60 "the store" sum_of snap
	word_check vg/snap old 8
	array_fail b
	word_fill data new 8
	array_restore b
	wait_for 60 "the alarm" health_says invalid
	on 1 lvremove -y vg/snap
	[ $driver = cluster ] || on 1 csnapd
	all_healed
done

for case in 'array_fail' 'array_refuse_writes killed' 'array_fail dismantled'; do
	read -r fault restart <<< "$case"
	echo "== a linear origin during its merge: $case"
	on 1 lvcreate -y -asy -L 8M -n linear vg $pv/b
	on 1 lvcreate -s -m0 -L 12M -n snap vg/linear $pv/a
	sum=$(half_sum_of snap)
	scatter linear
	array_slow b 200
	on 1 lvconvert --merge -b vg/snap
	device_hold 1 /dev/vg/linear
	"$fault" b
	wait_for 30 "the end of the merge" health_says 'origin works and is closed'
	array_restore b
	sleep 12	# the monitor tries every 10 s
	health_says 'origin works and is closed'
	# A restart that is killed leaves such a table.
	[ -z "$restart" ] || on 1 dmsetup wipe_table --noflush --nolockfs vg-linear
	fails on 1 lvremove -y vg/snap
	[ "$restart" != dismantled ] || on 1 dmsetup remove --retry vg-linear-real
	device_release 1
	if [ "$restart" = dismantled ]; then
		wait_for 30 "the advice" grep -q 'its merge, deactivate' "$RIG_DIR/log/syslog-1"
		on 1 'lvchange -y -an vg/linear && lvchange -y -aey vg/linear'
	fi
	wait_for 90 "the merge" is_gone snap
	same "$(half_sum_of linear)" "$sum" "the origin"
	all_healed
	on 1 lvremove -y vg/linear
done

echo "== an inactive linear origin"
on 1 lvcreate -y -asy -L 4M -n linear vg $pv/a
word_fill linear old 4
on 1 lvcreate -s -m1 -L 8M -n snap vg/linear $pv/a $pv/b
on 1 'lvchange -y -an vg/linear && lvchange -y -aey vg/linear'
store_is_on snap a b
word_fill linear new 4
on 1 'lvchange -y -an vg/linear && lvconvert --merge vg/snap'
wait_for 150 "the merge" is_gone snap
wait_for 30 "the deactivation" on_all '! dmsetup info vg-linear'
on 2 lvchange -aey vg/linear
word_check vg/linear old 4 2
on 2 lvchange -an vg/linear
arrays_remove
