#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# OCFS2 on fs/dlm under cmirror-dlmd: a node loses its network, power, heartbeat disks or daemon.
# long
# subjects: clients heartbeat latency
# rig: bare --disks 6
. "$RIG_SRC/test/shell/lib/heartbeat-failures.sh"

stack='modprobe -a ocfs2 ocfs2_stack_user && echo pcmk > /sys/fs/ocfs2/cluster_stack'
fs_make() { on 1 "$stack" && ocfs2_make --cluster-stack=pcmk --cluster-name=rig; }
fs_mount() { on "$1" "$stack && mount -t ocfs2 -o noatime /dev/vg/data /mnt"; }
fs_recovered() { on_all dmesg --read-clear | has 'End replay journal'; }
fs_check() { ocfs2_is_clean; }

failures_story
