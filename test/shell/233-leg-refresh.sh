#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With a core log, a leg fails on one node while it writes: the write waits. While it fails no table
# is loaded anew, neither by clvmd itself nor on demand. The leg comes back, and clvmd loads the
# table anew: the write ends well and the legs are the same.
# long
# subjects: arrays changes latency
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 16M --mirrorlog core
wait_sync vg/data
table=$(on 2 dmsetup table vg-data_mimage_1)
leg_is() { # leg_is TABLE: noflush, as the mirror's own suspends are
	on 2 "dmsetup suspend --noflush vg-data_mimage_1
		echo '$1' | dmsetup load vg-data_mimage_1 && dmsetup resume vg-data_mimage_1"
}
health() { on 2 dmsetup status vg-data | grep -E " $1 "; }

leg_is "0 32768 error"
bg 2 write dd if=/dev/urandom of=/dev/vg/data bs=4k count=4 oflag=direct
wait_for 10 "a failed leg" health AD
bg_runs write
new_tables() {
	grep -c 'clvmd.*: refresh vg/data: done, with a new table' "$RIG_DIR/log/syslog-2" || :
}
sleep 7
bg_runs write
[ "$(new_tables)" = 0 ] || die "$(new_tables) new tables while the leg fails"
begin=$SECONDS
check_refusal 1 'n2: vg-data_mimage_1 .*still fails' lvchange --refresh vg/data
[ $((SECONDS - begin)) -lt "$(latency_limit 20)" ] || die "refused after $((SECONDS - begin)) s"
leg_is "$table"
bg_wait write 20
on 1 lvchange --refresh vg/data
wait_for 10 "both legs" health AA
wait_sync vg/data
check_legs vg/data
