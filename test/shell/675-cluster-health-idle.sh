#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The cluster's health follows inactive mirrors and stopped VGs, and planned changes raise no alarm.
# long
# subjects: health latency
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

# view_stays FILTER VALUE: for longer than between two probes.
view_stays() {
	local end=$((SECONDS + 7))
	while [ $SECONDS -lt $end ]; do view_is 2 "$@"; sleep 0.3; done
}

# two_create: a second VG, which both nodes have listed and only node 1 has started.
two_create() {
	on 1 vgcreate -qq --shared two /dev/mapper/c
	on 2 vgchange -qq --lock-start two
	wait_for 30 'the lists of VGs' on_all grep -q '"two"' /run/cmirror/inventory/shared
	on 2 vgchange -qq --lock-stop two
	view_wait 2 'verdict, .arrays[2].reach.n2' 'ok unused'
}

arrays_vg a b c
domain east a
domain west b
on 1 lvcreate -y -aey -m1 -n idle -L 8M vg /dev/mapper/{a,b}
view_wait 2 'verdict, lv("idle").health, .arrays[].name' 'ok in-sync east west /dev/mapper/c'

echo '== a PV is removed'
on 1 'vgreduce -qq vg /dev/mapper/c && pvremove -qq /dev/mapper/c'
view_stays verdict ok

echo '== a mirror is deactivated in sync, and another one during its first copy'
on 1 'lvchange -an vg/idle && lvchange -aey vg/idle && lvchange -an vg/idle'
view_stays verdict ok
resync_compare 0
array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset 300" 1
on 1 'lvcreate -y -aey -m1 -n half -L 160M vg && cmirrorctl resync pause vg/half &&
	lvchange -an vg/half'
view_stays '.health != "ok"' true
array_restore b 1
resync_compare 1
view_wait 2 verdict 'warning inactive-unsynced'
on 1 lvremove -qq vg/half
view_wait 2 verdict ok

echo '== the extents of a PV hang and fail, but its label and metadata work'
array_sectors=$((array_sectors - 2048)) \
	array_target extents "linear /dev/ubda $((array_offset + 2048))"
on_all "printf '%s\n' '0 2048 linear /dev/ubda $array_offset' \
	'2048 $((array_sectors - 4096)) linear /dev/mapper/extents 0' \
	'$((array_sectors - 2048)) 2048 zero' | dmsetup load a && dmsetup resume a"
on 2 dmsetup suspend --noflush --nolockfs extents
view_wait 2 verdict 'unknown vg-unknown' 60
array_fail extents
view_wait 2 'verdict, (.summary | test("cannot be read"))' 'warning inactive-unsynced true'
array_restore a
on_all dmsetup remove --retry extents

echo '== the log of an inactive mirror is reset'
on 1 vgchange -qq --addtag reread vg
view_wait 2 verdict ok
# Without the pause, the copy can finish before --resync returns.
on 1 'lvchange -aey vg/idle && cmirrorctl resync pause vg/idle && lvchange -y --resync vg/idle &&
	lvchange -an vg/idle'
view_wait 2 verdict 'warning inactive-unsynced' 20
on 1 lvchange -aey vg/idle
wait_sync vg/idle
on 1 lvchange -an vg/idle

echo '== a VG and its PV are removed'
two_create
on 1 'lvcreate -qq -an -Zn -l1 -n kept two'
# shellcheck disable=SC2016 # expanded in the node
on 1 'vgremove two < <(sleep 20 2>&-) &> /tmp/asked &
	until grep -q "y/n" /tmp/asked; do sleep 0.2; done
	kill -KILL $!; sleep 2; ! pgrep -f "^vgremove two$"'
on 1 'vgremove -qq -f two && pvremove -qq /dev/mapper/c'
view_stays verdict ok

echo '== plain LVM removes a VG'
two_create
on 1 lvm.plain vgremove -qq two
view_wait 2 'verdict, .vgs[].name' 'ok vg'

echo '== a node boots without the storage of a VG, which then disappears everywhere'
two_create
crash_fenced 2
arrays_boot 2 a b
view_wait 1 'verdict, .summary' 'warning vg-missing n2: no PV of VG two is visible'
on 1 'vgchange -qq --lock-stop two && dmsetup remove --retry c'
view_wait 2 'verdict, .problems[].nodes' 'warning vg-missing n1 n2'
view_health 2 1 'cmirrorctl dismiss two'
fails on 2 cmirrorctl dismiss vg
on 2 cmirrorctl dismiss two
view_is 1 verdict ok
array_create c

echo '== an array is taken offline and switched off while no mirror is active'
on 1 cmirrorctl leg offline @east
view_wait 2 'verdict, lv("idle").health' 'warning array-offline inactive'
array_fail a
view_stays verdict 'warning array-offline'
view_health 2 1 'offline and unreachable.*cmirrorctl leg online @east'
array_restore a
on 1 cmirrorctl leg online @east
view_wait 2 'verdict, lv("idle").health' 'ok inactive' 90
arrays_remove
