#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# A scrub keeps its progress and findings through a resize, a restart of clvmd and a node failure.
# It does not keep its mirror from being removed.
# subjects: scrub
# rig: trio-arrays
. "$RIG_SRC/test/shell/lib/scrub.sh"

scrub_stops() { grep -c 'vg/data: scrub stopped' "$RIG_DIR/log/syslog-1"; }
has_stopped_since() { (($(scrub_stops) > $1)); }

arrays_vg a b
mirror data 160M
wait_sync vg/data
leg_spoil data_mimage_1 2
leg_target data_mimage_1 8 144 'delay @ 2000 @ 0'
on 3 cmirrorctl scrub start vg/data
scrub_wait 3 data '.node == 1 and .percent >= 5 and .differing_bytes == 4096'
leg_spoil data_mimage_1 5	# only a scrub that starts again would find this
on 2 lvextend -L+8M vg/data
on 1 'pkill -KILL -x clvmd; sleep 1; clvmd'
scrub_wait 3 data ".state == \"running\" and .percent > $(scrub_get 3 data | jq .percent)"
crash_fenced 1
scrub_wait 3 data '.node == 2'
array_restore "$leg_array" 2
scrub_ends 3 data '.differing_bytes == 4096'
arrays_boot 1 a b
scrub_wait 1 data ".finished == $(scrub_get 3 data | jq .finished)"

leg_target data_mimage_1 8 144 'delay @ 2000 @ 0'
on 3 lvchange --syncaction check vg/data
scrub_wait 3 data '.state == "running"'
ctl_says 2 0 cancelled scrub cancel
scrub_is 3 data '.state == "idle" and .result == "differs"'

# Node 1's replica says that another node has finished this scrub: the fields are the state's
# started_id and finished_id.
on 3 cmirrorctl scrub start vg/data
scrub_wait 1 data '.state == "running"'
stops=$(scrub_stops)
on 1 'sed -Ei "s/^(([^,]*,){6})([^,]*),[^,]*/\1\3,\3/" /var/lib/cmirror/scrub/LVM-*'
wait_for 60 "the end of the overtaken scrub" has_stopped_since "$stops"
scrub_is 1 data '.state == "idle"'

bg 3 waiter cmirrorctl scrub start --wait vg/data
scrub_wait 3 data '.state == "running"'
on 2 lvremove -y vg/data
fails bg_wait waiter 30
has 'removed during the scrub' "$RIG_DIR/log/bg-waiter"
array_restore "$leg_array"

# Plain LVM runs a mirror on another node than the one that scrubs.
on 2 lvm.plain lvcreate -y --type mirror -m1 --alloc anywhere -L8M -n plain vg
wait_sync vg/plain 60 2
leg_spoil plain_mimage_1 5
syncaction 3 check plain '.differing_bytes == 4096'
on 2 lvremove -y vg/plain
arrays_remove
