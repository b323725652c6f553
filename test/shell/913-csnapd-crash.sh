#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The snapshot server's node crashes at each step of a copy-out.
# long
# subjects: cluster snapshots
# rig: trio-arrays
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/csnap-failover.sh"

failover_setup
stop_at_each_step
crash 1
probes_wait_for_fencing
failover_check
