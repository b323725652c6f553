#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The path of one node to the log hangs. A change is refused before anybody is suspended for it. Who
# is suspended and cannot come back, because that node serves the log, comes back with the path.
# long
# subjects: changes latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

mirror data 40M --mirrorlog disk
wait_sync vg/data
writers_start /dev/vg/data 600 2048 50 "1 3"
on 2 dmsetup suspend vg-data_mlog
check_refusal 1 'n2: did not answer in time' lvextend -L+4M vg/data
on 2 dmsetup resume vg-data_mlog
on 1 pkill -TERM -x verify
on 3 pkill -TERM -x verify
writers_wait 60 "1 3"
writers_latency_check "1 3" 5000
for n in 1 3; do writers_check "$n" /dev/vg/data; done

# A write of node 2 to the log hangs, and it is the only one that has the mirror active.
on 1 dmsetup suspend --noflush vg-data
on 3 dmsetup suspend --noflush vg-data
on 2 "dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct status=none
	dmsetup suspend vg-data_mlog"
sleep 2
bg 1 resume1 dmsetup resume vg-data
bg 3 resume3 dmsetup resume vg-data
bg_wait resume1 90
bg_wait resume3 90
has 'activation refused' "$RIG_DIR/log/syslog-1" || die "node 1 was let in without the log"
on 2 dmsetup resume vg-data_mlog
write() {
	on_all "timeout $((5 * RIG_SLOW)) \
		dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct"
}
wait_for 90 "writes on all nodes" write
wait_sync vg/data

# It begins when all are ready: the last write to the log may land later, where nobody may be then.
line='clvmd.*: change vg/data: ready'
ready=$(said_count 2 "$line") log=$(get_lv 1 vg/data_mlog lv_uuid)
bg 1 change lvconvert --mirrorlog disk vg/data /dev/ubda
wait_for 60 "node 2 to be ready" said_more 2 "$line" "$ready"
on 2 "dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct status=none
	dmsetup suspend vg-data_mlog"
fails bg_wait change 120 || die "a change while the log hangs"
[ "$(get_lv 1 vg/data_mlog lv_uuid)" = "$log" ] || die "another log all the same"
on 2 dmsetup resume vg-data_mlog
wait_for 90 "writes on all nodes" write
wait_sync vg/data
step lvextend -L+4M vg/data
wait_sync vg/data
check_legs vg/data
