#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A snapshot set is rolled back only if all its LVs can be. A refusal changes no LV on any node.
# long
# subjects: snapshots
# rig: pair --script-time 900
. "$RIG_SRC/test/shell/lib/sets.sh"

merge=(lvconvert --merge -i1)
both_fill() { fill "$1" data "$2" && fill "$1" wal "$2"; }
both_hold() { holds "$1" data "$2" && holds "$1" wal "$2"; }
is_merged() { [ -z "$(on 1 lvs -a --noheadings -o name -S 'origin!=""' vg)" ]; }

on 1 lvcreate -qq -an -L4M -n data vg
on_all lvchange -asy vg/data
mirror wal 4M
wait_sync vg/wal
both_fill 1 old
on 1 lvcreate -qq -s -L8M -n good --addtag mine vg/data vg/wal

echo '== one LV is open on the other node'
both_fill 2 new
on 2 "dmsetup create holder --table '0 8 linear /dev/vg/wal 0'"
refused 1 'vg/wal .*in use on n2' "${merge[@]}" @mine
on 2 dmsetup remove --retry holder

echo '== one snapshot has overflowed'
on 1 lvcreate -qq -s -L4M -n full vg/data vg/wal
fill 1 wal new
refused 1 'wal_full.*invalid' "${merge[@]}" "$(set_tag full)"

echo '== one snapshot is gone'
on 1 lvremove -qq -y vg/wal_full
refused 1 'has 1 of its 2' "${merge[@]}" "$(set_tag full)"
set_remove full
both_hold 2 new

echo '== shared LVs'
on 1 "${merge[@]}" "$(set_tag good)"
set_is good
check_active vg/wal '1 2'
on 2 lvchange -asy vg/data
both_hold 2 old

echo '== exclusive on the other node'
on 1 lvchange -an vg/data
on 2 lvchange -aey vg/data vg/wal
on 1 lvcreate -qq -s -L8M -n guest vg/data vg/wal
both_fill 2 new
on 2 "dmsetup create holder --table '0 8 linear /dev/vg/wal 0'"
refused 1 'vg/wal is in use on n2' "${merge[@]}" vg/data_guest vg/wal_guest
on 2 dmsetup remove --retry holder
on 1 "${merge[@]}" vg/data_guest vg/wal_guest
both_hold 2 old

echo '== one LV of a set, by its name'
on 1 lvcreate -qq -s -L8M -n part vg/data vg/wal
both_fill 2 new
on 2 "${merge[@]}" vg/wal_part 2>&1 | has 'only a part'
holds 2 data new
holds 2 wal old
set_remove part

echo '== inactive LVs'
both_fill 2 old
on 1 lvcreate -qq -s -L8M -n cold vg/data vg/wal
both_fill 2 new
on 2 lvchange -an vg/data vg/wal
on 1 "${merge[@]}" "$(set_tag cold)"
on_all '! dmsetup ls | grep ^vg-'
on 1 lvchange -aey vg/data vg/wal
both_hold 1 old

echo '== the command is killed after the commit'
on 1 lvcreate -qq -s -L8M -n killed vg/data vg/wal
both_fill 1 new
bg 1 victim atphase vg-data suspended sh -c 'kill -KILL $(cat /tmp/pid)'
fails on 1 "echo \$\$ > /tmp/pid; exec ${merge[*]} $(set_tag killed)"
bg_wait victim 60
wait_for 120 'both merges' is_merged
both_hold 1 old
on_all vgchange -qq -an vg
