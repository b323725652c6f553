#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The snapshot server is partitioned at each step of a copy-out, and writes on until it is fenced.
# long
# subjects: cluster snapshots
# rig: trio-arrays
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/csnap-failover.sh"

failover_setup
fence_mode hold
stop_at_each_step
partition "2 3" 1
at 1 signal CONT
at 1 release read1 data2 flush3 commit4
check_no_takeover
wait_for 10 "node 1 to lose quorum" all_are 1 problem "no quorum"
fence_mode ok
probes_wait_for_fencing
fence_killed 1
failover_check
