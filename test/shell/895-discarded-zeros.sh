#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A discarded range of a new mirror reads as zeros, also after the loss of the first leg, whatever
# the other array does with discards. Array b is thin and keeps partial chunks of 256 KiB. Array c
# accepts discards and ignores them. Array d honours them, and serves for a third leg.
# long
# subjects: arrays module
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

a=/dev/mapper/a b=/dev/mapper/b c=/dev/mapper/c d=/dev/mapper/d
discarded=()

# new_mirror LV MIB PV...: with a leg and a log copy on each.
new_mirror() {
	on 1 lvcreate -qq -y -m$(($# - 3)) --mirrorlog mirrored -L"$2" -n "$1" vg "${@:3}"
}
# old_data LV LEG OFFSET_KIB LENGTH_KIB: what an earlier LV has left there.
old_data() {
	on 1 "yes old | dd of=/dev/mapper/vg-$1_mimage_$2 bs=${4}k count=1 seek=$(($3 * 1024)) \
		iflag=fullblock oflag=direct,seek_bytes status=none"
}
# Both take LV OFFSET_KIB LENGTH_KIB.
is_zero() {
	on 1 "dd if=/dev/vg/$1 bs=${3}k count=1 skip=$(($2 * 1024)) iflag=direct,skip_bytes \
		status=none | cmp -n ${3}k - /dev/zero" ||
		check_say "$1 has data in $3 KiB at $2 KiB"
}
discard() {
	on 1 blkdiscard -f -o "${2}k" -l "${3}k" "/dev/vg/$1" 2> /dev/null
	discarded+=("$*")
}
all_are_zero() {
	local range status=0
	# shellcheck disable=SC2086 # three words
	for range in "${discarded[@]}"; do is_zero $range || status=1; done
	return $status
}
read_kib() { on 1 cat /sys/block/ubd"$1"/stat | awk '{ print int($3 / 2) }'; }
pool_used() { on 1 dmsetup status pool | awk '{ print $6 + 0 }'; }

array_create a
array_create d
arrays=(a b c d pool meta)
on 1 "dd if=/dev/zero of=/dev/ubdc bs=1M count=1 oflag=direct status=none &&
	dmsetup create meta --table '0 16384 linear /dev/ubdc 0' &&
	dmsetup create pool --table '0 $array_sectors thin-pool /dev/mapper/meta /dev/ubdb 512 0' &&
	dmsetup message pool 0 create_thin 0 &&
	modprobe sd_mod && modprobe scsi_debug dev_size_mb=96 lbpu=1 lbprz=0 delay=0"
array_target b 'thin /dev/mapper/pool 0'
wait_for 30 "the SCSI disk" on 1 test -b /dev/sda
on 1 "dmsetup create c --table '0 $((196608 - array_offset)) linear /dev/sda $array_offset'"
# The first block of the pool must not hold the PV label, or LVM would find it twice.
on 1 dd if=/dev/zero of=$b bs=4k seek=25000 count=1 oflag=direct status=none
on 1 vgcreate -qq --shared vg $a $b $c $d

echo "== the first copy has ended"
new_mirror copied 8 $a $c
new_mirror thin 16 $a $b
wait_sync vg/copied
wait_sync vg/thin
on 1 'yes new | dd of=/dev/vg/copied bs=4k seek=1000 count=1 iflag=fullblock oflag=direct &&
	yes new | dd of=/dev/vg/thin bs=4M count=4 iflag=fullblock oflag=direct' 2> /dev/null
discard copied 0 8192
used=$(pool_used) read=$(read_kib b)
discard thin 0 16384
((used - $(pool_used) == 64)) || die "the discard has freed $((used - $(pool_used))) chunks"
(($(read_kib b) - read < 4096)) || die "the discard was read back from a leg that honours it"

echo "== it is still running"
on 1 "printf '%s\n' '0 2048 linear /dev/ubda $array_offset' \
	'2048 $((array_sectors - 2048)) delay /dev/ubda $((array_offset + 2048)) 20' |
	dmsetup load a && dmsetup resume a"
throttle 1
new_mirror partly 24 $a $b
new_mirror ignored 24 $a $c
old_data partly 1 12288 12288
discard partly 12300 6000
discard partly 20484 8
# No sample at the ends of a range would find these.
old_data ignored 1 17000 4
old_data ignored 1 19456 1024
discard ignored 16384 6144
old_data ignored 1 23552 64
discard ignored 23553 9

echo "== a third leg is away"
new_mirror three 16 $a $c $d
on 1 cmirrorctl leg offline $d
old_data three 1 12288 4096
discard three 12288 4096

for lv in partly ignored; do fails check_synced vg/$lv; done
on 1 cmirrorctl leg offline $a
array_fail a
all_are_zero || die "old data has appeared"

array_restore a
throttle 100
on 1 "cmirrorctl leg online $a && cmirrorctl leg online $d"
for lv in copied thin partly ignored three; do
	wait_sync vg/$lv
	check_legs vg/$lv
done
all_are_zero
arrays_remove
on 1 'udevadm settle && modprobe -r scsi_debug'
