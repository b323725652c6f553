# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for the findings of snapshots.

# snapshot_create SIZE [PV]: vg/extra.
snapshot_create() {
	on 1 lvcreate -qq -s -m0 -L "$1" -n extra vg/data "${2:-/dev/mapper/a}"
	cp "$RIG_DIR"/word-{data,extra}
}

finding_snapshot_filling() {
	snapshot_create 4M
	on 1 dd if=/dev/zero of=/dev/vg/data bs=256k seek=16 count=13 oflag=direct status=none
	raised 'the snapshot is 8.% full' 1
	follow 1 lvextend
	ended
}

finding_snapshot_invalid() {
	snapshot_create 4M
	rewrite data
	raised 'the snapshot is invalid' 1
	follow 1 lvremove
	ended
	rm "$RIG_DIR/word-extra"
}

finding_snapshot_suspect() {
	snapshot_create 12M
	rewrite data
	leg_spoil data_mimage_0 1
	on 1 cmirrorctl scrub start --wait --repair --from /dev/mapper/b vg/data
	raised 'may hold data of a damaged leg' 1
	follow 1 'cmirrorctl dismiss'
	ended
}

finding_snapshot_unknown() {
	snapshot_create 12M
	daemon_end 2 KILL csnapd
	raised 'csnapd is not running, so writes' 2
	follow 2 systemctl
	ended
	rewrite data 2
}

finding_snapshot_store_failed() {
	spare_add
	snapshot_create 12M /dev/mapper/c
	device_hang '1 2' c
	rewrite_start data
	raised 'its store hangs' "$(ctl_get 1 "\$all.snapshots[0].server")"
	consult "$(problem_get 'nodes[0][1:]')" journalctl 'store has hung'
	advises 'restore the paths to the PVs of vg/extra'
	on_all dmsetup resume c
	rewrite_wait
	ended
	spare_remove
}

finding_snapshot_no_server() {
	snapshot_create 12M
	daemon_end 1 TERM csnapd
	ctl_wait 2 "\$all.snapshots[0].server_name" n2
	on 1 csnapd
	view_wait 1 verdict ok
	fence_mode fail
	crash 2
	raised 'no connection to a snapshot server' 1
	wait_for 30 'the reason in the log' grep 'server on n2 has left' "$RIG_DIR/log/syslog-1"
	consult 1 journalctl 'the server on n2 has left'
	advises fencing
	fence_mode ok
	ended 'warning node-down'
	rewrite data
	node_return
}

finding_exclusive_only() {
	local tag=cmirror_accept=exclusive-only
	on 1 'lvchange -aey vg/data && for i in {1..16}; do
		lvcreate -qq -s -m0 -l1 -n s$i --addtag many vg/data || exit; done'
	check_refusal 1 "neither migrate.*--addtag $tag vg/data" lvcreate -s -l1 vg/data
	on 1 'udevadm settle; lvchange -an vg/data'
	check_refusal 1 "$tag" lvcreate -s -m0 -l1 vg/data
	on 1 "lvchange --addtag $tag vg/data && lvcreate -qq -s -l1 -n last vg/data &&
		lvchange --deltag $tag vg/data"
	raised 'vg/data.*it has 17 snapshots'
	follow 1 lvchange
	ended
	on 1 "lvremove -qq -y @many vg/last && lvchange --deltag $tag vg/data &&
		lvchange -ay vg/data"
}
