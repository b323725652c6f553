#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvrename in its forms, of a live mirror and of one that is down; long names; names that cannot be;
# and another name for the whole VG.
# long
# subjects: changes commands
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

long=a-name.of_many+characters-$(printf 'x%.0s' {1..70})
mirror data 8M
wait_sync vg/data
written /dev/vg/data
on 1 lvrename vg data two
check_shape vg/two 2 mirrored
on 2 lvrename vg/two "vg/$long"
check_shape "vg/$long" 2 mirrored
on_all "[ -b /dev/vg/$long ] && [ ! -e /dev/vg/two ]"
on 2 lvrename "/dev/vg/$long" /dev/vg/data
check_shape vg/data 2 mirrored
kept /dev/vg/data

on 1 lvcreate -qq -y -l1 -n taken vg
check_refusal 1 'already exists|in use' lvrename vg data taken
check_refusal 1 'reserved|_mlog' lvrename vg data x_mlog
check_refusal 1 'identical|differ|same' lvrename vg data data
check_refusal 1 'internal|hidden|Cannot rename|component' lvrename vg data_mlog other
check_shape vg/data 2 mirrored

on 1 lvchange -an vg/data
on 1 lvrename vg data down
check_shape vg/down 2 mirrored
on 1 vgrename vg new 2>&1 | has 'must be inactive' || die "vgrename with an LV that is active"
on 1 lvchange -an vg/taken
on 2 vgchange --lockstop vg
on 1 vgrename vg new
on_all vgchange --lockstart new
on 2 lvchange -asy new/down
check_active new/down "1 2"
check_synced new/down
kept /dev/new/down 2
on 1 lvchange -an new/down
on 2 vgchange --lockstop new
on 1 vgrename new vg
on_all vgchange --lockstart vg
check_stock
