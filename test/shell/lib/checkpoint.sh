# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# A restore that only the checkpoint of an older release can show. Sourced first.
#
# The inactive vg/single has a leg but no log on array c. Disk d keeps an earlier state of c.
. "$RIG_SRC/test/shell/lib/restore.sh"

spare=d

checkpoint_sum() { on "$1" 'cksum /var/lib/cmirror/checkpoint-*'; }

single_create() {
	on 1 lvcreate -qq -y -m1 -L 4M --mirrorlog disk -n single vg /dev/mapper/{c,b,a}
	wait_sync vg/single
}

checkpoint_prepare() {
	word_put 1 single 1 outdated
	snapshot_take c
	word_put 1 single 1 latest
	on 1 lvchange -an vg/single
	# A commit drops the comment from which the new build could learn the checkpoint again.
	on 1 vgchange -qq --maxphysicalvolumes 9 vg
}

# Before the first daemon of the current build starts.
checkpoint_note() {
	local n
	for n in 1 2; do old_checkpoint[n]=$(checkpoint_sum $n); done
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
		[ "$(checkpoint_sum $n)" = "${old_checkpoint[n]}" ] ||
			die "node $n has replaced the checkpoint of the release"
	done
	snapshot_restore c count=5
	on 1 lvchange -asy vg/single
	word_check single 1 latest
}
