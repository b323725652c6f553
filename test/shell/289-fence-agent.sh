#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The fence agent under load: it fails for long, and succeeds at last; it is late; it kills another
# node besides the one it was asked for; it kills the node again when that is just back.
# long
# subjects: cluster latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
gone() { on "$1" cmirrorctl status | has "$2(lost)"; }

fault_fence_mode() { # fault_fence_mode NODE SECS MODE: so, for so long
	local before start_ms
	start_ms=$(now_ms) before=$(fencings "$1")
	fence_mode "$3"
	crash "$1"
	dead="$dead $1"
	wait_for 60 "the loss of node $1" gone "$(first_node)" "$1"
	sleep "$2"
	[ "$(fencings "$1")" = "$before" ] || die "node $1 was fenced too early for this test"
	gone "$(first_node)" "$1" || die "node $1 is not shown as gone"
	fence_mode ok
	wait_for 60 "fencing of node $1" fenced_since "$1" "$before"
	fencing_ms=$(($(now_ms) - start_ms))
}

fault_wrong_one_too() { # fault_wrong_one_too NODE OTHER
	fence_mode hold
	crash "$1"
	wait_for 60 "the loss of node $1" gone "$2" "$1"
	crash "$2"
	fence_mode ok
	dead="$dead $1 $2"
}

fault_fenced_twice() { # fault_fenced_twice NODE
	die_of_power "$1"
	start "$1"
	bg "$1" up /host/rig/node/up 3
	# Who is no member again need not be fenced again.
	wait_for 60 "node $1 as a member" eval \
		"! alive $1 || on $1 dlm_tool status 2> /dev/null | has 'quorate 1'"
	! alive "$1" || die_of_power "$1"
	bg_wait up 5 > "$RIG_DIR/up" || :
}

mirror data 48M -R 4k
wait_sync vg/data
episode_table 'fence_mode 3 20 fail' 'fence_mode 1 12 "late 60"' 'wrong_one_too 3 1' \
	'fenced_twice 2'
