# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes of an older release with heartbeat fencing, a snapshot and a stale leg. Sourced first.
. "$RIG_SRC/test/shell/lib/origins.sh"
hb_threshold=$((35 * RIG_EMULATED))	# corosync must decide within a third of the dead time
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

check_node_version() { # check_node_version NODE VERSION
	check_version "$1" "$2" "$2"
	check_daemons "$1" "$2" csnapd cmirror-dlmd
}

# Leaves both nodes writing to vg/data without array a. The snapshot vg/old is on array b.
release_degraded_up() {
	local n
	version_copy '1 2' release
	hb_create
	hb_start
	cluster_up
	for n in 1 2; do check_node_version $n release; done
	outage_mirror 32M
	load_start
	snapshot_take 2 old /dev/mapper/b
	array_fail a
	legs_wait 'failed current'
	mark_wait
	load_continues
}

# The writers use the first 8 MiB. A full copy would hide a log that was not understood.
stale_leg_returns() {
	local before kib
	resync_compare 0
	before=$(array_written_kib a)
	array_restore a
	healed_check
	kib=$(($(array_written_kib a) - before))
	((kib > 0 && kib < 16384)) || die "$kib KiB were copied to the stale leg"
}
