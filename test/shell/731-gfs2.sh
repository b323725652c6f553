#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# GFS2 on a mirror, three nodes write files: a path fails, a disk dies and is replaced, a node dies
# and comes back, mirror and file system grow. Nothing that fsync() had promised is lost.
# long
# subjects: clients
# rig: trio --disks 5 --script-time 1200
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"

fs_make() { on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 3 -J 8 -r 32 /dev/vg/data; }
fs_mount() { on "$1" mount -t gfs2 -o noatime,statfs_quantum=$gfs2_quantum_s /dev/vg/data /mnt; }
fs_grow() {
	gfs2_replayed
	on 1 gfs2_grow /mnt
	gfs2_counts_add 1 2 3	# for df
}
fs_check() { gfs2_fsck 1; }

fs_story
