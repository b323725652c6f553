#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Origins, snapshots and mirrors follow the queue limits of the devices below them, and a mirror
# keeps its sector size without the leg that has the largest.
# With the module this tests its snapshot targets, and otherwise dm-snapshot.
# long
# subjects: module pvmove snapshots
# rig: single-arrays --size 100M --script-time 900
. "$RIG_SRC/test/shell/lib/power.sh"

write_through='a d' large_sectors=c
a=/dev/mapper/a b=/dev/mapper/b c=/dev/mapper/c d=/dev/mapper/d

# limits DEVICE ATTRIBUTE...
limits() {
	on 1 "cd /sys/block/\$(basename \$(realpath /dev/mapper/$1))/queue && cat ${*:2}" | xargs
}
all_limits() { limits "$1" write_cache logical_block_size {discard,write_zeroes}_max_bytes; }
limits_are() { [ "$(all_limits "$1")" = "$2" ] || check_say "$1: $(all_limits "$1"), not $2"; }
sector_is() { same "$(limits "vg-$1" logical_block_size)" "$2" "the sector size of $1"; }
caches() { same "$(limits "vg-$1" write_cache)" 'write back' "the cache of $1"; }
restart() { on 1 "lvchange -an vg/$1 && lvchange -aey vg/$1"; }

arrays_vg a b
array_create c
arrays+=(c)
on 1 vgextend -qq --config devices/allow_mixed_block_sizes=1 vg $c

echo "== an origin gains a leg with a write cache, and its store grows onto one"
on 1 "lvcreate -qq -y -m1 --mirrorlog disk --alloc anywhere -aey -L4M -n data vg $a"
wait_sync vg/data
on 1 lvcreate -qq -s -m0 -l1 -n snap vg/data $a
on 1 lvextend -qq -L+4M vg/snap $b
caches snap
guest_start data
on 1 pvmove -qq -i1 -n data_mimage_1 $a $b
caches data
guest_stop data

echo "== it starts without that leg"
complete=$(all_limits vg-data) below=$(all_limits vg-data-real)
on 1 "lvremove -qq -y vg/snap && lvcreate -qq -s -m0 -l1 -n snap vg/data $a"
array_fail b
legs_wait 'current failed'
restart data
caches data
caches data-real
guest_start data
array_restore b
legs_wait 'current current'
wait_for 30 "the limits of the mirror" limits_are vg-data-real "$below"
wait_for 30 "the limits of the origin" limits_are vg-data "$complete"
guest_stop data
wait_for 60 "clean metadata" metadata_is_clean
on 1 lvremove -qq -ff vg/data

# Without the module, plain LVM runs such an LV.
if [ "$(get_status 1 client)" = kmod ]; then
	echo "== a linear origin moves onto a write cache during a merge"
	lun_add d
	on 1 "lvcreate -qq -y -asy -L8M -n data vg $a &&
		lvcreate -qq -s -l1 -n snap vg/data $d && lvcreate -qq -s -l1 -n other vg/data $a"
	caches data
	scatter data
	array_slow d 2000
	on 1 lvconvert -qq -b --merge vg/snap
	caches data
	on 1 pvmove -qq -i1 -n data $a $b
	caches data-real
	array_restore d
	wait_for 60 "the end of the merge" is_merged data
	caches data
	on 1 lvremove -qq -ff vg/data
fi

echo "== no write cache below a map that would drop the flushes"
on 1 "lvcreate -qq -y -asy -L4M -n data vg $a &&
	dmsetup create above --table '0 8192 linear /dev/vg/data 0'"
check_refusal 1 'would drop its flushes' pvmove -i1 -n data $a $b
check_refusal 1 'would drop its flushes' lvconvert -y --type mirror -m1 vg/data $a $b
on 1 "dmsetup remove --retry above && pvmove -qq -i1 -n data $a $b && lvremove -qq -ff vg/data"

echo "== legs with different sector sizes"
on 1 lvcreate -qq -y -m1 -aey -L4M -n data vg $b $c
wait_sync vg/data
sector_is data 4096
complete=$(all_limits vg-data)
on 1 cmirrorctl status --json vg/data | fails has /dev/loop
array_fail c
data_sync data degraded 1
legs_wait 'current failed'
sector_is data 4096
restart data
sector_is data 4096
array_restore c
legs_wait 'current current'
wait_for 30 "the limits of the mirror" limits_are vg-data "$complete"
wait_for 60 "clean metadata" metadata_is_clean
health_wait

echo "== the larger sectors go with their leg"
on 1 lvcreate -qq -s -m0 -l1 -n snap vg/data $b
sector_is snap 4096
on 1 pvmove -qq -i1 $c $a
sector_is data 512
sector_is snap 512
data_is snap degraded 1
on 1 lvremove -qq -ff vg/data

echo "== a mirror that is created without the array with the larger sectors"
on 1 "lvcreate -qq -y -asy -L4M -n small vg $b && pvchange -qq -xn -S 'pv_name!=$b&&pv_name!=$c'"
array_fail c
on 1 lvcreate -qq -y -m1 -aey -L4M -n data vg
sector_is data 4096
if on 1 test -d /sys/module/dm_log_cmirror; then
	check_refusal 1 '4096-byte sectors' lvcreate -s -m1 -l1 -n snap vg/small
fi
array_restore c
legs_wait 'current current'
restart data
sector_is data 4096
wait_for 60 "clean metadata" metadata_is_clean
on 1 lvremove -qq -ff vg/data vg/small
on 1 losetup | fails has memfd
arrays_remove
