#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A table that differs from the metadata is reported by every status interface, until they agree.
# long
# subjects: health scrub
# rig: pair --disks 4
. "$RIG_SRC/test/shell/lib/alarms.sh"

mirror data 8M
wait_sync vg/data
on 2 lvchange -aln vg/data
dbus_up 1
on 2 lvm.plain lvchange -pr vg/data
alarms_wait 1 vg/data:table-mismatch
alarm_is_shown 1 vg/data table-mismatch 'the running table differs.* read-only'
on 2 lvm.plain lvchange -prw vg/data
alarms_wait 1 ''
is_gone() { ! dbus_shows 1 'Manager Alarms=.*table-mismatch.*'; }
wait_for 20 "the end of the alarm on D-Bus" is_gone
dbus_down
