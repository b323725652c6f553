#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# dlm_controld fences with fence_mpath. The fenced node runs on, but completes no write. A node that
# loses its key while it is still a member waits. Nothing is lost, and the mirror heals by itself.
# long
# subjects: arrays cluster san
# rig: bare --san 2 --token 20000 --script-time 900
devices=/dev/mapper/a,/dev/mapper/b

# tgtd does not implement PREEMPT AND ABORT, so the agent gets an mpathpersist that sends PREEMPT.
install /dev/stdin "$RIG_DIR/mpathpersist" <<-'END'
	#!/bin/bash
	exec /sbin/mpathpersist "${@/#--preempt-abort/--preempt}"
END
agent_args="devices=$devices mpathpersist_path=/host/mpathpersist power_timeout=120"
cat > "$RIG_DIR/fence.conf" <<-END

	device mpath /usr/sbin/fence_mpath $agent_args
	connect mpath node=1 plug=1
	connect mpath node=2 plug=2
	connect mpath node=3 plug=3
END

# agent NODE ACTION KEY
agent() { on "$1" "printf '%s\n' $agent_args action=$2 plug=$3 | fence_mpath"; }

fencing_configure() {	# NODE
	on "$1" "set -e; /host/rig/node/san
		sed -i '/^defaults/a reservation_key 0x$1' /etc/multipath.conf
		multipathd reconfigure
		sed -i /^fence_all/d /etc/dlm/dlm.conf; cat /host/fence.conf >> /etc/dlm/dlm.conf"
	agent "$1" on "$1"
}

# writes_stop NODE OTHER_NODES
writes_stop() {
	local held
	load_continues "$2"
	held=$(load_count "$1")
	sleep 20
	load_continues "$2"
	[ "$(load_count "$1")" = "$held" ] || die "node $1 completes writes without a key"
}

for n in 1 2 3; do fencing_configure $n; done
cluster_up
. "$RIG_SRC/test/shell/lib/outage.sh"
outage_mirror 24M

echo "== node 1, which coordinates and holds the reservations, leaves the membership"
load_start
cut 1
wait_for 120 "fencing of node 1" grep -qE 'fence result 1 .*result 0' "$RIG_DIR"/log/dlm-[23]
writes_stop 1 '2 3'
for array in a b; do
	check_refusal 1 'Invalid exchange' \
		dd if=/dev/zero of=/dev/mapper/$array bs=1M seek=200 count=1 oflag=direct
done
outage_nodes='2 3' legs_are 'current current'
crash 1
load_lost 1
heal
start 1
fencing_configure 1
cluster_up
on 1 vgchange -qq --lock-start vg
wait_for 90 "activation on node 1" on 1 test -b /dev/vg/data
load_stop '2 3'
healed_check

echo "== node 3 loses its key while it is a member"
load_start
agent 2 off 3
writes_stop 3 '1 2'
legs_are 'current current'
on 1 cmirrorctl status | has 'n3 is excluded by a SCSI reservation'
agent 3 on 3
load_continues
load_stop
healed_check
arrays_remove
