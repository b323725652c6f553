#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# clvmd keeps the tables in step with the leg states. Node 1 has the module, and node 2 has not.
# long
# subjects: arrays
# rig: pair-arrays --module 1
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

is_suspended() { on 2 dmsetup info vg-data | has SUSPENDED; }
heals() {
	conditions_wait 'current current'
	layout_wait 2 ''
	wait_for 10 "the removal of the write-only device" on 2 '! dmsetup ls | grep -e -wo'
}

arrays_vg a b c
on 1 lvcreate -y -m1 -L 16M -n data vg /dev/mapper/{a,b,c}
wait_sync vg/data
format_is 2
heals

echo "== the first leg fails under writes; a refresh and a restart of clvmd keep the layout"
writers_start /dev/vg/data 600 1024 10
array_fail a
conditions_wait 'failed current'
layout_wait 2 2,1,0
block_write 2 degraded
on 1 lvchange --refresh vg/data
on 2 'pkill -KILL -x clvmd; dmsetup suspend --noflush --nolockfs vg-data; sleep 1; clvmd'
block_is 2 degraded
layout_is 2 2,1,0
on 2 lvm.plain lvs -a vg

echo "== a device without the PV's label is not taken back"
array_target a zero
sleep 6
conditions_are 'failed current'

echo "== the PV returns with another device number"
on_all "dmsetup rename a gone"
array_restore a
heals
on_all dmsetup remove --retry gone
on_all pkill -TERM -x verify
writers_wait 60
writers_check 1 /dev/vg/data
check_legs vg/data

echo "== only a flush fails, of which dm-mirror does not tell its log"
array_refuse_writes b 2
bg 2 flush sync /dev/vg/data
bg_wait flush 30
grep 'leg 1 has failed' "$RIG_DIR/log/syslog-2"
array_restore b 2
heals

echo "== an idle mirror notices a dead leg"
array_fail b
conditions_wait 'current failed'
layout_wait 2 1,0,0

echo "== a node without any current leg waits, even across a restart of both daemons"
array_fail a 2
wait_for 30 "the suspend" is_suspended
wait_for 30 "the reason" grep -q 'vg/data stays suspended.*reaches no current leg' \
	"$RIG_DIR/log/syslog-2"
bg 2 held dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct status=none
on 2 "pkill -KILL -f '^clvmd'; pkill -KILL -F /run/cmirrord.pid; sleep 1; cmirrord; clvmd"
block_write 1 alone
sleep 3
bg_runs held
array_restore a 2
bg_wait held 30
block_is 2 alone
array_restore b
heals
check_legs vg/data

echo "== plain LVM can deactivate it on one node"
on 2 lvm.plain lvchange -an vg/data
wait_for 20 "the removal of the log copies" check_inactive vg/data 2
on 2 lvchange -aly vg/data
on 1 lvchange -an vg/data
check_inactive vg/data "1 2"
arrays_remove
