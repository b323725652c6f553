#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The last node of a shutdown has no quorum, and still uses origins and their snapshots.
# Once it has lost a running node, it holds the reads of a snapshot until quorum returns.
# long
# breaks its node
# subjects: cluster snapshots
# rig: trio-arrays --disks 3
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/last-node.sh"

write() {	# LV FILE
	bg 3 "write-$1" dd if="/host/$2" of="/dev/vg/$1" bs=1M oflag=direct conv=fsync status=none
	bg_wait "write-$1" 20
}
holds() { on 3 cmp -n 1M "/dev/vg/$1" "/host/$2"; }
reads_are_held() { on 3 dmsetup message vg-exclusive 0 stats | has -E 'waiting=8[0-9] '; }

for file in old new; do head -c 1M /dev/urandom > "$RIG_DIR/$file"; done
vg_up
mirror shared 4M
on 3 lvcreate -qqy -aey -m1 -L 4M -n exclusive vg
for lv in shared exclusive; do
	wait_sync vg/$lv 60 3
	write $lv old
done
on 1 lvcreate -qq -s -m1 -L 4M -n shared-snap vg/shared
on 3 lvcreate -qq -s -m0 -L 4M -n exclusive-snap vg/exclusive

others_shut_down
for lv in shared exclusive; do
	write $lv new
	holds $lv-snap old
done
on 3 lvchange -aln vg/shared
for n in 1 2; do start $n; done
cluster_up
vg_up

fence_mode hold
crash 1 2
wait_for 40 "loss of quorum on node 3" no_quorum
# More reads than the kernel's window has slots, of chunks that it does not know to be copied.
bg 3 reads "seq 301 380 | xargs -P 80 -I @ \
	dd if=/dev/vg/exclusive-snap of=/dev/null bs=4k skip=@ count=1 iflag=direct status=none"
wait_for 60 'the held reads' reads_are_held
bg_runs reads

fence_mode ok
for n in 1 2; do start $n; done
cluster_up
vg_up
bg_wait reads 60
on 3 lvchange -aly vg/shared
for lv in shared exclusive; do
	holds $lv new
	holds $lv-snap old
done
on 3 lvchange -an vg/exclusive
