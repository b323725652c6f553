#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# policy --apply mirrors LVs in every state of activation, and can be killed and repeated.
# long
# subjects: policy snapshots
# rig: pair-arrays --size 96M
. "$RIG_SRC/test/shell/lib/policy.sh"

volumes=(shared idle origin running remote single)
is_mirror() { [ "$(get_lv 2 "vg/$1" segtype)" = mirror ]; }

# data_delay ARRAY: slows the writes to its first ten extents, but not to the metadata or the log.
data_delay() {
	local disk=/dev/ubd$1 start=$((array_offset + 2048)) end=$((2048 + 81920))
	on_all "printf '%s\n' '0 2048 linear $disk $array_offset' \
		'2048 81920 delay $disk $start 0 $disk $start 4000' \
		'$end $((array_sectors - end)) linear $disk $((array_offset + end))' |
		dmsetup load $1 && dmsetup resume --nolockfs $1"
}

policy_vg
for lv in "${volumes[@]}"; do
	options=()
	[ "$lv" != single ] || options=(-m1 --mirrorlog disk)
	on 1 lvcreate -qq -y -l1 -n "$lv" "${options[@]}" vg
	fill 1 "$lv" "$lv"
done
on 1 'lvcreate -qq -s -l1 -n cold vg/origin && lvcreate -qq -s -l1 -n hot vg/running'
on 1 'lvchange -an vg/shared vg/idle vg/origin vg/remote && lvchange -ky vg/idle vg/origin'
on_all lvchange -asy vg/shared
on 2 lvchange -aey vg/remote
bg_open 1 guest '3< /dev/vg/shared 4< /dev/vg/running' 'until [ -e /tmp/stop ]; do sleep 1; done'
on 1 'cmirrorctl policy vg --mirrors 1 --activation local && lvcreate -an -m0 -l1 -n scratch vg'
policy_is .violations 6

echo '== killed'
bg 1 apply 'echo $$ > /tmp/apply; exec cmirrorctl policy vg --apply'
wait_for 60 'the second conversion' is_mirror idle
on 1 'kill -9 $(cat /tmp/apply)'
fails bg_wait apply 30
wait_for 60 'the end of the activation' is_active_on idle ''

echo '== repeated'
on 1 cmirrorctl policy vg --apply | has 'vg/remote: mirroring'
policy_is .violations 0
state_is scratch exempt
is_active_on shared '1 2'
is_active_on running 1
is_active_on remote 2
for lv in idle origin; do wait_for 30 "an inactive vg/$lv" is_active_on $lv ''; done
on 1 touch /tmp/stop
bg_wait guest 10

on 2 vgchange -an vg
on 1 'lvremove -f vg/scratch && vgchange -K -asy vg'
for lv in "${volumes[@]}"; do
	check_domains "$lv" 'east west'
	outage_nodes=1 legs_are 'current current' "vg/$lv"
	holds 1 "$lv" "$lv"
	on 1 cmirrorctl check "vg/$lv"
done
for lv in cold hot; do check_domains $lv 'east west'; done
holds 1 cold origin
holds 1 hot running
on 1 'rm /tmp/stop && lvremove -f vg'

echo '== killed during a copy'
on 1 lvm.plain lvcreate -qq -y -l10 -n slow vg /dev/mapper/a
on 1 dd if=/dev/urandom of=/dev/vg/slow bs=4M count=10 oflag=direct status=none
on 1 lvchange -an vg/slow
for array in c d; do data_delay $array; done
bg 1 apply 'echo $$ > /tmp/apply; exec cmirrorctl policy vg --apply'
wait_for 90 'the progress' grep -q 'vg/slow: Converted' "$RIG_DIR/log/bg-apply"
on 1 'kill -9 $(cat /tmp/apply)'
fails bg_wait apply 30
bg 2 again cmirrorctl policy vg --apply
wait_for 30 'the rest of the copy' grep -q 'vg/slow: mirroring' "$RIG_DIR/log/bg-again"
for array in c d; do array_restore $array; done
bg_wait again 60
wait_for 60 'the end of the activations' is_active_on slow ''
on 1 'lvchange -asy vg/slow && cmirrorctl check vg/slow'
outage_nodes=1 legs_are 'current current' vg/slow

echo '== deactivated during a copy'
on 1 lvconvert -y -m0 vg/slow @west
on 1 dd if=/dev/urandom of=/dev/vg/slow bs=4M count=10 oflag=direct status=none
for array in c d; do data_delay $array; done
on 1 'lvconvert -y -b -m1 vg/slow && cmirrorctl resync pause vg/slow && lvchange -an vg/slow'
is_marked vg/slow
state_is slow synchronizing
array_fail a
state_is slow synchronizing
array_restore a
for array in c d; do array_restore $array; done
wait_for 120 'clvmd to complete the copy' is_healed vg/slow
state_is slow mirrored
wait_for 60 'the end of its activation' is_active_on slow ''
arrays_remove
