#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A leg misses no write before some node has that failure on its local disk.
# long
# subjects: arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

state_dir() { on_each "$2" mount -o "remount,bind,$1" /var/lib/cmirror; }

outage_mirror 16M
on 1 lvchange -aey vg/data
block_write 1 old

echo "== a node that does not run the mirror stores the record"
state_dir ro 1
array_fail a
block_write 1 new
arrays_power_cycle a
check_refusal 1 'legs are stale' lvchange -aey vg/data
array_restore b
on 1 lvchange -asy vg/data
legs_wait 'current current'
block_is 2 new
wait_for 60 "clean metadata" metadata_is_clean

echo "== without any local disk, a healthy mirror starts, but no leg is dropped"
on 1 lvchange -an vg/data
state_dir ro "1 2"
on 2 lvchange -aey vg/data
array_fail b
bg 2 writer 'echo last | dd of=/dev/vg/data bs=4k seek=3072 conv=sync oflag=direct status=none'
wait_for 30 "the reason" on 2 'cmirrorctl status | grep "writes wait until some node can"'
check_refusal 1 'no node can note' vgchange --addtag x vg
bg_runs writer
state_dir rw 2
bg_wait writer 60
state_dir rw 1
array_restore b
on 2 lvchange -asy vg/data
legs_wait 'current current'
block_is 1 last
check_legs vg/data
arrays_remove
