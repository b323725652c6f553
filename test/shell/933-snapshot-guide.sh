#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/snapshots.md, word for word. The backup holds the files as they were at the snapshot, and the
# merge brings a deleted file back.
# long
# subjects: manual snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"

scene_original_changes() { on 2 'echo later > /srv/data/n2 && sync'; }
scene_mistake() { on 1 rm /srv/data/n2; }
scene_database() { mirror db 4M --nosync && mirror wal 4M --nosync; }

mirror data 48M --nosync
on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/vg/data
on_all 'mkdir -p /srv/data && mount -o noatime /dev/vg/data /srv/data'
for n in 1 2; do on $n "echo 'from n$n' > /srv/data/n$n"; done
typed_document "$RIG_SRC/doc/snapshots.md"

for n in 1 2; do
	[ "$(on 2 tar -xzOf /var/backups/data.tar.gz ./n$n)" = "from n$n" ] ||
		die "the backup lacks what n$n wrote before the snapshot"
done
[ "$(on 2 cat /srv/data/n2)" = later ] || die "the merge has not restored the file"
on_all umount /srv/data
on 1 fsck.gfs2 -n /dev/vg/data
