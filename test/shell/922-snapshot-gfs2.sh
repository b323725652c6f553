#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A snapshot of a busy GFS2 is clean and mounts, also if it is taken on a node without the mount.
# The file system is thawed even if everything that froze it is killed.
# long
# subjects: clients snapshots
. "$RIG_SRC/test/shell/lib/origins.sh"

writes_continue() {
	on_each "2 3" 'timeout $((60 * RIG_SLOW)) sh -c "date > /mnt/probe-$HOSTNAME; sync /mnt"'
}

# snapshot_is_clean TEXT [statfs]: fsck finds nothing, or only unmerged free-block counts.
snapshot_is_clean() {
	local said
	if ! said=$(on 1 fsck.gfs2 -n /dev/vg/snap 2>&1); then
		echo "$said"
		[[ $# = 2 && $said == *"statfs file is wrong"* ]] || die "the snapshot is not clean"
		sed -E '/^(Initializing|Validating|Level 1|\(level 1 passed|Starting|Reconciling)/d
			/ complete|statfs|^(blocks|free|dinodes):|^$/d' <<< "$said" | fails grep .
	fi
	on 1 mount -t gfs2 -o lockproto=lock_nolock,locktable=rig:snap /dev/vg/snap /mnt
	[ "$(on 1 cat /mnt/unsynced)" = "$1" ] || die "the snapshot lacks a cached write"
	on 1 umount /mnt
	on 1 lvremove -y vg/snap
}

mirror data 64M --nosync
on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/vg/data
# The nodes write different files, because of the kernel's deadlock in doc/limits.md.
for n in 2 3; do
	on $n "mount -t gfs2 -o noatime /dev/vg/data /mnt && mkdir /mnt/$n"
	bg $n busy$n "dir=/mnt/$n"'; until [ -e /mnt/stop ]; do
		printf %20000s $RANDOM 1<> $dir/database || exit
		[ ! -e /mnt/allocate ] || printf %20000s x > $dir/file-$((RANDOM % 100)) || exit
		sleep 0.1; done'
done
wait_for 30 "the first writes" on 2 'test -s /mnt/2/database -a -s /mnt/3/database'

on 3 'echo first > /mnt/unsynced'
on 1 lvcreate -s -n snap -L 64M vg/data
writes_continue
snapshot_is_clean first

echo "while files are created"
on 2 touch /mnt/allocate
on 2 lvcreate -s -n snap -L 64M vg/data
snapshot_is_clean first statfs

echo "the administrator's freeze stays"
on 3 'echo second > /mnt/unsynced; fsfreeze -f /mnt'
on 1 lvcreate -s -n snap -L 64M vg/data
on 3 fsfreeze -u /mnt
snapshot_is_clean second statfs

echo "the worker dies, with the process that holds the freeze"
bg 2 victim atphase vg-data suspended sh -c "ls /run/cmirror/clvmd/*.frozen &&
	chrt -f 1 pkill -KILL -f '^clvmd --worker change'"
on 3 lvcreate -s -n snap -L 64M vg/data || :
bg_wait victim 60
writes_continue
wait_for 60 "recovery" stack_matches_metadata

on 2 touch /mnt/stop
for n in 2 3; do bg_wait busy$n 60; done
on_each "2 3" umount /mnt
on 1 fsck.gfs2 -n /dev/vg/data
snapshots_remove
