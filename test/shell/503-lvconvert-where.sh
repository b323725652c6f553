#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Legs and log come and go on the disks that are named; what has no room is refused, and changes
# nothing.
# long
# subjects: changes commands
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

on 1 lvcreate -y -l2 -m1 --mirrorlog disk -n data vg /dev/ubda /dev/ubdb /dev/ubdc
wait_sync vg/data
written /dev/vg/data
on 1 lvconvert -m+1 vg/data /dev/ubdd
check_legs_on vg/data /dev/ubda /dev/ubdb /dev/ubdd
on 1 lvconvert -m-1 vg/data /dev/ubdb
check_legs_on vg/data /dev/ubda /dev/ubdd
on 1 lvconvert -m+2 vg/data /dev/ubdb /dev/ubde
on 1 lvconvert -m1 vg/data /dev/ubda /dev/ubdd
check_legs_on vg/data /dev/ubdb /dev/ubde
on 1 lvconvert --mirrorlog disk vg/data /dev/ubdf
check_log_on vg/data /dev/ubdf
on 1 lvconvert --mirrorlog core vg/data
on 1 lvconvert --mirrorlog disk vg/data /dev/ubda
check_log_on vg/data /dev/ubda
check_shape vg/data 2 disk
kept /dev/vg/data

check_refusal 1 'nsufficient' lvconvert -m+1 vg/data /dev/ubdb
check_refusal 1 'No leg of vg/data|not found|nothing' lvconvert -m-1 vg/data /dev/ubdc
check_refusal 1 'not found' lvconvert -m+1 vg/data /dev/nope
check_refusal 1 'more physical volumes' lvconvert -m+3 --stripes 2 vg/data
check_refusal 1 'multiple' lvconvert -m+1 --stripes 3 vg/data
check_refusal 1 '1 to 8' lvconvert -m8 vg/data
check_shape vg/data 2 disk

# the mirror's own policy counts as --alloc does
on 1 lvchange --alloc anywhere vg/data
on 1 lvconvert -m+1 vg/data /dev/ubdb
on 1 lvconvert -m-1 vg/data
on 1 lvchange --alloc inherit vg/data
check_legs_on vg/data /dev/ubdb /dev/ubde

# every extent in use: legs can go all the same
on 1 lvcreate -qq -an -Zn -Wn -y -n full -l 100%FREE vg
check_refusal 1 'nsufficient' lvconvert -m+1 vg/data
on 1 lvconvert -m0 vg/data /dev/ubdb
check_legs_on vg/data /dev/ubde
on 1 lvconvert -m1 --type mirror vg/data
check_legs_on vg/data /dev/ubdb /dev/ubde
check_shape vg/data 2 disk
on 1 lvremove -qq -y vg/full
kept /dev/vg/data 2
check_stock
