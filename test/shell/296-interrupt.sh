#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# ^C at any point leaves a consistent mirror, and the command says how it is.
# long
# subjects: changes
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

interrupt() { on 1 pkill -INT -x "$1"; }
says() { has -E "$1" "$RIG_DIR/log/bg-change"; }
ends_with() {
	bg_wait change 60 || :
	says "$1" || die "it does not say '$1'"
	check_tables vg/data
	check_swept
}

mirror data 200M -R 64k --nosync
writers_start /dev/vg/data 600 2048 20
ready_held lvreduce -f -l-1 vg/data
interrupt lvreduce
ready_release
ends_with 'successfully resized'

change_held lvextend -l+1 vg/data
interrupt lvextend
worker2_signal CONT
ends_with 'successfully resized'

throttle 1
change_held lvconvert -m+1 vg/data
interrupt lvconvert
worker2_signal CONT
ends_with 'continues to synchronize'

bg 1 change lvconvert -i1 vg/data
wait_for 60 "an estimate" says 'Converted: [0-9.]+%, .* left'
interrupt lvconvert
ends_with 'continues to synchronize'
throttle 100
writers_stop /dev/vg/data
wait_sync vg/data
check_legs vg/data
