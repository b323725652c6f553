#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror grows beyond what its log has room for, and then gets smaller regions, while all nodes
# write: it has a larger log first. Where there is no space for one nothing changes.
# long
# subjects: changes latency log
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

# larger_log COMMAND...: needs one, and gets one.
larger_log() {
	local before after said
	before=$(get_lv 1 vg/data_mlog seg_size_pe)
	said=$(on 1 "$@")
	echo "$said"
	has 'too small for that: it gets a larger one' <<< "$said" || die "no larger log"
	after=$(get_lv 1 vg/data_mlog seg_size_pe)
	[ "$after" -gt "$before" ] || die "the log has $after extents, and had $before"
	check_tables vg/data
}

# 384 KiB have room for 32,640 regions
on 1 'pvcreate -qq /dev/ubda /dev/ubdb /dev/ubdc
	vgcreate -qq --shared -s 384k vg /dev/ubda /dev/ubdb /dev/ubdc'
on_all vgchange -q -q --lock-start vg
mirror data 60M --mirrorlog disk -R 4k
wait_sync vg/data
writers_start /dev/vg/data 600 2048 20
on 1 lvextend --test -L+96M vg/data | has 'would get a larger one'
larger_log lvextend -L+96M vg/data
writers_good /dev/vg/data
on 1 lvchange -an vg/data
on 1 lvremove -y vg/data

mirror data 150M --mirrorlog disk -R 8k --nosync
on 1 "lvcreate -qq -an -Zn -Wn -y -n full -l 100%FREE vg"
check_refusal 1 'nsufficient free space for the log' lvconvert -R 4k vg/data
on 1 lvremove -qq -y vg/full
larger_log lvconvert -R 4k vg/data
in_sync "a larger log"
on 1 lvconvert --mirrorlog disk vg/data /dev/ubda
get_lv 1 vg/data_mlog devices | has /dev/ubda || die "the log is not where it should be"
in_sync "a log on another disk"
check_tables vg/data
check_stock
