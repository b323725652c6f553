#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Where lvcreate puts the log copies, and changes of a mirror that is not active in shared mode.
# long
# subjects: arrays log
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

creates() {
	gives "$1" lvcreate -y -an -n data "${@:2}" 2>&1 | tee "$RIG_DIR/said"
	on 1 lvremove -qq -f vg/data
}

arrays_vg a b c
creates ab/ab -m1 -l2 vg
creates ba/bac -m1 -l2 vg /dev/mapper/{b,a,c}
creates ab/c -m1 -l2 --mirrorlog disk vg
creates ab/ab -m1 -l2 vg /dev/mapper/{a,b}:0-2
creates ab/c -m1 -l2 vg /dev/mapper/{a:0-1,b:0-1,c:0}
has 'The log is not mirrored: no room' "$RIG_DIR/said" || die "no notice of the single log"
creates ab/c -m1 -l100%FREE vg
creates ab/ab -m1 -l100%FREE --mirrorlog mirrored vg
check_refusal 1 'no room' lvcreate -m1 -l2 --mirrorlog mirrored -n data vg \
	/dev/mapper/{a:0-1,b:0-1,c:0}

gives a/ lvcreate -y -l2 -n data vg
stamp kept
on 1 lvchange -an vg/data
gives ab/ab lvconvert --type mirror -m1 vg/data
gives ab/ab lvconvert --test -m2 vg/data
gives abc/abc lvconvert -m2 vg/data
gives abc/a lvconvert -y --mirrorlog disk vg/data
gives abc/abc lvconvert --mirrorlog mirrored vg/data
gives abc/ lvconvert -y --mirrorlog core vg/data
gives ab/ab lvconvert -m1 --mirrorlog mirrored vg/data
gives ab/ab lvchange --resync vg/data
check_inactive vg/data "1 2"

on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
wait_sync vg/data
check_stamp kept
stamp exclusive
on 1 lvchange -asy vg/data
check_synced vg/data
check_stamp exclusive
check_legs vg/data
arrays_remove
