#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# One node cannot take part: the line names it and the cure, and nothing is active anywhere.
# long
# subjects: activation commands
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 16M -an

refused() { # refused TEXT: activation on all nodes ends so, and leaves no device and no LV lock
	check_refusal 1 "$1" lvchange -asy vg/data || return
	check_inactive vg/data "1 2 3" || return
	on_all '! lvmlockctl -i | grep -E "LK LV (sh|ex)"' || check_say "an LV lock is left"
}

uuid_refused() { # uuid_refused LV DM_UUID TEXT: a request to clvmd that names both
	clvmd_ask 1 "activate vg=vg lv=$1 dm_uuid=$2" | has "$3"
	check_inactive vg/data "1 2 3"
}

uuid_refused data LVM-short 'not the device-mapper UUID'
in_other_vg=LVM-$(printf %032d 0)$(get_lv 1 vg/data lv_uuid | tr -d -)
uuid_refused data "$in_other_vg" 'different UUID'
uuid_refused old_name "$in_other_vg" 'different UUID'

on 3 vgchange --lockstop vg
refused 'n3: locking of volume group vg is not started: vgchange --lockstart vg'
on 3 vgchange --lockstart vg

on 3 'pkill -9 -x clvmd'
wait_for 20 "a refusal" refused 'clvmd is not running on n3: start it'
on 3 clvmd

on 3 'kill -9 $(cat /run/cmirrord.pid)'
wait_for 20 "a refusal" refused 'n3: cmirrord is not running: start it'
on 3 cmirrord

on 2 lvchange --addtag cmirror_new vg/data
refused 'vg/data is (still being created|left over)'
on 2 lvchange --deltag cmirror_new vg/data

on 2 lvchange -aey vg/data
check_refusal 1 'vg/data is active exclusively' lvchange -asy vg/data
check_inactive vg/data "1 3"
on 2 lvchange -an vg/data

wait_for 30 "activation" on 1 lvchange -asy vg/data
check_active vg/data "1 2 3"
device_hold 3 /dev/vg/data
check_refusal 1 'n3: vg/data is in use \(open count 1\)' lvchange -an vg/data
check_active vg/data "1 2 3"
device_release 3
on 1 lvchange -an vg/data
check_inactive vg/data "1 2 3"

# one node does not see a disk: nothing comes to lie there, and what lies elsewhere is changed
on 1 lvchange -asy vg/data
wait_sync vg/data
hidden=$(printf '/dev/ubd%s\n' a b c d | grep -vxF -m 1 "$(for part in mimage_0 mimage_1 mlog; do
	get_lv 1 vg/data_$part devices | cut -d'(' -f1; done)")
on 2 "echo 'devices { global_filter = [ \"r|^$hidden\$|\" ] }' > /etc/lvm/lvmlocal.conf"
check_refusal 1 'n2 does not see the disk' lvconvert -y -m+1 vg/data "$hidden"
check_refusal 1 'n2 does not see all disks' lvextend -l+1 vg/data
on 1 lvs -a --noheadings vg | has newleg && die "a leg that was not taken is left"
on 1 lvrename vg data other
on 2 rm /etc/lvm/lvmlocal.conf
on 1 lvconvert -y -m+1 vg/other "$hidden"
wait_sync vg/other
check_legs vg/other
