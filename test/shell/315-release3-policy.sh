#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All nodes of the third release lose power. The current build keeps their policy and scrub record,
# and completes a mirror that they created with an array missing.
# long
# release 6e8a77c
# subjects: policy releases
# rig: bare --module all --nodes 2 --two-node --script-time 1200
. "$RIG_SRC/test/shell/lib/release-policy.sh"

release_policy_up
arrays_power_cycle b
load_lost '1 2'
for n in 1 2; do check_version $n current current; done
on_all lvchange -aay vg/data vg/late
legs_wait 'failed current'
legs_wait 'current failed' vg/late
for n in 1 2; do stored_check $n; done

echo "== array a returns"
array_returns
stored_check 1
policy_create 2 new
check_handover
