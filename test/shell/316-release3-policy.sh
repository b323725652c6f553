#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Nodes of the third release are upgraded one by one under verified writes, with a policy, a scrub
# record and a mirror that was created degraded. The new node creates one while the old is down.
# long
# release 6e8a77c
# subjects: policy releases
# rig: bare --module all --nodes 2 --two-node --script-time 1200
. "$RIG_SRC/test/shell/lib/release-policy.sh"

release_policy_up

echo "== node 1: tools and daemons"
version_copy 1 current
for daemon in cmirrord csnapd clvmd; do
	daemon_stop 1 $daemon
	on 1 $daemon
done
check_version 1 current release
load_continues
legs_wait 'failed current'
stored_check 1

echo "== both versions: array a returns, and each creates and scrubs a mirror"
load_stop
array_returns
for n in 1 2; do
	policy_create $n by$n
	wait_sync vg/by$n
	syncaction $n check by$n '.result == "clean"'
	scrub_wait $((3 - n)) by$n '.result == "clean"'
done

echo "== node 2 crashes, and boots the current version"
load_start
crash_fenced 2
load_lost 2
load_continues 1
policy_create 1 alone
arrays_boot 2 a b
wait_for 60 "activation on node 2" on 2 vgchange -aay vg
check_version 2 current current
load_stop 1
healed_check
stored_check 2
check_handover
