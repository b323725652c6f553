# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# rig-locks.sh heartbeat|controld DIR: one rig of test/bench/locks. Node 1 masters the resource;
# each node in turn locks and unlocks it. The two rigs take turns through the pipes in DIR.
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
daemon=$1 dir=$2 rounds=${CM_SAMPLES:-41}

hb_build_locks
if [ "$daemon" = heartbeat ]; then
	other=controld
	hb_create > /dev/null
	hb_start "1 2"
else
	other=heartbeat
	on_all '/host/rig/node/up 2 corosync && dlm_controld 2> /dev/null'
	wait_for 30 dlm_controld on_all 'dlm_tool status | grep "quorate 1"'
fi
on_all 'dlm_tool join bench > /dev/null'
bg 1 master /host/locks master bench
wait_for 10 "the null lock" hb_is_granted master

exec {mine}<> "$dir/$daemon.turn" {theirs}<> "$dir/$other.turn"
touch "$dir/$daemon.ready"
wait_for 120 "the other rig" test -e "$dir/$other.ready"
[ "$daemon" = heartbeat ] || echo >&"$theirs"
for n in 1 2; do
	for ((round = 0; round < rounds; round++)); do
		read -r -t 60 -u "$mine"
		on $n /host/locks rate bench >> "$dir/$daemon-$n"
		echo >&"$theirs"
	done
done
# Its shutdown would slow the other's last turn.
[ "$daemon" = controld ] || read -r -t 60 -u "$mine"
