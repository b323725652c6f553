#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Clocks on the wall jump, forwards and backwards, while all write, one dies, and its marks are
# copied: nothing here goes by them.
# long
# subjects: cluster latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
jump() { on "$1" "date -s '$2' > /dev/null"; }

fault_clocks_jump() {
	jump 1 '3 hours ago'
	jump 2 'now + 1 year'
	jump 3 'now + 2 days'
	sleep 3
	fault_coordinator_dies
	jump 2 '2 years ago'
	jump 3 '1 hour ago'
}

fault_daemons_and_clocks() {
	daemon_stall 2 4
	for when in '1 day ago' 'now + 2 days' '3 hours ago'; do
		daemon_kill 2
		jump 2 "$when"
		daemon_start 2
		jump 1 "$when"
		sleep 1
	done
}

mirror data 48M -R 4k
wait_sync vg/data
episode clocks_jump
episode daemons_and_clocks
