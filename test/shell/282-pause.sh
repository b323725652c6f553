#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node stands still under load, the coordinator or another: for less than the token nobody
# notices; for longer it is fenced, and what it would do when it wakes up it cannot do any more.
# long
# subjects: cluster latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
mirror data 48M -R 4k
wait_sync vg/data
for n in 1 3; do
	episode pause $n 2
	[ -z "${dead// /}" ] || die "dead after two seconds: $dead"
done
episode pause 1 12
[ "${dead// /}" = 1 ] || die "node 1 is to be fenced; dead: $dead"
episode_joiner=3
episode pause 2 12
