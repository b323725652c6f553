#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An array with two LUNs answers reads, while its writes crawl or hang. Neither an idle node nor an
# idle LUN may then leave a commit waiting under the VG lock.
# long
# subjects: arrays module stalls
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

writes_delay() { # writes_delay ARRAY MS
	array_target "$1" "delay /dev/ubd$1 $array_offset 0 /dev/mapper/under-$1 $array_offset $2"
}

arrays_vg a b c
on 1 lvcreate -y -m1 -L 8M -n data vg /dev/mapper/{a,b}
wait_sync vg/data
stalls_prepare b c
on 1 cmirrorctl policy vg --io-deadline $deadline_s
guards_wait 4

writes_delay b $(((deadline_s + 4) * 1000))
writes_delay c 0
array_hang c
soon 2 "$(block_write new 1)"
hidden_wait 1
for tag in one two three; do
	soon 1 "lvchange --addtag $tag vg/data && lvchange --deltag $tag vg/data"
	sleep 5
done
mark_wait

array_continue c
writes_delay b 0
legs_wait 'current current'
deadline_remove
wait_for 60 "clean metadata" metadata_is_clean
check_legs vg/data
stalls_remove
