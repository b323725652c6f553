#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-logdump on what real daemons leave: a mirror in use, after all nodes have lost power, and
# deactivated. What it says will be copied is copied, and no more. The log is reached in the ways of
# its manual page.
# long
# subjects: log
. "$RIG_SRC/test/shell/lib/aux.sh"
log=/dev/mapper/vg-data_mlog

# says NODE 'ARGUMENTS' REGEX...: it ends well, and has a line for each.
says() {
	local out regex
	out=$(on "$1" "cmirror-logdump $2") || die "cmirror-logdump $2: $out"
	echo "$out"
	for regex in "${@:3}"; do grep -qE "$regex" <<< "$out" || die "no line $regex"; done
}

offline() { # offline FILE: a copy of the log
	on 1 "lvchange -y -ay vg/data_mlog && dd if=$log of=$1 bs=1M iflag=direct status=none &&
		lvchange -an vg/data_mlog"
}

mirror data 32M --mirrorlog disk
wait_sync vg/data
says 2 "show $log" '^format +clustered' '^out of sync +0 of 16 ' 'node '{1,2,3}', running'
says 3 "verify $log" ': good: the header and 8 pages' # two of them are leg records

# Regions of 512 blocks: node 1 writes to region 3, node 2 to 10 and 11.
bg 1 write1 verify write --dev /dev/vg/data --area 1536:2048 --seconds 100 --rate 100
bg 2 write2 verify write --dev /dev/vg/data --area 5120:6144 --seconds 100 --rate 100
wait_for 30 "marks" on 3 "cmirror-logdump show $log | grep -q '^  *3 10-11\$'"
crash 1 2 3
for n in 1 2; do bg_wait write$n > /dev/null || :; done
for n in 1 2 3; do start $n; done
cluster_up
vg_up
offline /tmp/crashed
says 1 'show /tmp/crashed' 'node 1, running, 1 marked' 'node 2, running, 2 marked' '^ +3 10-11$'

plant 1 vg/data_mimage_1 6
marked=$planted_block
plant 1 vg/data_mimage_1 8
on 1 lvchange -asy vg/data
wait_sync vg/data
planted 1 || die "more was copied than the log has said"
! planted_block=$marked planted 1 || die "region 3 was not copied"
on 1 lvchange -an vg/data
offline /tmp/clean
says 1 'show /tmp/clean' 'deactivated cleanly' '^out of sync +0 of 16 '
says 1 'compare /tmp/clean /tmp/clean'
status=0
on 1 cmirror-logdump compare /tmp/crashed /tmp/clean || status=$?
[ $status = 1 ] || die "compare: status $status"
on 1 lvremove -y vg/data
