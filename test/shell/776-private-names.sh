#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# No command activates an inactive LV under its usual name, by which LVM-activate and Incus decide
# that it is theirs. A user's activation meanwhile gets that name, and lasts.
# long
# subjects: activation changes pvmove snapshots
# rig: pair-arrays --module all
. "$RIG_SRC/test/shell/lib/domains.sh"

# unseen COMMAND: udev sees every device that exists for however short a time.
unseen() {
	echo "== $*"
	on 1 "udevadm settle; : > /run/names; $*"
	wait_for 90 'the deactivation' on 1 '! dmsetup ls | grep vg-'
	on 1 'udevadm settle; grep -q ^clvmd:vg- /run/names' || die 'it has activated nothing'
	on 1 '! grep ^vg- /run/names && ! ls /run/cmirror/private | grep .' ||
		die 'it has used these names'
}
create() { on 1 lvcreate -qq -y -an -Zn -L4M "$@"; }

arrays_vg a b c
on 1 "echo 'KERNEL==\"dm-*\", RUN+=\"/bin/sh -c \\\"echo \$attr{dm/name} >> /run/names\\\"\"' \
	> /etc/udev/rules.d/99-names.rules && udevadm control --reload"
for lv in m other; do create -m1 --nosync -n $lv vg /dev/mapper/{a,b}; done
create -n linear vg /dev/mapper/a

unseen lvcreate -qq -y -an -Zy -m1 --nosync -L4M -n zeroed vg
unseen lvextend -qq -l+1 vg/m
unseen lvconvert -qq -y -m0 vg/zeroed
unseen 'cmirrorctl leg offline /dev/mapper/b vg/other &&
	cmirrorctl leg online /dev/mapper/b vg/other'
unseen pvmove -i1 -n other /dev/mapper/b /dev/mapper/c
unseen lvcreate -qq -s -m1 -L4M -n snap vg/m
unseen lvextend -qq -l+1 vg/snap
unseen lvcreate -qq -s -L4M -n set vg/other vg/linear
unseen lvconvert --merge -i1 @cmirror_set=vg/set
on 1 cmirrorctl policy vg --mirrors 1
unseen cmirrorctl policy vg --apply

echo "== a user's activation takes over, also of a linear LV"
on 1 'cmirrorctl policy vg --mirrors 0'
create -n plain vg
for lv in m plain; do
	uuid=LVM-$(on 1 lvs --noheadings -o vg_uuid,lv_uuid vg/$lv | tr -d ' -')
	clvmd_ask 1 "activate scope=local own=command vg=vg lv=$lv dm_uuid=$uuid"
	on 1 "test -b /dev/mapper/clvmd:vg-$lv && test ! -e /dev/vg/$lv"
	on 1 "lvchange -aey vg/$lv && test -b /dev/vg/$lv"
done
on 1 'test -b /dev/vg/snap && ! dmsetup ls | grep clvmd:'

on 1 'rm /etc/udev/rules.d/99-names.rules && udevadm control --reload && lvremove -qq -y vg'
arrays_remove
