#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two sites with one node and one array each, and a quorum device. Each site in turn is lost under
# GFS2 and returns by itself. No acknowledged write is lost, and GFS2 does not withdraw.
# long
# subjects: arrays clients cluster
# rig: bare --nodes 2 --script-time 900
. "$RIG_SRC/test/shell/lib/qdevice.sh"
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"

fs_join() {
	on "$1" mount -t gfs2 -o noatime,statfs_quantum=$gfs2_quantum_s /dev/vg/data /mnt
	fs_write "$1"
}

site_outage() { # site_outage NODE ARRAY
	site_fail "$1" "$2"
	bg_wait "files${fs_writer[$1]}" > /dev/null || :
	fs_goes_on "without site $2"
	legs_wait "$(without "$2")"
	gfs2_replayed
	fs_verify_one "${fs_writer[$1]}"
	mark_wait
	site_return "$1" "$2"
	fs_join "$1"
	legs_wait 'current current'
	fs_goes_on "with site $2 again"
	! on_all dmesg | grep -iE 'gfs2.*(withdraw|fatal|error)' || die "GFS2 has complained"
}

outage_mirror 128M
on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/vg/data
for n in 1 2; do fs_join $n; done
fs_goes_on "at first"
site_outage 1 a
site_outage 2 b
fs_stop 1 2
fs_verify
on_all umount /mnt
gfs2_fsck 1
wait_sync vg/data
check_legs vg/data
wait_for 60 "clean metadata" metadata_is_clean
arrays_remove
