# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes of an older release with a mirrored snapshot and a checkpoint. Sourced first.
#
# vg/data and its snapshot vg/snap are on arrays a and b. The inactive vg/single has a leg but no
# log on array c, so only a checkpoint can show that c was restored.
. "$RIG_SRC/test/shell/lib/restore.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

spare=d
outage_blocks=256
untouched_mib=8	# of vg/data, beyond the blocks of the writers

lv_sum() { on "$1" "set -o pipefail; dd if=/dev/vg/$2 bs=1M iflag=direct status=none | cksum"; }
checkpoint_sum() { on "$1" 'cksum /var/lib/cmirror/checkpoint-*'; }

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
	on 1 lvcreate -qq -y -m1 -L 4M --mirrorlog disk -n single vg /dev/mapper/{c,b,a}
	wait_sync vg/data
	wait_sync vg/single
	on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M seek=$untouched_mib count=12 oflag=direct \
		iflag=fullblock status=none
	snapshot_sum=$(lv_sum 1 data)
	on 2 lvcreate -qq -s -m1 -L 8M -n snap vg/data /dev/mapper/{a,b}
	legs_wait 'current current' vg/snap

	word_put 1 single 1 outdated
	snapshot_take c
	word_put 1 single 1 latest
	on 1 lvchange -an vg/single
	# A commit drops the comment from which the new build could learn the checkpoint again.
	on 1 vgchange -qq --maxphysicalvolumes 9 vg
	for n in 1 2; do old_checkpoint[n]=$(checkpoint_sum $n); done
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

# Array c goes back, and no node sees it fail. No old daemon runs, and the new ones have written no
# checkpoint. If they ignored the old one, both legs would stay current, with different data.
checkpoint_check() {
	local n
	# The data comes before the metadata, so that healing cannot overtake the restore.
	snapshot_restore c skip=5 seek=5
	on 1 'dd if=/dev/ubdc bs=1M count=32 iflag=direct status=none | grep -ac outdated' ||
		die "the leg on array c was not restored"
	for n in 1 2; do
		check_daemons $n current cmirrord clvmd
		[ "$(checkpoint_sum $n)" = "${old_checkpoint[n]}" ] ||
			die "node $n has replaced the checkpoint of the release"
	done
	snapshot_restore c count=5
	on 1 lvchange -asy vg/single
	word_check single 1 latest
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
