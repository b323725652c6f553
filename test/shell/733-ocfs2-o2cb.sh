#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The story of 731 with OCFS2 on its own stack, o2cb. Its heartbeat is on the mirror: all nodes
# write one region every two seconds, and one whose write waits for a minute stops itself.
# long
# subjects: clients
# rig: trio --disks 5 --script-time 1200
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"

stack_up() {
	on "$1" "set -e
		[ ! -d /sys/kernel/config/cluster/rig ] || exit 0
		modprobe -a ocfs2 ocfs2_stack_o2cb ocfs2_dlmfs
		echo o2cb > /sys/fs/ocfs2/cluster_stack
		mkdir -p /dlm /etc/ocfs2
		mount -t ocfs2_dlmfs none /dlm
		o2cb add-cluster rig
		for n in 1 2 3; do o2cb add-node --ip $RIG_NET\$n --number \$n rig n\$n; done
		o2cb register-cluster rig"
}
fs_make() { stack_up 1 && ocfs2_make; }
fs_mount() { stack_up "$1" && on "$1" mount -t ocfs2 -o noatime /dev/vg/data /mnt; }
fs_grow() { on 1 tunefs.ocfs2 -S /dev/vg/data; }
fs_check() { ocfs2_is_clean; }

[ "$RIG_IP" = 4 ] || skip "o2cb knows IPv4 only"
fs_story
on_all 'o2cb unregister-cluster rig && umount /dlm && rm /etc/ocfs2/cluster.conf'
