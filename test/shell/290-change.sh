#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror's log, size and legs are changed while all nodes write to it: nobody sees an error,
# nothing is lost, what was in sync stays so, and writers wait a second or two on a busy machine.
# 237 has all other changes.
# long
# subjects: changes latency
# rig: pair --disks 4 --script-time 1200
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

# Who died between two commits would leave what was taken out behind, as an LV.
step_at_once() {
	local seqno
	seqno=$(get_lv 1 vg/data vg_seqno)
	step "$@"
	[ "$(get_lv 1 vg/data vg_seqno)" = $((seqno + 1)) ] || die "$*: more than one commit"
	on 1 grep -qw "seqno.=.$((seqno + 1))" /etc/lvm/backup/vg || die "$*: the backup is old"
}

mirror data 40M
wait_sync vg/data
# LUKS or a partition on it: nothing that lvm may read while the mirror is suspended.
on 1 'dmsetup create on_top --table "0 8192 linear /dev/vg/data 73728"'
writers_start /dev/vg/data 1200 2048 100
sleep 1
# Somebody looks meanwhile, as monitoring does: lvm's global lock, then the VG's.
bg 1 looks 'while [ ! -e /tmp/seen ]; do lvs -a; pvs; sleep 0.5; done > /tmp/looks 2>&1'
step_at_once lvconvert --mirrorlog core vg/data
in_sync "another log"
step lvconvert --mirrorlog disk vg/data
in_sync "another log"
step lvextend -L+8M vg/data
wait_sync vg/data
step lvreduce -y -L-4M vg/data
in_sync "a shorter mirror"
step lvconvert -m+1 vg/data
step_at_once lvconvert -m-1 vg/data
on 1 'touch /tmp/seen; dmsetup remove --retry on_top'
bg_wait looks
writers_good /dev/vg/data
wait_sync vg/data
check_legs vg/data
check_stock

# Bad input changes nothing, and says why.
check_refusal 1 'Insufficient' lvextend -L+4G vg/data
check_refusal 1 'raid1' lvconvert --type raid1 vg/data
check_refusal 1 'file system' lvextend -r -L+4M vg/data
check_tables vg/data
check_handover
on 1 lvchange -asy vg
on 1 lvremove -y vg/data
check_gone vg/data
