#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Mirrors that run on one node: after the loss of its site, the other node starts those whose leg
# it knows to be current. They follow the preferred site, and both survive a restart of cmirrord.
# long
# subjects: activation arrays policy
# rig: pair-arrays --disks 6 --script-time 900
. "$RIG_SRC/test/shell/lib/policy.sh"

cmirrord_kill() { on "$1" 'pkill -KILL -ox cmirrord; while pgrep -x cmirrord; do sleep 0.2; done'; }
cmirrord_start() { on "$1" 'cmirrord && clvmd --await-quorum'; }
knows_preference() { ! on_all cmirrorctl dump | has 'preferred_domain=0'; }
is_cut_off() { [ "$(on 1 cmirrorctl status --json vg/data | jq .mirrors[0].cut_off_node)" = 1 ]; }
arrays_set() { # arrays_set fail|restore NODE ARRAY...
	local array
	for array in "${@:3}"; do "array_$1" "$array" "$2"; done
}

on_all "mkdir -p /etc/cmirror; echo 'proxy_witness = 1' >> /etc/cmirror/cmirror.conf"
for n in 1 2; do cmirrord_kill $n; cmirrord_start $n; done
policy_vg
for array in e f; do array_create $array; done
on 1 vgcreate -qq --shared other /dev/mapper/{e,f}
on 2 vgchange -qq --lock-start other
for vg in vg other; do on 1 cmirrorctl policy $vg --mirrors 1 --activation local; done
on 1 vgchange -qq --addtag cmirror_prefer=west vg

echo "== a leg fails and returns while node 2 has no cmirrord"
on 1 lvcreate -qq -L 4M -n stopped vg /dev/mapper/{a,c}
on 1 'lvcreate -qq -L 4M -n one other && lvcreate -qq -L 4M -n two other'
on 1 'lvchange -qq --setactivationskip y other/two && vgchange -qq -an other'
cmirrord_kill 2
array_fail c
fill 1 stopped cold
array_restore c
outage_nodes=1 legs_wait 'current current' vg/stopped
on 1 lvchange -an vg/stopped
cmirrord_kill 1
for n in 1 2; do cmirrord_start $n; done
wait_for 60 "the end of the stale mark" is_healed vg/stopped

echo "== the storage link splits, and node 1 yields to the west"
wait_for 30 "a new LV" on 1 lvcreate -qq -L 8M -n data vg /dev/mapper/{a,c}
wait_for 30 "the preference" knows_preference
on 2 dmsetup suspend --noflush --nolockfs a
array_fail c 1
bg 1 held dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct status=none
wait_for 30 "node 1 to hold its write" is_cut_off
array_fail a 2
outage_nodes=1 legs_are 'current current'
cmirrord_kill 1
cmirrord_start 1
wait_for 30 "node 1 to yield again" on 1 "cmirrorctl health | grep 'CRITICAL.*cannot reach'"
sleep 6
bg_runs held
for array in a c; do array_restore $array; done
bg_wait held 60
outage_nodes=1 legs_wait 'current current'
wait_for 60 "the end of any stale mark" is_healed vg/data

echo "== the east fails just after one mirror has dropped its western leg"
on 1 lvcreate -qq -L 4M -n dropped vg /dev/mapper/{b,d}
load_start 1
on 1 pkill -STOP -x clvmd	# so that LVM's metadata does not tell
array_fail d 1
fill 1 dropped newest
crash 1
arrays_set fail 2 a b e
load_lost 1
wait_for 60 "fencing of node 1" fenced 1
wait_for 30 "the notes" on 2 test -e /run/cmirror/proxy-notes
cmirrord_kill 2
cmirrord_start 2
on 2 lvchange -asy vg/data vg/stopped
writers_check 2 /dev/vg/data
holds 2 stopped cold
fill 2 stopped warm
check_refusal 2 'legs are stale' lvchange -asy vg/dropped
check_refusal 2 'vg/dropped: the visible legs are stale' cmirrorctl force-activate --yes vg
check_inactive vg/dropped 2

echo "== with damaged notes, cmirrord cannot testify, and one command forces a VG"
cmirrord_kill 2
on 2 truncate -s -1 /run/cmirror/proxy-notes
cmirrord_start 2
legs_wait 'failed current'
check_refusal 2 'may be stale' lvchange -asy other/one
check_refusal 2 'was not activated' 'echo n | cmirrorctl force-activate other'
on 2 cmirrorctl force-activate --yes other
for lv in one two; do legs_are 'failed current' other/$lv; done
on 2 'vgchange -an other && vgchange -K -asy other'
on 2 cmirrorctl force-activate other | has 'No mirror'

echo "== the east returns"
arrays_set restore 2 a b e
on 2 lvchange -asy vg/dropped
holds 2 dropped newest
for lv in data stopped dropped; do
	legs_wait 'current current' vg/$lv
	on 2 cmirrorctl check vg/$lv
done
holds 2 stopped warm
