#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The two sites of doc/manual-setup.md and doc/backup.md, word for word, on two nodes. The backup
# must hold the files as they were at the split, and leave the mirror with its two original legs.
# long
# breaks its node
# subjects: manual
# rig: pair-arrays --disks 6 --script-time 900
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"

# lun NAME DISK MIB: starts 1 MiB into the disk, so LVM finds no label on the disk itself.
lun() { on_all dmsetup create "$1" --table "0 $(($3 * 2048)) linear /dev/ubd$2 2048"; }

scene_original_changes() { on 2 'echo later > /srv/data/n2 && sync'; }

# The first LUN of each site holds exactly the new mirror, so the extension needs the second.
lun east1 a 69
lun east2 b 65
lun west1 c 69
lun west2 d 65
lun spare f 200
typed_document "$RIG_SRC/doc/manual-setup.md" '/^## Two sites/'
wait_sync vg/data

on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/vg/data
on_all 'mkdir -p /srv/data && mount -o noatime /dev/vg/data /srv/data'
for n in 1 2; do on $n "echo 'from n$n' > /srv/data/n$n"; done
typed_document "$RIG_SRC/doc/backup.md"

for n in 1 2; do
	[ "$(on 1 tar -xzOf /var/backups/data.tar.gz ./n$n)" = "from n$n" ] ||
		die "the backup lacks what n$n wrote before the split"
done
[ "$(on 1 cat /srv/data/n2)" = later ] || die "the original lacks a write after the split"
[ "$(get_lv 1 vg/data stripes)" = 2 ] || die "the mirror no longer has two legs"
on_all umount /srv/data
on 1 fsck.gfs2 -n /dev/vg/data
check_legs vg/data
