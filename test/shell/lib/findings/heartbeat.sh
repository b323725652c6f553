# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for fencing by disk heartbeat.
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

heartbeat_prepare() {
	hb_create
	hb_start
}

finding_heartbeat() {
	hb_fail 3 1
	raised '(n1|fencing): the heartbeat on .*hb3 has failed'
	advises 'restore the device'
	hb_restore 3 1
	ended
}

finding_heartbeat_lost() {
	# Without a watchdog, node 2 awaits fencing until it is reset by hand.
	crash 2
	view_wait 1 verdict 'warning node-down' 60
	hb_command="cmirror-dlmd --no-watchdog ${hb_devices:?}" node_return
	view_wait 1 'lv("data") | .health, .active_on' 'in-sync n1 n2'
	on 2 pkill -KILL -x cmirror-dlmd
	raised 'n2 is not fenced yet'
	on 1 cmirrorctl region status | has 'n2 .*awaiting-fencing'
	advises 'reset it'
	crash 2
	ended 'warning node-down'
	node_return
}
