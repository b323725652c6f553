#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A process or node dies while a snapshot is created or removed. All nodes end up with what the
# metadata says, no write fails, and no snapshot changes. CM_KILLS: "VICTIM:PHASE ..." (change.sh).
# long
# rig: --module all --script-time 1500
. "$RIG_SRC/test/shell/lib/origins.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

has_no_leftover() { ! on 3 lvs vg | has _newcow_; }

# killed VICTIM:PHASE: during the creation of vg/snap, or its removal if it exists.
killed() {
	local command=(lvcreate -s -n snap -L 12M vg/data) phase=${1#*:} names
	if [[ $(snapshots_listed) == *snap* ]]; then
		command=(lvremove -y vg/snap)
	else
		unset 'snapshot_sums[snap]'
		phase=${phase/committed/recommitted}	# the first commit allocates the store
	fi
	echo "$1: ${command[*]}"
	fault_change_killed "${1%:*}" "$phase" 0 "${command[@]}"
	wait_for 90 "recovery" stack_matches_metadata
	wait_for 60 "the cleanup" has_no_leftover
	read -ra names <<< "$(snapshots_listed)"
	snapshot_check "${names[@]}"
	load_continues
	snapshot_check "${names[@]}"
	# lvremove detaches the store in one commit, and frees it in another.
	[[ ${names[*]} == *snap* ]] || on 3 '! lvs vg/snap 2> /dev/null || lvremove -y vg/snap'
}

mirror data 8M
wait_sync vg/data
load_start
for kill in ${CM_KILLS:-commit1:suspended holder2:committed commit1:suspended holder2:committed \
	holder2:resumed clvmd1:suspended}; do
	killed "$kill"
done

echo "beside another snapshot"
snapshot_take 3 old
killed holder2:committed
killed holder1:suspended
killed leader:suspended

echo "autoactivation"
load_lost 1
start 1
cluster_up
vg_up
wait_for 90 "activation on node 1" stack_matches_metadata
snapshot_check old
load_stop "2 3"
writers_check 1 /dev/vg/data > /dev/null
