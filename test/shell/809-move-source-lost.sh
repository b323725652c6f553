#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The source of a linear move is lost for good. The steps of cmlvm(8) end the write that waits for
# it, and leave a consistent VG.
# long
# subjects: arrays pvmove
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

arrays_vg a b
on 1 lvcreate -qq -y -an -L16M -n data vg /dev/mapper/a
on_all lvchange -qq -asy vg/data
array_slow b
on 1 pvmove -b /dev/mapper/{a,b}
array_fail a
array_fast b
bg 2 write dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct status=none
wait_for 30 "the held write" on 2 'cmirrorctl status | grep cut-off'
bg_runs write || die "the write has not waited"

on 1 pvmove --abort || echo "the LV stays suspended"
on 1 pvmove --abort 2>&1 | has 'The only copy of vg/data is on a missing PV'
on_all dmsetup wipe_table --noflush --nolockfs vg-data
fails bg_wait write
for n in 1 2; do wait_for 30 "the deactivation on node $n" on $n lvchange -an vg/data; done
wait_for 30 "the end of the change" on_all '! dmsetup ls | grep ^vg-data'
on 1 vgreduce --removemissing --force vg
check_gone vg/data
arrays_remove
