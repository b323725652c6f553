# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Kills during the creation and removal of a snapshot. Sourced first.
. "$RIG_SRC/test/shell/lib/origins.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

# shellcheck disable=SC2034 # for change.sh
dead=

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
