#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Conformance of the providers local, corosync and o2cb. Each capability that a provider declares
# must work, and each other one must be refused.
# long
# subjects: cluster heartbeat
# rig: bare --disks 6
. "$RIG_SRC/test/shell/lib/clu.sh"
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

has_cap() { ct_said 1 " caps .*\\b$1\\b"; }
is_refused() { ct 1 "$@" && ct_wait 1 10 " $1: (ENOTSUP|EOPNOTSUPP)"; }

# How node 2 leaves the group and enters it again.
corosync_leave() { ct 2 clean && ct_wait 2 60 ' end$'; }
corosync_enter() { ct_start 2 "${options[@]}"; }
o2cb_leave() { on 2 cmirrorctl region leave clutool && ct_view 2 10 usable=0; }
o2cb_enter() { on 2 cmirrorctl region join /dev/mapper/hb4; }

change_is() { [ "$provider" != o2cb ] || { ct 1 change "$1" && ct_wait 1 10 " change $*\$"; }; }

conform_membership() {
	local before
	has_cap 'membership quorum' || die "$provider has no membership"
	ct_settle "${nodes[@]}"
	[ ${#nodes[@]} -gt 1 ] || return 0
	before=$(ct_last_view 1)
	"${provider}_leave"
	ct_settle 1 3
	change_is 2 left
	"${provider}_enter"
	ct_settle 1 2 3
	change_is 2 returned
	[ "$(ct_last_view 1)" != "$before" ] || die "the view number has not changed"
}

messages() { ct_life "$1" | grep -o ' msg .*'; }
conform_multicast() {
	local n from
	has_cap multicast || { is_refused send text; return; }
	on_each "${nodes[*]}" 'printf "send m%d\n" {1..9} > /run/ct'
	for n in "${nodes[@]}"; do
		for from in "${nodes[@]}"; do ct_wait "$n" 20 "msg from=$from m9"; done
		[ "$(messages "$n")" = "$(messages 1)" ] || die "node $n has another order"
	done
}

conform_locks() {
	has_cap own || { is_refused own x; return; }
	ct 1 own x
	ct_wait 1 20 'owned x ok'
	[ ${#nodes[@]} -gt 1 ] || return 0
	ct 2 own x
	sleep 1
	fails ct_said 2 'owned x'
	ct 1 disown x
	ct_wait 2 20 'owned x ok'
}

conform_veto() {
	has_cap veto || return 0
	ct 1 veto on
	hb_says 1 'corosync-cfgtool -H' 'Could not shutdown'
	ct_wait 1 10 'may_stop no'
}

conform_fencing() {
	has_cap kill || is_refused kill 3
	has_cap prove || { is_refused prove 3; return; }
	ct 1 prove 1
	ct_wait 1 10 'prove: EINVAL'
	ct 1 prove 3
	[ ${#nodes[@]} -gt 1 ] || { ct_wait 1 10 'dead 3 ok'; return; }
	sleep 1
	fails ct_said 1 'dead 3'
	if has_cap kill; then ct 1 kill 3; else cut 3; fi
	ct_wait 1 60 'dead 3 ok'
	fails alive 3
	ct_settle 1 2
	change_is 3 failed
}

conform() { # conform PROVIDER NODES OPTION...
	local n part
	provider=$1 options=(-c "$1" "${@:3}")
	read -ra nodes <<< "$2"
	for n in $2; do ct_start "$n" "${options[@]}"; done
	ct_wait 1 30 'ready nodeid=1 '
	ct 1 caps
	ct_wait 1 10 ' caps '
	for part in membership multicast locks veto fencing; do
		"conform_$part"
		echo "$provider: $part conforms"
	done
}

hb_create
conform local 1 -l
ct_kill 1

on 1 cmirrorctl region create --lockspace clutool /dev/mapper/hb4
on_all "$hb_command /dev/mapper/hb4"
conform o2cb "1 2 3"
heal
start 3
hb_prepare 3
on 3 "$hb_command /dev/mapper/hb4"
ct_view 1 10 members=1,2,3
change_is 3 rebooted
hb_stop "1 2 3"
ct_wait 1 10 'lost cmirror-dlmd has stopped'

cluster_up
conform corosync "1 2 3" -l
