#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A discard leaves the legs equal, is not read back where the legs treat it alike, and fills no LUN.
# Arrays a and b zero what they discard, in pieces of 32 KiB. Arrays c and d share a SCSI disk,
# which first ignores discards, then returns a pattern for freed blocks, and then zeros.
# long
# subjects: arrays module
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

a=/dev/mapper/a b=/dev/mapper/b c=/dev/mapper/c d=/dev/mapper/d
status=0

problem() { echo "PROBLEM: $*"; status=1; }
scsi_arrays() { # scsi_arrays LBPRZ
	on 1 "modprobe sd_mod && modprobe scsi_debug dev_size_mb=160 lbpu=1 lbprz=$1 delay=0"
	wait_for 30 "the SCSI disk" on 1 test -b /dev/sda
	on 1 "dmsetup create c --table '0 155648 linear /dev/sda 8192' &&
		dmsetup create d --table '0 155648 linear /dev/sda 172032' && vgextend -qq vg $c $d"
}
scsi_remove() {
	on 1 "vgreduce -qq vg $c $d && udevadm settle && dmsetup remove c d &&
		modprobe -r scsi_debug"
}
new_mirror() { on 1 lvcreate -qq -y -m1 -L"$1" -n data vg "${@:2}"; } # new_mirror MIB ARGUMENT...
remove() { on 1 lvremove -qq -f vg/data; }
fill() { # fill DEVICE OFFSET_KIB LENGTH_KIB
	on 1 "yes data | dd of=$1 bs=${3}k count=1 seek=$(($2 * 1024)) iflag=fullblock \
		oflag=direct,seek_bytes status=none"
}
has_data() { # the same
	on 1 "dd if=$1 bs=${3}k count=1 skip=$(($2 * 1024)) iflag=direct,skip_bytes status=none |
		tr -d '\\0' | wc -c" | grep -qvx 0
}
# Most pieces get data only in their middle, where no sample would find it.
scatter() { # scatter MIB
	on 1 "for ((i = 0; i < $1 * 256; i += 89)); do
		yes data | dd of=/dev/vg/data bs=4k count=1 seek=\$((i + 3)) iflag=fullblock \
			oflag=direct status=none; done 2> /dev/null; :"
}
discard() { on 1 "blkdiscard -f $* /dev/vg/data" 2> /dev/null; }
moved_kib() { on 1 cat "/sys/block/$1/stat" | awk '{ print int(($3 + $7) / 2) }'; }
# cheap_discard DISK KIB WHAT [OPTION...]: it reads and writes less than that on the disk.
cheap_discard() {
	local kib
	on 1 udevadm settle
	kib=$(moved_kib "$1")
	discard "${@:4}"
	kib=$(($(moved_kib "$1") - kib))
	echo "$3: $kib KiB"
	((kib < $2)) || problem "$3: $kib KiB were read or written"
}
are_equal() { check_legs vg/data || problem "$1: the legs differ"; }

arrays_vg a b
scsi_arrays 0

echo "== legs that take only small discards"
new_mirror 64 $a $b
wait_sync vg/data
scatter 8
cheap_discard ubdb 4096 "small discards" -o 4k
! has_data /dev/vg/data 4 8192 || problem "small discards have left data"
are_equal "small discards"

echo "== a leg that has passed its test moves to an array that ignores discards"
on 1 "pvmove -qq -i1 -n data $b $c"
scatter 16
discard
are_equal "after a move"
remove

echo "== a leg with segments, or stripes, on both kinds of array"
on 1 "lvcreate -qq -y -m1 --mirrorlog core -L8 -n data vg $a $b"
wait_sync vg/data
on 1 "lvextend -qq -L+8 vg/data $a $c"
wait_sync vg/data
discard -l 8M
scatter 16
discard
are_equal "two segments"
remove
on 1 "lvcreate -qq -y -m1 -i2 -I64k --mirrorlog core -L16 -n data vg $a $c $b $d"
wait_sync vg/data
scatter 16
discard
are_equal "stripes"
remove

echo "== both legs ignore discards"
new_mirror 64 $c $d
wait_sync vg/data
scatter 16
cheap_discard sda 40960 "the test of the legs" -l 2M
cheap_discard sda 2048 "ignored discards"
are_equal "ignored discards"
remove

echo "== the same during the first copy"
throttle 1
new_mirror 64 $c $d
discard -o 8M -l 2M
on 1 dd if=/dev/zero of=/dev/mapper/vg-data_mimage_0 bs=1M seek=60 count=4 oflag=direct status=none
fill /dev/mapper/vg-data_mimage_1 61448 2000
fill /dev/vg/data 64000 8
discard -o 60M -l 4M
! check_synced vg/data 2> /dev/null || problem "the first copy has ended too soon"
! has_data /dev/mapper/vg-data_mimage_1 61440 2560 || problem "the zeros were not copied"
on 1 cmp -i 60M /dev/mapper/vg-data_mimage_{0,1} || problem "a new mirror: the legs differ"
throttle 100
remove
scsi_remove

echo "== freed blocks are not zeros"
scsi_arrays 2
new_mirror 64 $a $c
wait_sync vg/data
scatter 16
cheap_discard sda 8192 "one leg with a pattern"
are_equal "one leg with a pattern"
remove
on 1 "blkdiscard -f -o 8M $c && blkdiscard -f -o 8M $d" 2> /dev/null
throttle 1
new_mirror 64 $c $d
on 1 cmirrorctl resync pause vg/data	# or the first copy would be counted too
written=$(on 1 cat /sys/block/sda/stat | awk '{ print $7 }')
discard -o 16M
! check_synced vg/data 2> /dev/null || problem "the first copy has ended too soon"
written=$((($(on 1 cat /sys/block/sda/stat | awk '{ print $7 }') - written) / 2))
((written < 12288)) || problem "a new mirror with a pattern: $written KiB were written"
throttle 100
on 1 cmirrorctl resync resume vg/data
wait_sync vg/data
are_equal "a new mirror with a pattern"
remove
scsi_remove

echo "== both legs zero large discards"
scsi_arrays 1
new_mirror 64 $c $d
wait_sync vg/data
scatter 16
fill /dev/vg/data 0 64
cheap_discard sda 16384 "large discards" -o 5k
! has_data /dev/vg/data 5 65531 || problem "large discards have left data"
has_data /dev/vg/data 4 1 || problem "data before a discard is gone"
are_equal "large discards"
remove
scsi_remove
arrays_remove
((!status)) || die "see the problems above"
