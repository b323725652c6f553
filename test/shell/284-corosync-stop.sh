#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# corosync is asked to stop: refused while a mirror is active on that node, in words, and nobody's
# writes notice. And a cluster that is switched off, one node after the other: the last one has no
# quorum, and writes back what its file systems hold.
# long
# subjects: cluster
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/last-node.sh"
refusals() { grep -c 'cluster software wants to stop: refused' "$RIG_DIR/log/syslog-2" || :; }
ask_to_stop() { on 2 'timeout 10 corosync-cfgtool -H' || :; }

mirror data 16M
wait_sync vg/data
before=$(refusals)
writers_start /dev/vg/data 3600 1024 100
load_continues
ask_to_stop
writers_finish
[ "$(refusals)" -gt "$before" ] || die "cmirrord has not refused"
on 2 pgrep -x corosync > /dev/null || die "corosync has stopped all the same"
check_active vg/data "1 2 3"
for n in 1 2 3; do writers_check $n /dev/vg/data; done

others_shut_down
on 3 'timeout $((20 * RIG_SLOW)) dd if=/dev/urandom of=/dev/vg/data bs=1M count=8 seek=4 \
	oflag=direct status=none'
is_clear() {
	on 3 cmirror-logdump show /dev/mapper/vg-data_mlog_mimage_0 | has -E '^to copy +0 of'
}
wait_for 60 "the clearing of the last node's dirty bits" is_clear
start 1
start 2
cluster_up
vg_up
