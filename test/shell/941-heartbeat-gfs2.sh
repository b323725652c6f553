#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# GFS2 under cmirror-dlmd: a node loses its network, power, heartbeat disks or daemon.
# long
# subjects: clients heartbeat latency
# rig: bare --disks 6
. "$RIG_SRC/test/shell/lib/heartbeat-failures.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"

fs_make() { on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 3 -J 8 -r 32 /dev/vg/data; }
fs_mount() { on "$1" mount -t gfs2 -o "noatime,statfs_quantum=$gfs2_quantum_s" /dev/vg/data /mnt; }
fs_recovered() { gfs2_replayed && on_all dmesg --clear; }
fs_check() { gfs2_fsck 1; }

failures_story
