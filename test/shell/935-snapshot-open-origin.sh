#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An open origin with an open snapshot changes its mode, name, size and legs. The snapshot keeps its
# size and contents, whether csnapd, dm-snapshot or plain LVM ran it first.
# long
# subjects: changes pvmove snapshots
# rig: pair-arrays --script-time 2400
. "$RIG_SRC/test/shell/lib/modes.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

snapshot_begin() {
	guest_start data
	on 1 lvcreate -s -m0 -l 100%ORIGIN -n snap vg/data /dev/mapper/d
	bg_open 1 reader '< /dev/vg/snap' 'exec sleep 3600'
	sum=$(sum_of snap) block=1024
}
# change COMMAND [NODE]: afterwards that node overwrites a new chunk, and reads the snapshot.
change() {
	echo "== $1"
	on 1 "$1"
	on "${2:-2}" dd if=/dev/urandom of=/dev/vg/data bs=4k seek=$((++block)) count=1 \
		oflag=direct conv=nocreat status=none
	same "$(sum_of snap "${2:-2}")" "$sum" "the snapshot"
	guest_continues data
}
snapshot_end() {
	same "$(sum_of snap)" "$sum" "the snapshot"
	health_wait
	guest_stop data
	on 1 pkill -xf 'sleep 3600'
	bg_wait reader || :
	on 1 lvremove -y vg/data
	no_devices
}

mirror_origin() {
	on 1 lvcreate -y -m1 -L 8M -n data vg /dev/mapper/{a,b}
	snapshot_begin
	change 'lvchange -aey vg/data && lvchange -ay vg/data' 1
	fails on 2 lvchange -aly vg/data
	change 'lvchange -asy vg/data'
	on 2 'lvrename vg/snap old && lvrename vg/data disk && lvchange -pr vg/old'
	on_all 'cmirrorctl status | grep -q "^vg/old  *vg/disk "'
	on_all '! dmsetup ls | grep -E "data|snap"'
	same "$(on 1 blockdev --getro /dev/vg/old)" 1 "read-only"
	change 'lvrename vg/disk data && lvrename vg/old snap'
	change 'lvextend -L 24M vg/data'
	on 2 dd if=/dev/urandom of=/dev/vg/data bs=3M seek=2 count=6 oflag=direct status=none
	on 2 'lvchange -aln vg/data && lvchange -aly vg/data'
	check_refusal 1 'cannot be reduced' lvreduce -f -L 16M vg/data
	wait_sync vg/data
	change 'pvmove -i 1 -n data /dev/mapper/a /dev/mapper/c'
	change 'lvconvert -y -i 1 -m2 vg/data /dev/mapper/a'
	change 'lvconvert -y -m0 vg/data'
	change 'lvconvert -y -i 1 --type mirror -m1 vg/data'
	snapshot_end
}

late_store() {
	on 1 lvcreate -y -aly -m1 -L 8M -n data vg /dev/mapper/{a,b}
	snapshot_begin
	scatter data
	array_fail d 2
	on 2 lvchange -aly vg/data
	fails sum_of snap 2
	array_restore d 2
	health_wait
	change 'lvchange -asy vg/data'
	snapshot_end
}

without_csnapd() {
	on 1 lvcreate -y -aey -m1 -L 8M -n data vg /dev/mapper/{a,b}
	on 1 pkill -x csnapd
	wait_for 30 "the end of csnapd" on 1 '! pgrep -x csnapd'
	snapshot_begin
	check_refusal 1 'csnapd is not running' lvchange -asy vg/data
	change csnapd 1
	change 'lvchange -asy vg/data'
	snapshot_end
}

linear_origin() {
	on 1 lvcreate -y -L 8M -n data vg /dev/mapper/a
	snapshot_begin
	change 'lvchange -asy vg/data' 1
	on 2 lvchange -asy vg/data
	fails on 1 lvchange -aey vg/data
	change 'lvextend -L 12M vg/data'
	change 'pvmove -i 1 -n data /dev/mapper/a /dev/mapper/c'
	on 2 lvchange -an vg/data
	change 'lvchange -aey vg/data' 1
	fails on 2 lvchange -asy vg/data
	change 'lvchange -asy vg/data' 1
	on 2 lvchange -asy vg/data
	change 'lvconvert -y -i 1 --type mirror -m1 vg/data /dev/mapper/b'
	check_synced vg/data 2
	snapshot_end
}

seventeen() {
	local i
	on 1 lvcreate -y -aey -m1 -L 8M -n data vg /dev/mapper/{a,b}
	snapshot_begin
	for i in {2..16}; do on 1 lvcreate -qq -s -m0 -l 1 -n "s$i" vg/data; done
	on 1 lvchange --addtag cmirror_accept=exclusive-only vg/data
	change 'lvcreate -s -m0 -l 1 -n s17 vg/data' 1
	check_refusal 1 'at most 16' lvchange -asy vg/data
	change 'lvremove -y vg/s2 && lvchange -asy vg/data'
	snapshot_end
}

arrays_vg a b c d
parts=$(sample_rows 2 mirror_origin late_store without_csnapd linear_origin seventeen)
for part in ${CM_PARTS:-$parts}; do $part; done
arrays_remove
