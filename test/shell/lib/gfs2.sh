# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Keeps a fault of GFS2 out of a test in which a node dies, so that fsck finds no wrong sum. On
# any disk, in Linux 6.1 (fs/gfs2/recovery.c, update_statfs_inode()):
#
#   n1 replays the journal of n3, and adds n3's counts of free blocks and inodes to the statfs file.
#      It takes no lock for that, so the block stays in its cache.
#   n2 adds its own counts, as every node does every 30 s.
#   n1 adds its own, to the block in its cache: those of n2 are lost, "The statfs file is wrong".
#
# So no node adds its counts unasked, and after a replay the node that made it is the first.

gfs2_quantum_s=3600	# for the mount option statfs_quantum

# For what is mounted without that option. The timer that runs has to end once more.
gfs2_counts_rest() {
	on_all "echo $gfs2_quantum_s > /sys/fs/gfs2/*/tune/statfs_quantum"
	sleep 32
}

gfs2_counts_add() { on_each "$*" 'echo 1 > /sys/fs/gfs2/*/statfs_sync'; } # gfs2_counts_add NODE...

gfs2_replayer() {
	local n
	for n in $(rig_live); do
		! on "$n" dmesg | has 'Updated master statfs' || { echo "$n"; return; }
	done
	return 1
}

# After the one death of a test, and before any node unmounts.
gfs2_replayed() {
	wait_for 60 "the replay of a journal" gfs2_replayer || return
	gfs2_counts_add "$(gfs2_replayer)"
}

# A node that dies after an unlink leaves the inode for a later allocation to reclaim, and fsck
# counts it as free. Passes only if such inodes explain all that fsck has said on stdin.
gfs2_has_only_unlinked() {
	awk '/bitmap says 2 \(other\) but FSCK saw 0 \(free\)$/ { unlinked++; next }
		/^dinodes:/ { surplus = $2 - surplus; next }
		/^(Initializing|Validating|Level 1|\(level 1 passed|Starting|Reconciling)/ { next }
		/ complete|statfs|^(blocks|free):|^$/ { next }
		/left inconsistent$|count inconsistent:/ { next }
		{ other++ }
		END { exit !unlinked || other || surplus != -unlinked }'
}

# gfs2_fsck NODE: checks vg/data after a node's death.
gfs2_fsck() {
	local said status=0
	said=$(on "$1" fsck.gfs2 -n /dev/vg/data 2>&1) || status=$?
	echo "$said"
	[ $status = 0 ] || gfs2_has_only_unlinked <<< "$said"
}
