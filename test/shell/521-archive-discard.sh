#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Changes that are committed as edited metadata archive, back up and discard as stock LVM does.
# long
# subjects: commands metadata pvmove
# rig: pair --disks 5
. "$RIG_SRC/test/shell/lib/aux.sh"

seqno() { get_lv 1 vg/data vg_seqno; }
is_saved() { on 1 "grep -rqE 'seqno = $1\$' $2"; }
discarded() { on 1 'cat /sys/block/ubd?/stat' | awk '{ n += $14 } END { print n / 8192 }'; }

change() { # change EXTENTS COMMAND...: is archived and backed up, and discards so many extents
	local want=$1 before got seq
	shift
	seq=$(seqno) before=$(discarded)
	on 1 "$@" -y --config 'devices/issue_discards=1 backup/archive_dir="/tmp/archive"' vg/data
	got=$(($(discarded) - before))
	[ "$got" = "$want" ] || die "$*: $got extents are discarded, not $want"
	# A commit that only records the extents to discard may come first.
	! on 1 "grep -rlE 'seqno = $((seq + 1))\$' /tmp/archive | xargs grep -q cmirror_discard_" ||
		seq=$((seq + 1))
	is_saved "$seq" /tmp/archive || die "$*: seqno $seq is not archived"
	is_saved "$(seqno)" /etc/lvm/backup/vg || die "$*: no backup"
}

on 1 lvcreate -y -m4 -l3 --nosync -n data vg
on 1 'head -c 1M /dev/urandom > /tmp/pattern; dd if=/tmp/pattern of=/dev/vg/data bs=1M oflag=direct'

seq=$(seqno) before=$(discarded)
check_refusal 1 archive_dir lvconvert -m-1 --config 'backup/archive_dir="/proc/sys"' vg/data
on 1 lvconvert -m-1 --test --config devices/issue_discards=1 vg/data
[ "$(seqno)" = "$seq" ] || die "a refusal or a test has changed the metadata"
on 1 lvconvert -m-1 -An --config 'backup/archive_dir="/tmp/archive"' vg/data
! is_saved "$seq" /tmp/archive || die "archived in spite of -An"
[ "$(discarded)" = "$before" ] || die "discarded without issue_discards"

change 0 lvconvert -R 1m
on 1 vgcfgrestore --list --config 'backup/archive_dir="/tmp/archive"' vg | has "'lvconvert vg/data'"
change 4 lvreduce -l2
change 3 lvconvert -m-1
change 1 lvconvert --splitmirrors 1 -n copy
change 2 lvconvert --mirrorlog core
change 0 lvconvert --mirrorlog disk

echo '== an aborted move discards its destination'
pv=$(get_lv 1 vg/data_mimage_0 devices)
on 1 cmirrorctl resync pause vg/data
on 1 pvmove -b -n data_mimage_0 "${pv%%(*}"
before=$(discarded)
on 1 pvmove --abort --config devices/issue_discards=1
has_discarded() { [ $(($(discarded) - before)) = "$1" ]; }
wait_for 20 'the discard' has_discarded 2
on 1 cmirrorctl resync resume vg/data
wait_sync vg/data

change 3 lvconvert -m0
on 1 'lvchange -ay vg/copy && cmp -n 1M /tmp/pattern /dev/vg/copy &&
	cmp -n 1M /tmp/pattern /dev/vg/data'
[ "$(on 1 lvs -a --noheadings -o name vg | xargs)" = 'copy data' ] || die "an LV is left over"
on_all lvchange -an vg
on 1 'lvremove -f vg && rm -r /tmp/archive'
