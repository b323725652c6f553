#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Lost redundancy is also reported if the mirror was inactive, or plain LVM has repaired it.
# long
# subjects: arrays health repair
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"

lost_are() {
	local lvs='[$all.alarms[] | select(.kind == "redundancy-lost") | .lv]'
	ctl_is "$1" "$lvs | sort | join(\" \")" "${*:2}"
}
lost_wait() { for n in 1 2; do wait_for 30 "alarms for $* on node $n" lost_are $n "$@"; done; }
create() { on 1 lvcreate -qq -y -an -Zn --nosync -m1 -L4M -n "$@"; }

arrays_vg a b c
for lv in repaired reduced plain; do create $lv vg /dev/mapper/{a,b}; done
for lv in dmeventd single; do create $lv --mirrorlog disk vg /dev/mapper/{a,b}; done
create log vg /dev/mapper/{a,c,b}
create meant vg /dev/mapper/{a,c}
on 1 lvcreate -qq -y -m1 --nosync -L4M -n origin vg /dev/mapper/{a,c}
on 1 lvcreate -qq -s -m1 -L4M -n snap vg/origin /dev/mapper/{a,b}
wait_for 30 "the copy of the store" on 1 cmirrorctl health
on 1 lvchange -y -an vg/origin

echo '== a leg that plain LVM removes on purpose is not lost'
on 1 lvm.plain lvconvert -qq -y -m0 vg/meant
on 1 lvs -o tags vg | fails has wanted

echo '== dmeventd'
on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/dmeventd
wait_for 30 "the alarm of plain LVM" ctl_is 1 '[$all.alarms[].kind] | join(" ")' plain-lvm
array_fail b
on 1 dd if=/dev/zero of=/dev/vg/dmeventd bs=4k count=1 oflag=direct status=none
lost_wait vg/dmeventd
on 1 lvchange -an vg/dmeventd

echo '== the repairs of inactive mirrors'
on 2 lvconvert -f --repair vg/repaired
on 2 lvm.plain lvconvert -f --repair vg/plain
lost_wait vg/dmeventd vg/plain vg/repaired
on 1 vgreduce --removemissing --force vg
lost_wait vg/dmeventd vg/plain vg/reduced vg/repaired vg/single vg/snap
fails on 1 cmirrorctl health

echo '== a leg that plain LVM adds ends the alarm for good'
on 1 lvm.plain lvconvert -qq -y -b --type mirror -m1 --mirrorlog core vg/plain
get_lv 1 vg/plain tags | fails has wanted
lost_wait vg/dmeventd vg/reduced vg/repaired vg/single vg/snap

on 1 lvremove -qq -y vg
lost_wait
on 1 dd if=/dev/zero of=/dev/ubdb bs=1M count=8 oflag=direct status=none
array_restore b
arrays_remove
