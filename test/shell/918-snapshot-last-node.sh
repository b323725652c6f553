#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The last node of a shutdown has no quorum, and still writes origins that have snapshots.
# long
# breaks its node
# rig: --cluster --module all --token 10000
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/last-node.sh"

write() {	# LV FILE
	bg 3 "write-$1" dd if="/host/$2" of="/dev/vg/$1" bs=1M oflag=direct conv=fsync status=none
	bg_wait "write-$1" 20
}
holds() { on 1 cmp -n 1M "/dev/vg/$1" "/host/$2"; }

for file in old new; do head -c 1M /dev/urandom > "$RIG_DIR/$file"; done
vg_up
mirror shared 4M
on 3 lvcreate -qqy -aey -m1 -L 4M -n exclusive vg
for lv in shared exclusive; do
	wait_sync vg/$lv 60 3
	write $lv old
done
on 1 lvcreate -qq -s -m1 -L 4M -n shared-snap vg/shared
on 3 lvcreate -qq -s -L 4M -n exclusive-snap vg/exclusive

others_shut_down
for lv in shared exclusive; do write $lv new; done
left_cleanly 3
crash 3

for n in 1 2 3; do start $n; done
cluster_up
vg_up
for lv in shared exclusive; do
	on 1 lvchange -ay vg/$lv
	holds $lv new
	holds $lv-snap old
done
