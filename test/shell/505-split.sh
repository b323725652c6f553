#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# --splitmirrors: one leg becomes a linear LV, several a mirror, with what was written until then;
# what is left goes on.
# long
# subjects: changes commands
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

on 1 lvcreate -y -L 8M -m3 -n data vg /dev/ubda /dev/ubdb /dev/ubdc /dev/ubdd /dev/ubde
wait_sync vg/data
written /dev/vg/data
on 1 lvconvert --splitmirrors 2 -n pair vg/data /dev/ubda /dev/ubdc
check_shape vg/data 2 mirrored
check_legs_on vg/data /dev/ubdb /dev/ubdd
check_shape vg/pair 2 core
check_legs_on vg/pair /dev/ubda /dev/ubdc
check_inactive vg/pair "1 2"
on 2 lvchange -asy vg/pair
check_active vg/pair "1 2"
wait_sync vg/pair
kept /dev/vg/pair 2
check_legs vg/pair

# the rest becomes linear, and a mirror again
on 2 lvconvert --splitmirrors 1 --name vg/one vg/data
check_shape vg/data 1 -
check_shape vg/one 1 -
on_all lvchange -asy vg/one
on_all "[ -b /dev/vg/data ]"
kept /dev/vg/one 1
on 1 lvconvert --type mirror -m1 vg/data
kept /dev/vg/data 2

check_refusal 1 'has 2 legs' lvconvert --splitmirrors 2 -n x vg/data
check_refusal 1 'exists already' lvconvert --splitmirrors 1 -n one vg/data
check_refusal 1 'name' lvconvert --splitmirrors 1 vg/data
check_refusal 1 'cannot be the name' lvconvert --splitmirrors 1 -n x_mlog vg/data
check_shape vg/data 2 mirrored
check_stock
