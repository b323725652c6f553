#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk is gone for good while the mirror is down: vgreduce --removemissing takes out what was
# there, whichever part it was, and all nodes can have the rest.
# long
# subjects: commands repair
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

lose() { # lose DISK LEGS LOG
	on 1 lvcreate -y -l2 -m2 --mirrorlog disk -n data vg /dev/ubda /dev/ubdb /dev/ubdc /dev/ubdd
	wait_sync vg/data
	written /dev/vg/data
	on 1 lvchange -an vg/data
	on 1 "dd if=/dev/zero of=$1 bs=4k count=1 oflag=direct conv=notrunc status=none"
	check_refusal 1 'missing|partial' lvchange -asy --activationmode complete vg/data
	check_inactive vg/data "1 2"
	on 1 vgreduce --removemissing --force vg
	check_shape vg/data "$2" "$3"
	on 1 lvchange -asy vg/data
	check_active vg/data "1 2"
	kept /dev/vg/data 2
	wait_sync vg/data
	check_legs vg/data
	check_stock
	check_handover
	on 1 lvremove -qq -f vg/data
	on 1 "pvcreate -qq -ff -y $1 && vgextend -qq vg $1"
}

rows_run 1 'lose /dev/ubd'{'a 2 disk','c 2 disk','d 3 core'}
