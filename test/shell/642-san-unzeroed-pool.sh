#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Written zeros survive a copy to a LUN whose unallocated blocks do not stay zero. LUNs that promise
# zeros, or whose PV is tagged, stay thin.
# long
# subjects: module pvmove san
# rig: single-arrays --san 2 --token 20000 --script-time 900 --disks 0
. "$RIG_SRC/test/shell/lib/outage.sh"

pv=/dev/mapper

# What a pool without zeroing can make of every block that it has not allocated yet.
holes_spoil() {
	python3 - "$(san_pool b)/1" << 'END'
import os, sys
lun = os.open(sys.argv[1], os.O_RDWR)
at = 1 << 20
while (at := os.lseek(lun, at, os.SEEK_HOLE)) < os.fstat(lun).st_size:
    os.pwrite(lun, b'x' * 4096, at)
END
}
zeros_create() {	# NAME
	on 1 "lvcreate -qq -asy -L 16 -n $1 vg $pv/a &&
		dd if=/dev/zero of=/dev/vg/$1 bs=1M count=16 oflag=direct status=none"
}
leg_add() {
	on 1 lvconvert -qq -y -b -m1 "vg/$1"
	wait_sync "vg/$1"
}
stays_thin() {
	local before grown
	before=$(san_allocated_kib b)
	"$@"
	grown=$(($(san_allocated_kib b) - before))
	((grown < 5120)) || die "$* has allocated $grown KiB"
}
mirror_create() {
	on 1 lvcreate -qq -m1 -L 16 -n "$1" vg
	wait_sync "vg/$1"
}

arrays_vg a b
for lv in promised tagged added moved; do zeros_create $lv; done
stays_thin leg_add promised

echo "== the array no longer reports LBPRZ"
san_admin b -m logicalunit -o update -l 1 --params thin_provisioning=0
on 1 'echo 1 | tee /sys/block/sd*/device/rescan'
stays_thin mirror_create new
on 1 pvchange -qq --addtag cmirror_sparse $pv/b
stays_thin leg_add tagged
on 1 "pvchange -qq --deltag cmirror_sparse $pv/b && lvchange -an vg/{promised,tagged}"

# lvcreate has zeroed the first block.
on 1 dd if=/dev/zero of=/dev/vg/new bs=$((16384 - 4))k count=1 seek=4k oflag=direct,seek_bytes
leg_add added
on 1 pvmove -qq -i1 -n moved $pv/a $pv/b
holes_spoil
for device in {new,added}_mimage_1 moved; do
	on 1 "dd if=$pv/vg-$device bs=1M iflag=direct status=none | cmp -n 16M - /dev/zero"
done
