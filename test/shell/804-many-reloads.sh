#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Many mirrors lose a leg together, and a reload survives a kill of clvmd.
# long
# subjects: arrays scale
# rig: pair-arrays --module 1
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

count=${CM_MIRRORS:-8}
degraded_count_is() { [ "$(on 2 dmsetup table | grep -c ' layout=')" = "$1" ]; }

reloads_kill() { # reloads_kill PHASE MS
	local action
	for action in offline online; do
		bg 2 killer "chrt -f 1 atphase vg-data $* pkill -KILL -f '^clvmd' &&
			sleep 1 && clvmd"
		wait_for 10 "the killer" on 2 pgrep -x atphase
		on 1 cmirrorctl leg $action /dev/mapper/a
		bg_wait killer 60
		[ $action = online ] || layout_wait 2 2,1,0
		wait_for 30 "the end of the reload" on 2 '! ls /run/cmirror/clvmd/*.reload'
	done
	conditions_wait 'current current'
	layout_wait 2 ''
}

arrays_vg a b
on 1 "vgchange -qq -s 1M vg; for name in data \$(seq -f m%g 2 $count); do
	lvcreate -qq -y -m1 --nosync -Zn -L 2M -R 512k -n \$name vg || exit; done"

echo "== $count mirrors"
array_fail a
on 2 'time (ls /dev/vg/* | xargs -P0 -I@ dd if=/dev/zero of=@ count=1 oflag=direct status=none)'
wait_for 30 "degraded tables" degraded_count_is "$count"
array_restore a
wait_for 90 "complete tables" degraded_count_is 0
wait_for 90 "metadata without a missing PV" check_stock vg
on 1 "lvremove -qq -y \$(seq -f vg/m%g 2 $count)"

echo "== clvmd and its workers are killed during reloads"
on 1 dd if=/dev/zero of=/dev/vg/data bs=1M count=2 oflag=direct status=none
reloads_kill reloading 0
# dm-mirror does not survive a kill while its suspend waits for a write (hazard L20).
writers_start /dev/vg/data 600 256 10
reloads_kill suspended 0
reloads_kill suspended 20
on_all pkill -TERM -x verify
writers_wait 60
writers_check 1 /dev/vg/data
check_legs vg/data
arrays_remove
