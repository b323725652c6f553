#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With eight busy loops and saturating I/O in each node, 100 health checks are OK and no node is
# fenced. A node that is then cut off from the storage is fenced all the same.
# CM_CHECKS_S ends the checks after that time, for a machine that others need too.
# long
# alone
# subjects: arrays cluster health
# rig: pair-arrays --script-time 900
# breaks its node
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

outage_mirror 32M
on 1 cmirrorctl policy vg --fence-after 20
view_wait 1 'verdict, .vgs[].fence_after' 'ok 20'
for n in 1 2; do
	bg $n "busy$n" 'loops=; for i in 1 2 3 4 5 6 7 8; do
		while :; do :; done &
		loops="$loops $!"
		while [ ! -e /run/calm ]; do
			dd if=/dev/zero of=/dev/vg/data bs=1M count=32 oflag=direct status=none
		done &
	done
	until [ -e /run/calm ]; do sleep 1; done
	kill $loops; wait'
done

began=$SECONDS
for n in 1 2; do
	bg $n "checks$n" "for i in \$(seq 50); do
		[ ! -e /host/enough ] || break
		cmirrorctl health --cluster || :
	done"
done
while bg_runs checks1 || bg_runs checks2; do
	[ $((SECONDS - began)) -lt "${CM_CHECKS_S:-99999}" ] || : > "$RIG_DIR/enough"
	sleep 1
done
said=$(cat "$RIG_DIR"/log/bg-checks[12])
echo "$(grep -c '^CMIRROR OK' <<< "$said") checks were OK in $((SECONDS - began)) s," \
	"$(grep -c 'is busy' <<< "$said" || :) of them with an older report"
on_all cat /proc/loadavg
[ ! -s "$RIG_DIR/log/fence" ] || die "a node was fenced"

began=$SECONDS
for array in a b; do array_fail $array 2; done
wait_for 60 'the fencing of node 2' fenced 2
echo "node 2 was fenced after $((SECONDS - began)) s"
on 1 touch /run/calm
bg_wait busy1 60
fails grep -v '^CMIRROR OK' <<< "$said"
legs_wait 'current current'
arrays_remove
