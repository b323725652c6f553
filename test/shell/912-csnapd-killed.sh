#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The snapshot server is killed at each step of a copy-out.
# long
# subjects: snapshots
# rig: trio-arrays
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/csnap-failover.sh"

failover_setup
stop_at_each_step
daemon_end 1 KILL
check_no_takeover
# A read of the origin is cancelled, and so does not delay the takeover.
released=$(date +%T.%3N)
at 1 release data2 flush3 commit4
probes_wait "$released" "the last write"
at 1 release read1
on 1 csnapd
wait_for 30 "node 1 to reconnect" all_are 1 connected 1
failover_check
