#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Copies write neither zeros over zeros nor data that a current leg has, and still equalize legs.
# long
# subjects: log module pvmove
# rig: pair-arrays --size 400M --script-time 1200
. "$RIG_SRC/test/shell/lib/outage.sh"

pv=/dev/mapper
log_kib=4096

# The disks are sparse files, like thin LUNs.
allocated_kib() { du -k "$RIG_DIR/mem/disk-$1" | awk '{ print $1 }'; }
at_most() { # at_most WHAT KIB LIMIT
	echo "$1: $2 KiB"
	(($2 <= $3)) || die "that is more than $3 KiB"
}
# allocates ARRAY KIB COMMAND...: and 1% of the mirror's 200 MiB.
allocates() {
	local before
	before=$(allocated_kib "$1")
	"${@:3}"
	wait_sync vg/data
	at_most "allocated on $1 by ${*:3}" $(($(allocated_kib "$1") - before)) $(($2 + 2048))
}
# scribble DEVICE SECTOR:COUNT...
scribble() {
	on 1 "for at in ${*:2}; do dd if=/dev/urandom of=$1 bs=\$((\${at#*:} * 512)) count=1 \
		seek=\$((\${at%:*} * 512)) iflag=fullblock oflag=direct,seek_bytes status=none
	done"
}
sum() {
	on 2 "set -o pipefail
		dd if=/dev/vg/data bs=1M count=64 iflag=direct status=none | cksum"
}
is_intact() {
	[ "$(sum)" = "$expected" ] || die "the data has changed"
	check_legs vg/data
}
returns() {
	array_restore "$1"
	legs_wait 'current current' "$2"
}

for array in a b c d; do fallocate -p -l "$RIG_SIZE" "$RIG_DIR/mem/disk-$array"; done
arrays_vg a b c d
allocates b $log_kib on 1 lvcreate -qq -m1 -L 200 -n data vg $pv/{a,b}
allocates b 0 on 1 lvextend -qq -L +40 vg/data

# 16 MiB, and single sectors at the edges of the units that are compared.
scribble /dev/vg/data 8192:32768 {65536,65791,66559,70001}:1
expected=$(sum)
before=$(array_written_kib b)
allocates c $((log_kib + 16384)) on 1 lvconvert -qq -b -m+1 vg/data $pv/c
at_most 'written to a current leg' $(($(array_written_kib b) - before)) 4096
is_intact

echo "== current legs that differ in data and in zeros"
scribble $pv/vg-data_mimage_1 {9000,65537,100127}:1 20000:16384
scribble $pv/vg-data_mimage_2 {9200,102400,491519}:1
on 1 cmirrorctl check --repair vg/data || :
wait_sync vg/data
is_intact

echo "== a leg with old data, a move and a replacement"
scribble $pv/vg-data_mimage_2 9000:1 65537:4096 491519:1
allocates c 0 on 1 lvchange -qq -y --resync vg/data
is_intact
on 1 lvconvert -qq -m-1 vg/data $pv/c
allocates d $((log_kib + 16384)) on 1 pvmove -qq -i1 $pv/b $pv/d
allocates b $log_kib on 1 lvconvert -qq -y -i1 --replace $pv/d vg/data $pv/b
is_intact

echo "== created while an array is away"
on 1 vgreduce -qq vg $pv/{c,d}
array_fail b
mark_wait
on 1 lvcreate -qq -y -m1 -L 120 -n new vg
allocates b $log_kib returns b vg/new
wait_for 60 "clean metadata" metadata_is_clean
arrays_remove
