#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With 200 mirrors and one array down, the view fits 24 lines and names the array.
# It answers within 3 s while that array, and therefore lvs, hangs.
# long
# breaks its node
# subjects: health latency scale
# rig: pair-arrays --mem 1G --token 30000 --script-time 900 --disks 3
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

fits() { [ "$(fold -w 80 <<< "$view_text" | wc -l)" -le 24 ]; }
count='[.mirrors[].health] | group_by(.)[] | length, .[0]'

arrays_vg a b
domain east a
domain west b
udev_stop
mirrors_generate 200
bg 1 activation vgchange -qq -aly vg
bg_wait activation 400
view_wait 2 "verdict, ($count), .arrays[].mirrors" 'ok 200 in-sync 200 200' 200
time view_says 2 0 '^OK: 2 nodes, 2 arrays, 200 mirrors' cluster

echo '== the array hangs'
on_all dmsetup suspend --noflush --nolockfs a
bg 2 lvs lvs vg
view_wait 2 '.arrays[0].reach[]' 'hung hung'
time view_says 2 0 '^CRITICAL: array east: down, not responding on n1, n2; affects 200' cluster
fits
bg_runs lvs

echo '== it fails'
array_fail a
bg_wait lvs 120 > /dev/null
view_wait 2 "verdict, ($count)" 'critical array-down 200 leg-failed' 200
for n in 1 2; do
	time view_says $n 0 '^CRITICAL: array east: down, unreachable from n1, n2' cluster
	fits
done
trap - EXIT	# handing 200 mirrors over to plain LVM takes too long
crash 1 2
