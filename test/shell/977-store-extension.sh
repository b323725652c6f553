#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Writes wait for the extension of a full store, so a snapshot is lost only if none can come.
# CM_SNAPSHOTS: how many snapshots the guest has that overwrites its disk.
# long
# subjects: snapshots
# rig: pair-arrays --size 640M --script-time 900
. "$RIG_SRC/test/shell/lib/extension.sh"

count=${CM_SNAPSHOTS:-16}

snapshots_take() { on 1 "for s in $*; do lvcreate -qq -s -L 4M -n \$s vg/data || exit; done"; }

extension_begin
on 1 'cmirrorctl policy vg --mirrors 1 --io-deadline 30 && lvcreate -qq -y -L 20M -n data vg'
word_fill data old 20

echo "== a guest overwrites its disk at full speed"
on 1 lvchange -aey vg/data
mapfile -t days < <(seq -f day%g "$count")
snapshots_take "${days[@]}"
on 1 "time $(overwrite_command 0 20)"
for name in "${days[@]}"; do store_is_on "$name" a b; done
snapshots_end 20 "${days[@]}"
on 1 lvchange -asy vg/data

echo "== both nodes write while clvmd restarts"
snapshots_take waits
daemon_stop 1 clvmd
bg 1 first "$(overwrite_command 0 10)"
bg 2 second "$(overwrite_command 10 10)"
wait_for 30 "the finding" eval "{ on 2 cmirrorctl health || :; } | grep 'wait for its extension'"
cluster_up
bg_wait first 100
bg_wait second 100
word_check vg/waits old 20 2
snapshots_end 20 waits

echo "== an array is away"
snapshots_take degraded
array_fail b
on 2 "$(overwrite_command 0 20)"
array_restore b
all_healed
store_is_on degraded a b
snapshots_end 20 degraded

echo "== a store gives up its mirror only when the last extent of an array is gone"
snapshots_take tight
extents_leave 1 b
on 1 "$(overwrite_command 0 7)"
store_is_on tight a b
on 1 "$(overwrite_command 7 7)"
store_is_on tight a
word_check vg/tight old 20

echo "== without any room, it overflows before the limit of the wait"
on 1 lvremove -qq -y vg/tight
on 1 'lvcreate -qq -s -m0 -L 4M -n doomed vg/data && lvextend -qq -l +100%FREE vg/filler_b'
on 1 "$(overwrite_command 0 20)"
same "$(lost)" doomed "the lost snapshots"
logged 'vg/doomed is not extended: its VG has no room'
on 1 lvremove -qq -y vg/doomed vg/filler_b

echo "== likewise with the extension off"
snapshots_take unwanted
extension_set 100
on 2 "$(overwrite_command 0 20)"
same "$(lost)" unwanted "the lost snapshots"
logged 'vg/unwanted is not extended: lvm.conf turns that off'

extension_end
