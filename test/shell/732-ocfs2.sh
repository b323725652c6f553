#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The story of 731 with OCFS2, on the DLM that lvmlockd uses, too. That stack is called pcmk, with
# or without Pacemaker.
# long
# subjects: clients
# rig: trio --disks 5 --script-time 1200
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"

stack_up() {
	on "$1" 'modprobe -a ocfs2 ocfs2_stack_user; echo pcmk > /sys/fs/ocfs2/cluster_stack'
}
fs_make() {
	stack_up 1
	ocfs2_make --cluster-stack=pcmk --cluster-name=rig
}
fs_mount() { stack_up "$1" && on "$1" mount -t ocfs2 -o noatime /dev/vg/data /mnt; }
fs_grow() { on 1 tunefs.ocfs2 -S /dev/vg/data; }
fs_check() { ocfs2_is_clean; }

fs_story
