#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Commands that are started at once all succeed, and health stays good: CM_AT_ONCE activations and
# deactivations on one node, and CM_CHANGES_AT_ONCE other commands, half of them on each node.
# CM_PARTS selects the parts.
# long
# subjects: activation commands health scale
# rig: pair-arrays --mem 1500M --size 260M --token 30000 --script-time 3600 --disks 2
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"

count=${CM_AT_ONCE:-40} changes=${CM_CHANGES_AT_ONCE:-20} alarms=0

# It rightly warns of the generated mirrors that have never been active.
health_is_good() {
	local said
	said=$(on "$1" cmirrorctl health --cluster) && return
	[[ $said == *'no node has a record of its current legs | problems=1;'* ]] && return
	echo "$said"
	return 1
}

# at_once NODES COUNT COMMAND: runs it for each @ from 1 to COUNT. The nodes share the numbers.
at_once() {
	local n began=$SECONDS looks=0 step
	step=$(wc -w <<< "$1")
	for n in $1; do
		bg "$n" "crowd$n" "seq $n $step $2 | xargs -P 0 -I @ $3"
	done
	while bg_runs crowd1 || bg_runs crowd2; do
		for n in 1 2; do
			${judge:-health_is_good} $n || ((++alarms))
		done
		[ -n "${judge-}" ] || ((++looks))
		sleep 2
	done
	for n in $1; do bg_wait "crowd$n"; done
	echo "$2 times $3 on node $1: $((SECONDS - began)) s," \
		"$looks checks of health, $alarms alarms so far"
}
active_are() {
	local n found
	found=$(for n in 1 2; do on $n dmsetup ls | grep -cE '^vg-[mc][0-9]+\s' || :; done | xargs)
	[ "$found" = "$*" ] || die "the nodes run $found mirrors instead of $*"
}

part_local() {
	at_once 1 "$count" 'lvchange -aly vg/m@'
	active_are "$count" 0
	at_once 1 "$count" 'lvchange -aln vg/m@'
	active_are 0 0
}

part_cluster() {
	at_once '1 2' "$changes" 'lvchange -asy vg/m@'
	active_are "$changes" "$changes"
	at_once '1 2' "$changes" 'lvchange -an vg/m@'
	active_are 0 0
}

part_changes() {
	# Health reports a new or extended mirror until it is in sync.
	judge=: at_once '1 2' "$changes" 'lvcreate -qq -y -m1 -l1 -n c@ vg'
	active_are "$changes" "$changes"
	judge=: at_once '1 2' "$changes" 'lvextend -qq -l+1 vg/c@'
	wait_for 120 "good health" health_is_good 1
	at_once '1 2' "$changes" 'lvcreate -qq -s -l2 -n s@ vg/c@'
	at_once '1 2' "$changes" 'lvremove -qq -y vg/c@'
	active_are 0 0
}

# Node 1 always has a command that wants the VG lock.
part_beside() {
	local began
	bg 1 stream "seq $((2 * changes)) | xargs -P 0 -I @ \
		lvcreate -qq -y -an -Zn -m1 -l1 -n b@ vg"
	while bg_runs stream; do
		began=$SECONDS
		on 2 'lvchange -aly vg/m1 && lvextend -qq -l+1 vg/m1 && lvchange -aln vg/m1'
		echo "node 2 started, extended and stopped a mirror in $((SECONDS - began)) s"
	done
	bg_wait stream
}

# Unlike commands, these reach clvmd all together.
part_requests() {
	on 1 python3 -c 'import socket
clients = [socket.socket(socket.AF_UNIX) for _ in range(60)]
for client in clients:
    client.connect("/run/cmirror/clvmd.sock")
    client.sendall(b"request text=\"vg-starting vg\"\n")
for client in clients:
    print(client.makefile().read())' | grep -c '^code=0$' | has -x 120
}

on 1 vgcreate -qq --shared --metadatasize 8m vg /dev/ubd{a,b}
on 2 vgchange -qq --lock-start vg
mirrors_in_sync=1 mirrors_generate "$count"
wait_for 120 "good health" health_is_good 1
for part in ${CM_PARTS:-requests local cluster changes beside}; do "part_$part"; done
((alarms == 0)) || die "health was not good $alarms times"
aux_vgs_remove
