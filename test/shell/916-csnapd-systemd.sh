#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With systemd and a snapshot of a mirror: the server is killed, restarted, shut down and booted.
# long
# subjects: snapshots systemd
# rig: pair --systemd
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/csnap.sh"

checksum() {
	on "$1" 'set -o pipefail
		dd if=/dev/vg/s1 bs=1M iflag=direct status=none | md5sum'
}
becomes_standby() { wait_for 60 "a standby on node $1" value_is "$1" 1 role standby; }

mirror data 16M --nosync
on 1 lvcreate -s -n s1 -L 20M vg/data
# Each snapshot makes corosync larger, and so a likelier victim.
on_all 'grep -x -e -1000 /proc/$(pgrep -ox corosync)/oom_score_adj'
before=$(checksum 1)
server=$(value 1 1 server)
other=$((3 - server))
writers_start /dev/vg/data 600 2048 5 "$other"

on "$server" systemctl kill -s KILL csnapd
wait_for 30 "the takeover" value_is "$other" 1 role server
becomes_standby "$server"
on "$other" systemctl restart csnapd
becomes_standby "$other"
value_is "$server" 1 role server

shut_down "$server"
went_down_well "$server"
in_order "$server" 'Stopped '{cmirror-active,clvmd,csnapd,cmirrord,dlm}.service
value_is "$other" 1 role server
boot "$server"
units_active "$server" csnapd cmirror-active
becomes_standby "$server"

on "$other" pkill -x verify
writers_wait 60
writers_check "$server" /dev/vg/data
for node in 1 2; do equal "$(checksum "$node")" "$before"; done
nobody_fenced
on 1 lvremove -y vg/s1
