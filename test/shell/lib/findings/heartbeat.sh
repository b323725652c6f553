# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for fencing by disk heartbeat.
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

# Without a watchdog, node 2 awaits fencing for as long as a scenario needs.
heartbeat_prepare() {
	hb_create
	hb_start 1
	on 2 "cmirror-dlmd --no-watchdog ${hb_devices:?}"
}

finding_heartbeat() {
	hb_fail 3 1
	raised 'n1: the heartbeat on .*hb3 has failed'
	advises 'restore the device'
	hb_restore 3 1
	ended
}

finding_heartbeat_lost() {
	on 2 pkill -KILL -x cmirror-dlmd
	raised 'the heartbeat shows n2 as awaiting-fencing'
	consult 1 'cmirrorctl region' 'n2 .*awaiting-fencing'
	consult_doctor 1 'n2.*fenc'
	crash 2
	ended 'warning node-down'
	node_return
}
