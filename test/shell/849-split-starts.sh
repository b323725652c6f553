#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# During a split, neither an activation on all nodes nor a merge takes a mirror to the wrong site.
# long
# subjects: activation arrays snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/stores.sh"

arrays_vg a b
on 1 'cmirrorctl domain vg east /dev/mapper/a && cmirrorctl domain vg west /dev/mapper/b'
on 1 cmirrorctl domain vg --prefer west
for lv in data guest; do
	on 1 lvcreate -qq -y -m1 -L4M -n $lv vg
	word_fill $lv old 4
	wait_sync vg/$lv
done
on 1 lvcreate -qq -s -m1 -L8M -n snap vg/guest
word_fill guest new 4
on 1 'udevadm settle; vgchange -an vg && lvconvert --merge vg/snap'
array_fail b 1
array_fail a 2

check_refusal 2 'n1: the storage of vg is split' lvchange -asy vg/data
wait_for 120 "an attempt to merge" grep -q 'vg/guest: cannot sync' "$RIG_DIR/log/syslog-1"
on 2 'lvchange -aly vg/data && lvchange -aey vg/guest'
for lv in data guest; do word_check vg/$lv old 4 2; done
for array in a b; do array_restore $array; done
wait_for 120 "the merge" is_gone snap
all_healed
on 2 lvremove -qq -y vg
arrays_remove
