#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# GFS2 on iSCSI with --fence-after: a node that alone loses all paths is fenced, and costs no leg.
# None is fenced when all lose them, even if they return one by one.
# long
# subjects: arrays cluster policy san
# rig: trio-arrays --san 2 --script-time 900 --disks 0
. "$RIG_SRC/test/shell/lib/outage.sh"
limit_s=40

append='date >> /mnt/fs/log && sync /mnt/fs/log'
paths_lose() {
	local array n
	for n; do for array in a b; do san_unplug $array "$n"; done; done
	for n; do for array in a b; do san_paths_wait $array 0 "$n"; done; done
}

outage_mirror 96M --nosync
on 1 mkfs.gfs2 -q -K -O -p lock_dlm -t rig:data -j 3 -J 8 -r 32 /dev/vg/data
on_all 'mkdir -p /mnt/fs && mount /dev/vg/data /mnt/fs'
on 1 'cmirrorctl doctor || :' | has 'policy vg --fence-after'
for bad in 19 3601 60s -1; do fails on 1 cmirrorctl policy vg --fence-after $bad; done
on 1 cmirrorctl policy vg --fence-after $limit_s | has "Fence after: *$limit_s s"
for n in 1 2 3; do
	wait_for 30 "the setting on node $n" \
		on $n "grep -E '\"fence_after\": ?$limit_s' /run/cmirror/inventory/vg.vg"
done
bg 3 writer "while $append; do sleep 0.1; done"

echo "== all nodes lose all paths"
paths_lose 1 2 3
sleep $((limit_s + 10))
for n in 1 2 3; do
	for array in a b; do san_plug $array $n; done
	sleep 5
done
on_all "$append"
legs_wait 'current current'
[ ! -s "$RIG_DIR/log/fence" ] || die "a node was fenced"

echo "== node 3 alone"
failures=$(grep -c 'leg . has failed' "$RIG_DIR/log/syslog-1") || :
began=$SECONDS
paths_lose 3
bg 1 user "$append"
wait_for $((limit_s + 60)) 'the fencing' fenced 3
((SECONDS - began >= limit_s)) || die "fenced after only $((SECONDS - began)) s"
bg_wait user 60
on_each '1 2' "$append"
echo "the others wrote again $((SECONDS - began)) s after the loss"
legs_wait 'current current'
[ "$(grep -c 'leg . has failed' "$RIG_DIR/log/syslog-1")" = "$failures" ] || die "a leg has failed"
bg_wait writer 10 || :
on_each '1 2' umount /mnt/fs
wait_sync vg/data
check_legs vg/data
on 1 fsck.gfs2 -n /dev/vg/data
