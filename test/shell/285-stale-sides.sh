#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Three nodes, each alone and without quorum: nobody is fenced, nobody recovers anything. When they
# meet again their DLMs cannot be merged, nor can what they know of the mirror: one stays, the
# others stop themselves or are fenced, and all is well when they are back.
# long
# subjects: cluster latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
alone() { on "$1" cmirrorctl dump | has "^members=$1\$"; }

# The first who returns gives the one that stayed quorum, and may be fenced for its former life.
all_back() {
	local n
	for n in $(rig_ids); do alive "$n" || start "$n"; done
	cluster_up
}

fault_no_quorum() {
	local n start_ms
	start_ms=$(now_ms)
	partition 1 2 3
	for n in 1 2 3; do wait_for 30 "node $n to be alone" alone "$n"; done
	[ "$(rig_live | wc -l)" = 3 ] || die "a node without quorum was stopped"
	heal
	wait_for 60 "the end of all but one" one_is_left
	dead=$(rig_ids | grep -vx "$(rig_live)" | xargs)
	wait_for 240 "all nodes" all_back
	fencing_ms=$(($(now_ms) - start_ms))
}

mirror data 48M -R 4k
wait_sync vg/data
episode no_quorum
