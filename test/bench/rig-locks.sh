# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The rig's side of test/bench/locks. Node 1 masters the resource; each node in turn locks and
# unlocks it. Arguments: the daemons, in an order that cancels a drift of the machine's speed.
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
samples=${CM_SAMPLES:-7}

heartbeat_start() { hb_start "1 2"; }
heartbeat_stop() { hb_stop "1 2"; }
controld_start() {
	on_all '/host/rig/node/up 2 corosync && dlm_controld 2> /dev/null'
	wait_for 30 dlm_controld on_all 'dlm_tool status | grep "quorate 1"'
}
controld_stop() {
	local name
	for name in dlm_controld corosync; do on_all "pkill -x $name; pidwait -x $name || :"; done
}

measure() { # measure DAEMON
	local n
	on_all 'dlm_tool join bench > /dev/null'
	bg 1 master /host/locks master bench
	wait_for 10 "the null lock" hb_is_granted master
	for n in 1 2; do
		on $n "for i in {1..$samples}; do /host/locks rate bench; done" |
			tee -a "$RIG_DIR/$1-$n" | xargs echo "$1, node $n:"
	done
	on 1 pkill -x locks
	bg_wait master > /dev/null || :
	on_all 'dlm_tool leave bench > /dev/null'
}

median() { sort -n "$RIG_DIR/$1" | awk '{ v[NR] = $1 } END { print v[int((NR + 1) / 2)] }'; }
report() { # report NODE TITLE
	awk -v a="$(median "heartbeat-$1")" -v b="$(median "controld-$1")" -v title="$2" 'BEGIN {
		printf "%s: cmirror-dlmd %d/s, dlm_controld %d/s, ratio %.2f\n", title, a, b, a / b
		exit a / b < 0.95 }'
}

[ $# -gt 0 ] || set -- heartbeat controld controld heartbeat
hb_build_locks
hb_create > /dev/null
for daemon; do
	"${daemon}_start"
	measure "$daemon"
	"${daemon}_stop"
done
status=0
report 1 "local master" || status=1
report 2 "remote master" || status=1
[ $status = 0 ] || die "a ratio is below 0.95"
