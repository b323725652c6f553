# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# What must hold on every kind of array with two controllers and two LUNs. vg/data is on the first
# LUNs, and vg/second on the others. For "# rig: pair-san". Sourced first.
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

leg_failures() { cat "$RIG_DIR"/log/syslog-[12] | grep -c 'leg . has failed' || :; }

heals() {
	load_continues
	load_stop
	wait_for 150 "two current legs" legs_are 'current current'
	healed_check
	wait_for 150 "the second mirror" legs_are 'current current' vg/second
	wait_sync vg/second
	check_legs vg/second
	view_wait 1 verdict ok 90
}

arrays_are_found() {
	local array n
	for array in a b; do san_luns_add $array 2; done
	arrays_vg a a2 b b2
	for n in 1 2; do
		on $n cmirrorctl domain vg --json | jq -e '[.domains[] | .basis, (.pvs | length)] ==
			["reported", 2, "reported", 2]'
	done
	on 1 lvcreate -qq -y -m1 -L 16M -n data vg
	on 1 lvcreate -qq -y -m1 -L 4M -n second vg /dev/mapper/{a2,b2}
	view_wait 1 'verdict, (.arrays | length)' 'ok 2' 90
	on 1 cmirrorctl what-if "$(jq -r '.arrays[0].selector' "$RIG_DIR/log/view")" | has '2 of 2'
	# A LUN without a WWID would get a mark.
	head -c 4096 "$(san_pool a)/1" | fails has -a cmirror || die "the WWID did not suffice"
	on 1 'cmirrorctl doctor || :' | has '^ok  *queueing'
}

failover_costs_no_leg() {
	local controller before
	before=$(leg_failures)
	load_start
	for controller in 1 2; do
		san_controller_fail a $controller
		san_paths_wait a 1
		load_continues
		finishes 2 lvchange --addtag "failed$controller" vg/second
		san_controller_return a $controller
		san_paths_wait a 2
		load_continues
	done
	on 1 lvchange -qq --deltag failed1 --deltag failed2 vg/second
	heals
	[ "$(leg_failures)" = "$before" ] || die "a leg has failed"
}

# goes_on_without ARRAY
goes_on_without() {
	legs_wait "$(without "$1")"
	load_continues
	mark_wait
	finishes 2 dd if=/dev/zero of=/dev/vg/second bs=4k count=1 oflag=direct status=none
	finishes 1 lvs vg > /dev/null
	fails on 1 cmirrorctl health > /dev/null
}

# outage ARRAY 'FAULT ARGUMENT...' 'REMEDY ARGUMENT...'
outage() {
	echo "== $2"
	load_start
	$2
	goes_on_without "$1"
	$3
	heals
}

# The node has never been connected to the array, so its kernel does not reconnect.
boots_without_array() {
	san_kill b
	legs_wait 'current failed'
	mark_wait
	crash 2
	wait_for 90 "fencing of node 2" fenced 2
	arrays_boot 2
	on 2 vgchange -qq -aay vg
	load_start
	san_start b
	heals
}

stall_ends_at_deadline() {
	on 1 cmirrorctl policy vg --io-deadline 30
	outage_policy_tag=cmirror_io_deadline=30
	guards_wait 8
	outage b 'san_disks b hung' 'san_disks b ok'
	writers_latency_check '1 2' 40000
	outage a 'san_owner a none' 'san_owner a both'
	writers_latency_check '1 2' 40000
	echo "== with the deadline, a failover costs no leg either"
	failover_costs_no_leg
}
