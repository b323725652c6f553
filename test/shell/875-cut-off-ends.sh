#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node that has lost all arrays writes again when they return, although udev never answers.
# long
# subjects: arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

outage_mirror 32M
mirror idle 8M --nosync
on 1 lvchange -aln vg/idle
# Only the mirrors' events are lost, as when udev has killed a worker that hung in its read.
rule=/run/udev/rules.d/94-lose-cookie.rules
on 1 "mkdir -p ${rule%/*}; echo 'ENV{DM_NAME}==\"vg-data|vg-idle\", ENV{DM_COOKIE}=\"\"' > $rule
	udevadm control --reload"
bg 1 activation lvchange -aly vg/idle

echo "one operation does not block the next"
load_start
on 1 lvchange --refresh vg/data
on 1 lvchange --refresh vg/data
on 1 lvextend -qq -L +4M vg/data
wait_sync vg/data

echo "both arrays refuse the writes of node 1"
array_refuse_writes a 1
legs_wait 'failed current'
array_refuse_writes b 1
sleep 30
fails on 1 cmirrorctl health
for array in a b; do array_restore $array 1; done
legs_wait 'current current'
load_continues
load_stop
healed_check

echo "an activation that udev does not confirm is undone"
fails bg_wait activation 90
grep 'udev has not created /dev/vg/idle' "$RIG_DIR/log/bg-activation"
fails on 1 dmsetup info vg-idle
on 1 "rm $rule; udevadm control --reload"
wait_for 30 "the removal of all cookies" on 1 '! dmsetup udevcookies | grep -q ^0x'
on 1 lvchange -aly vg/idle

echo "a deactivation that udev does not confirm leaves no link"
on 1 'udevadm settle && udevadm control --stop-exec-queue && lvchange -aln vg/idle'
fails on 1 test -L /dev/vg/idle
on 1 'udevadm control --start-exec-queue && udevadm settle'
arrays_remove
