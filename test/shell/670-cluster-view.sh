#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The cluster view shows LVs that are active elsewhere or nowhere, and its health is not OK while an
# array, a daemon or a node fails.
# long
# subjects: dbus health latency policy pvmove scrub snapshots
# rig: trio-arrays
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/dbus.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

view_wait 2 verdict 'warning no-vg'
arrays_vg a b c
domain east a
domain west b
view_wait 2 'verdict, .arrays[].name' 'ok east west /dev/mapper/c'
for lv in data idle own; do on 1 lvcreate -y -m1 --nosync -n $lv -L 8M vg /dev/mapper/{a,b}; done
on 1 'lvchange -an vg/idle && lvchange -aey vg/own'
on 1 'lvcreate -qq -n plain -L 8M vg /dev/mapper/c && lvchange -asy vg/plain'
on 1 lvcreate -qq -s -n snap -L 4M vg/plain /dev/mapper/c
view_wait 2 'verdict, (.mirrors[] | .health, .exclusive, .active_on), .snapshots[].health' \
	'ok in-sync false n1 n2 n3 inactive false in-sync true n1 ok'
view_says 2 0 'vg/own +in-sync .* on n1; east current, west current' cluster --all
view_health 2 0 '^CMIRROR OK - 3 nodes, 3 arrays, 3 mirrors; 1 array only assumed .*; '\
'2 LVs unmirrored .* \| problems=0'
on 1 lvchange -an vg/plain
view_wait 2 'verdict, (.snapshots[] | .origin, .health)' 'ok vg/plain inactive'

echo '== a mirror is deactivated during its first copy'
resync_compare 0
array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset 300" 1
on 1 'lvcreate -y -aey -m1 -n half -L 160M vg /dev/mapper/a /dev/mapper/b &&
	cmirrorctl resync pause vg/half && lvchange -an vg/half'
array_restore b 1
resync_compare 1
# Both legs of a new mirror have every write, so only the bitmap shows it.
view_wait 2 'verdict, lv("half").legs[].state' 'warning inactive-unsynced inactive inactive'
on 3 lvchange -aey vg/half
view_wait 2 'lv("half").health' in-sync 90
on 3 lvchange -an vg/half
view_wait 2 'verdict, lv("half").health' 'ok inactive'
on 1 lvremove -qq vg/half

echo '== a scrub'
on 1 lvcreate -y -m1 -n bad -L 4M vg /dev/mapper/{a,b}
wait_sync vg/bad
on 1 dd if=/dev/urandom of=/dev/mapper/vg-bad_mimage_1 bs=4k count=1 oflag=direct status=none
on 1 cmirrorctl scrub start vg/bad
view_wait 2 'verdict, (lv("bad").scrub | .result, .time > 0)' 'critical scrub differs true'
on 1 lvremove -qq -f vg/bad

echo '== a policy'
on 1 cmirrorctl policy --mirrors 1 vg
view_wait 2 'verdict, .problems[].lvs, .vgs[].mirror_free_bytes > 0' \
	'warning policy store-at-risk vg/plain vg/snap true'
on 1 cmirrorctl policy --mirrors 0 vg
view_wait 2 verdict ok

echo '== D-Bus'
dbus_up 2
diff <(on 2 busctl -j call $NAME $TOP/Manager $NAME.Manager GetClusterView |
	jq '.data[0] | fromjson | del(.time)') <(jq 'del(.time)' "$RIG_DIR/log/view")
dbus_down

echo '== all nodes ask at once'
on_all 'seq 4 | xargs -P 4 -I @ cmirrorctl health --cluster'

echo '== one node loses an array, and the asking node runs no mirror'
on 2 lvchange -aln vg/data
array_fail a 1
on 1 dd if=/dev/zero of=/dev/vg/own bs=4M count=1 oflag=direct status=none
view_wait 2 'verdict, .arrays[0].reach[], (lv("own") | .health, (.map | test("^9+0+$")))' \
	'critical array-unreachable unreachable ok ok leg-failed true'
view_health 2 2 'array east: unreachable from n1; affects 3 mirrors'
array_restore a 1
view_wait 2 verdict ok 90
view_is 2 '[.events[] | select(.subject == "vg/own")] | any(.text == "leg 0: failed")' true
wait_for 60 'clean metadata' check_stock vg

echo '== maintenance'
on 1 cmirrorctl leg offline @west
view_wait 2 'verdict, .arrays[1].state' 'warning array-offline offline'
view_health 2 1 'cmirrorctl leg online @west'
on 1 cmirrorctl leg online @west
view_wait 2 verdict ok 90
wait_for 60 'clean metadata' check_stock vg

echo '== a move'
on 1 'cmirrorctl resync rate 64K vg/own && pvmove -b -n own /dev/mapper/b /dev/mapper/c'
view_wait 2 '.moves[] | .name, .from, .to, .state, .percent < 100, .left_seconds > 0' \
	'vg/own west /dev/mapper/c copying true true'
view_says 2 0 'vg/own +copying +west to /dev/mapper/c on n1' cluster
on 1 pvmove --abort
view_wait 2 'verdict, .moves' ok

echo '== silent and stopped daemons'
signal 3 STOP clvmd
view_health 2 3 'n3: no answer'
view_health 3 3 'n3: clvmd is busy or hangs'
view_is 2 '.nodes[].state, lv("idle").health' 'up up unknown unknown'
signal 3 CONT clvmd
view_wait 2 verdict ok
signal 2 STOP cmirrord
view_health 1 3 'n2: cmirrord does not answer'
signal 2 CONT cmirrord
for daemon in csnapd cmirrord clvmd; do
	signal 2 KILL $daemon
	view_wait 1 'any(.problems[]; .text == "n2: '$daemon' is not running")' true
	fails on 2 cmirrorctl health --cluster
	on 2 $daemon
	view_wait 1 verdict ok
done

echo '== a node awaits fencing, so lvs hangs'
fence_mode fail
crash 3
view_says 2 0 '^Nodes: .*n3 unknown' cluster
view_wait 2 verdict 'critical node-lost'
bg 2 lvs lvs vg
view_health 2 2 'n3: left the cluster, awaiting fencing; affects 1 mirror'
bg_runs lvs
fence_mode ok
bg_wait lvs 90
view_wait 2 'verdict, .nodes[2].state' 'warning node-down not-redundant down'
arrays_boot 3 a b c
view_wait 2 verdict ok 60
on 1 lvremove -qq -f vg/plain
arrays_remove
