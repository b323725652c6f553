#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The disk of a running guest has a snapshot. Although plain LVM has started it, it can be extended,
# the snapshot mirrored, and its array replaced while a rollback awaits the guest's restart.
# long
# subjects: changes policy pvmove snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/stores.sh"

pv=/dev/mapper

arrays_vg a b
array_create c
for lv in grown data; do
	on 2 "lvcreate -y -aey -L8M -n $lv vg $pv/a"
	fill 2 $lv old
	on 1 "lvcreate -s -L8M -n ${lv}_snap vg/$lv $pv/a"
	fill 2 $lv new
done
bg_open 2 guest '< /dev/vg/data 3< /dev/vg/grown' 'exec sleep 600'

echo '== extension'
on 1 lvextend -L+4M vg/grown
[ "$(on 2 blockdev --getsz /dev/vg/grown)" = 24576 ]
holds 2 grown new
holds 2 grown_snap old

echo '== the policy'
on 1 lvchange --addtag cmirror_exempt vg/data vg/grown vg/grown_snap
on 1 cmirrorctl policy vg --mirrors 1 --activation local --apply
store_is_on data_snap a b
holds 2 data_snap old

echo '== a delayed merge'
on 1 lvconvert --merge vg/data_snap
on 1 cmirrorctl replace --yes vg $pv/b $pv/c
store_is_on data_snap a c
holds 2 data new
on 2 pkill -xf 'sleep\ 600'
bg_wait guest || true
on 2 'udevadm settle; lvchange -an vg/data && lvchange -aey vg/data'
holds 2 data old
wait_for 60 'the end of the merge' on 2 '! dmsetup info vg-data_snap-cow'

echo '== the last snapshot goes while its origin is being removed'
on 2 'udevadm settle; lvchange -an vg/data && lvcreate -qq -s -m1 -L4M -n last vg/data &&
	lvchange -aey vg/data && udevadm settle'
bg 2 removal '(until [ -e /tmp/go ]; do sleep 1; done; echo y) | lvremove vg/data 2> /tmp/said'
wait_for 30 'the prompt' on 2 grep -qs clustered /tmp/said
on 2 'lvremove -y vg/last && touch /tmp/go'
bg_wait removal 60 || die "$(on 2 cat /tmp/said)"
is_gone data
on_all vgchange -an vg
arrays_remove
