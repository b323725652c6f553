# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes of an older release with a mirrored snapshot and a checkpoint. Sourced first.
#
# vg/data and its snapshot vg/snap are on arrays a and b.
. "$RIG_SRC/test/shell/lib/checkpoint.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

outage_blocks=256
untouched_mib=8	# of vg/data, beyond the blocks of the writers

lv_sum() { on "$1" "set -o pipefail; dd if=/dev/vg/$2 bs=1M iflag=direct status=none | cksum"; }

check_node_version() { # check_node_version NODE DAEMONS MODULE
	check_version "$@"
	check_daemons "$1" "$2" csnapd
}

# Leaves both nodes writing to vg/data.
release_snapshot_up() {
	local n
	version_copy '1 2' release
	cluster_up
	for n in 1 2; do check_node_version $n release release; done
	arrays_vg a b c
	on 1 lvcreate -qq -y -m1 -L 20M -n data vg /dev/mapper/{a,b}
	single_create
	wait_sync vg/data
	on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M seek=$untouched_mib count=12 oflag=direct \
		iflag=fullblock status=none
	snapshot_sum=$(lv_sum 1 data)
	on 2 lvcreate -qq -s -m1 -L 8M -n snap vg/data /dev/mapper/{a,b}
	legs_wait 'current current' vg/snap

	checkpoint_prepare
	checkpoint_note
	load_start
	snapshot_check
}

# Each node causes a new exception, and reads the snapshot's first contents.
snapshot_check() {
	local n
	for n in 1 2; do word_put $n data $((untouched_mib++)) changed; done
	for n in 1 2; do
		[ "$(lv_sum $n snap)" = "$snapshot_sum" ] || die "vg/snap has changed on node $n"
	done
}

# Ends a test, when no writer runs.
release_snapshot_end() {
	healed_check
	snapshot_check
	legs_wait 'current current' vg/snap
	wait_for 60 "equal legs of the snapshot" check_legs vg/snap
	on 1 lvremove -qq -y vg/snap vg/single
	check_handover
}
