#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# What differs between LVM versions, against the installed one: the file system check of lvreduce,
# and the format of lvmlockd's log.
# subjects: commands
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

check_extents() {
	[ "$(get_lv 1 vg/data seg_size_pe)" = "$1" ] || die "vg/data does not have $1 extents"
}

mirror data 24M
wait_sync vg/data

if on 1 lvm.plain lvreduce --longhelp | has ' --fs '; then
	# Node 1 has the empty device in its page cache when node 2 creates the file system.
	bg 1 reader 'exec < /dev/vg/data; head -c 1M > /dev/null; touch /tmp/cached
		while [ -e /tmp/cached ]; do sleep 0.5; done'
	wait_for 20 'the reader' on 1 test -e /tmp/cached
	on 2 mkfs.ext2 -q /dev/vg/data 20M
	check_refusal 1 'File system reduce is required' lvreduce -f -y -L16M vg/data
	on 1 rm /tmp/cached
	bg_wait reader
	check_refusal 2 'with --fs ignore' lvresize -y --fs checksize -L16M vg/data
	check_extents 6
	on 1 lvreduce -y -L20M vg/data
	check_extents 5
	on 2 e2fsck -fn /dev/vg/data
else
	check_refusal 1 'cannot check file systems' lvreduce -y --fs checksize -L16M vg/data
	check_extents 6
fi
check_refusal 1 'fs ignore is possible' lvreduce -y --fs resize -L16M vg/data
on 1 lvreduce -y --fs ignore -L16M vg/data
check_extents 4
check_tables vg/data

# Status lists only events from later seconds than the last change.
sleep 1
fails on 1 lvm.plain lvremove -y vg/data
on 1 cmirrorctl status | has 'plain LVM lvremove.* was refused its lock' ||
	die "the refused lvremove is missing from status"
