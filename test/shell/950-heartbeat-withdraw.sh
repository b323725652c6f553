#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# GFS2 withdraws under cmirror-dlmd, and the other node replays its journal. Kernels whose DLM has
# release_recover need the daemon for that.
# long
# subjects: heartbeat
# rig: bare --nodes 2 --disks 6
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

mount='mount -t gfs2 -o noatime /dev/ubda /mnt'
has_files() { on "$1" 'for i in {1..9}; do [ "$(< /mnt/dir/$i)" = $i ] || exit; done'; }

hb_create
hb_start
on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/ubda
on 1 "$mount"
on 2 "$mount && dmesg --clear"
on 1 'mkdir /mnt/dir && for i in {1..9}; do echo $i > /mnt/dir/$i; done &&
	sync /mnt/dir/* /mnt/dir && echo 1 > /sys/fs/gfs2/rig:data/withdraw'
wait_for 30 "the replay" hb_says 2 dmesg 'jid=0: Done'
on 2 'uname -r; dmesg | grep -E "jid=|remove member"'
has_files 2

# In Linux 6.1, umount now waits for unlock requests to the lockspace that GFS2 has released.
on 2 test -e /sys/kernel/config/dlm/cluster/spaces/data/nodes/2/release_recover || exit 0
on 1 "umount /mnt && $mount"
has_files 1
on_all umount /mnt
on 1 fsck.gfs2 -n /dev/ubda
