#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Online changes of a mirror with a mirrored log, while both nodes write.
# long
# subjects: arrays changes log
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

keeps_sync() {
	gives "$@"
	in_sync "${*:2}"
}

arrays_vg a b c d
gives ab/c lvcreate -y -m1 -l4 --mirrorlog disk -n data vg /dev/mapper/{a,b,c}
wait_sync vg/data
writers_start /dev/vg/data 900 1024 10
keeps_sync ab/abc lvconvert --mirrorlog mirrored vg/data
keeps_sync ab/abc lvconvert --mirrorlog mirrored vg/data
keeps_sync ab/abd lvconvert --mirrorlog mirrored vg/data /dev/mapper/d
check_refusal 1 'Cannot remove a PV of vg/data' pvremove -ff -y /dev/mapper/d
keeps_sync ab/d lvconvert --mirrorlog disk vg/data
keeps_sync ab/ab lvconvert --mirrorlog mirrored vg/data /dev/mapper/{a,b}
keeps_sync ab/ lvconvert --mirrorlog core vg/data
keeps_sync ab/ab lvconvert --mirrorlog mirrored vg/data
on 2 'lvrename vg data other && lvrename vg other data'

gives abc/abc lvconvert -i1 -m+1 vg/data /dev/mapper/c
keeps_sync bc/bc lvconvert -m-1 vg/data /dev/mapper/a
gives b/ lvconvert -m0 vg/data
gives bac/bac lvconvert -i1 -m2 vg/data /dev/mapper/{a,c}
keeps_sync ba/ba lvconvert --splitmirrors 1 -n copy vg/data
check_swept
writers_stop /dev/vg/data
check_legs vg/data

echo "== the old legs stay current while the mirror grows, but not after --resync"
throttle 1
gives ba/ba lvextend -l50 vg/data
check_current 3
gives bac/bac lvconvert -b -m+1 vg/data /dev/mapper/c
check_current 3
on 1 lvchange -y --resync vg/data
check_current 1
on 1 lvreduce -f -l2 vg/data
throttle 100
wait_sync vg/data
on 1 lvremove -qq -f vg

echo "== all copies grow"
on 1 vgchange -s 16k vg
gives ab/ab lvcreate -y -m1 -L4M -R4k -n data vg
size=$(get_lv 1 vg/data_mlog seg_size_pe)
stamp kept
gives ab/ab lvextend -L200M vg/data
[ "$(get_lv 1 vg/data_mlog_mimage_1 seg_size_pe)" -gt "$size" ] || die "the log has not grown"
check_stamp kept
check_swept
arrays_remove
