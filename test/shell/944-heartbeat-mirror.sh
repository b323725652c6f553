#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror without a fence agent. corosync and the heartbeat keep the same side of a partition, even
# where the votes favor the smaller side, and a node that loses only corosync is fenced.
# long
# subjects: heartbeat
# rig: bare --disks 6
. "$RIG_SRC/test/shell/lib/aux.sh"
hb_threshold=$((35 * RIG_EMULATED))	# corosync must decide within a third of the dead time
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

# Node 3 has quorum by itself.
cluster_start() { # cluster_start NODES
	on_each "$1" sed -i 's/name: n3/&\n\t\tquorum_votes: 3/; /expected_votes/d' \
		/etc/corosync/corosync.conf
	cluster_up
}

acknowledged() { grep -c '^a ' "$RIG_DIR/log/bg-write$1" || :; }
has_written() { [ "$(acknowledged "$1")" -gt "$2" ]; }
writes() { wait_for 60 "writes of node $1" has_written "$1" $(($(acknowledged "$1") + 20)); }

lose() { # lose NODES COMMAND...
	local n
	writers_start /dev/vg/data 600 1024 20
	for n in $(rig_live); do writes "$n"; done
	hb_forget_logs
	"${@:2}"
	wait_for 20 "a new corosync membership" on 3 \
		'corosync-cmapctl -g runtime.members.1.status | grep -w left'
	on 3 lvm.plain vgchange -qq --addtag "after$SECONDS" vg
	grep -q 'is fenced$' "$RIG_DIR/log/syslog-3" || die "a lock was granted before fencing"
	for n in $1; do
		hb_wait_log 3 "cluster rig: n$n failed and is fenced"
		fails alive "$n"
		wait_for 10 "the merge of node $n" grep -q "bits of n$n are merged" \
			"$RIG_DIR"/log/syslog-*
		bg_wait "write$n" > /dev/null || :
	done
	writes 3
	on_all pkill -TERM -x verify
	writers_wait 60 "$(rig_live)"
	wait_sync vg/data
	writers_check 3 /dev/vg/data
	check_legs vg/data
}

hb_create
hb_start
cluster_start "1 2 3"
[ "$(on 1 ps -o cls=,rtprio= -C corosync,cmirror-dlmd | uniq | wc -l)" = 1 ] ||
	die "corosync can keep cmirror-dlmd from feeding the watchdog"
on 1 vgcreate -qq --shared vg /dev/ubd{a,b,c}
on_all vgchange -qq --lock-start vg
mirror data 16M
wait_sync vg/data
hb_says 2 'cmirrorctl status' '^cmirror running [0-9]+ n1 n2 n3$'

echo "corosync hangs on node 1"
lose 1 on 1 pkill -STOP -x corosync
hb_boot 1
cluster_start 1
on 1 'vgchange -qq --lock-start vg && lvchange -asy vg/data'

echo "a partition"
lose "1 2" cut 3
fails grep -s fenced "$RIG_DIR/log/fence"
