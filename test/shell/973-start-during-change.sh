#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A guest can start during a command on its stopped disk, and a script's habits do no harm.
# long
# subjects: activation changes pvmove snapshots
# rig: pair-arrays --size 96M
. "$RIG_SRC/test/shell/lib/stores.sh"

pv=/dev/mapper
private=/dev/mapper/clvmd:vg-data
await_device='until [ -e '$private' ]; do kill -0 $! || exit; sleep 0.05; done'

arrays_vg a b c
on 1 lvcreate -qq -y -m1 -aly -L4M -n data vg $pv/{a,b}
word_fill data old 4
wait_sync vg/data

echo "== only a whole answer confirms"
for line in yesterday 'yes please' yum; do fails on 1 "echo '$line' | lvremove vg/data"; done
on 1 env --ignore-signal=CHLD lvchange --test --addtag tag vg/data

for command in 'lvcreate -s -m1 -L4M -n snap vg/data' "pvmove -i1 -n data $pv/b $pv/c"; do
	echo "== a start during $command"
	on 1 "udevadm settle; lvchange -an vg/data; $command & $await_device
		lvchange -aly vg/data && wait \$!"
	word_check vg/data old 4
done

echo "== a prompt for another LV holds no lock"
on 1 'lvcreate -qq -s -L4M -n one vg/data && lvcreate -qq -s -L4M -n two vg/data &&
	lvcreate -qq -y -m1 -L4M -n used vg && udevadm settle && lvchange -an vg/data'
bg 1 prune '(until [ -e /tmp/go ]; do sleep 1; done; echo y) | lvremove vg/one vg/two vg/used'
wait_for 30 "the removals" is_gone two
wait_for 10 "the start" on 2 lvchange -aey vg/data
on 1 touch /tmp/go
bg_wait prune 60
on 2 'udevadm settle; lvchange -an vg/data'

echo "== a refused removal keeps a snapshot that was taken meanwhile"
on 1 'lvcreate -qq -y -m1 -L4M -n asks vg && lvcreate -qq -m1 -an -Zn -L4M -n guest vg'
bg 1 prune '(while [ -e /tmp/go ]; do sleep 1; done; echo y) |
	lvremove vg/asks vg/guest 2> /tmp/said'
wait_for 30 "the prompt" on 1 grep -qs really /tmp/said
on 2 'lvchange -aey vg/guest && lvcreate -qq -s -L4M -n kept vg/guest'
on 1 rm /tmp/go
fails bg_wait prune 60
get_lv 1 vg/kept origin | has guest
on 2 lvremove -qq -y vg/guest

echo "== the removal of a snapshot keeps its origin locked"
on 1 'udevadm settle; lvchange -an vg/data'
array_slow a 2000
bg 1 remover lvremove -y vg/snap
wait_for 30 "the lock of the VG" on 1 'lvmlockctl -i | grep "^LK VG ex"'
on 1 lvmlockctl -i | has '^LK LV ex'
array_restore a
bg_wait remover
is_gone snap

echo "== a killed lvcreate -s leaves the disk to the other nodes"
on 1 "lvcreate -s -m1 -L4M -n killed vg/data & $await_device; kill -9 \$!"
wait_for 30 "the activation" on 2 lvchange -aly vg/data
wait_for 90 "the end of the command's activation" on 1 test ! -e $private

echo "== two nodes choose a name at once"
on 1 lvchange -aly vg/data
on_all lvcreate -s -L4M vg/data
on 1 lvs vg/lvol0 vg/lvol1

echo "== a delayed merge says how to go on"
on 1 'lvchange -aey vg/data && lvconvert --merge vg/lvol0 < /dev/vg/data'
on 1 lvextend -L8M vg/lvol0
get_lv 1 vg/lvol0 lv_size | has -x 8.00m
check_refusal 1 'lvchange --refresh' lvcreate -s -L4M vg/data
on 1 lvchange --refresh vg/data
wait_for 60 "the merge" is_gone lvol0

echo "== a closed pipe stops no removal"
on 1 lvcreate -qq -y -m1 -L4M -n other vg
on 1 "printf ' Y\nyes\n' | lvremove vg/lvol1 vg/other | :"
for lv in lvol1 other; do is_gone $lv; done

echo "== the marks of a former mirror do not keep it from starting"
on 1 'lvcreate -qq -an -Zn -ky --addtag cmirror_skip -L4M -n repaired vg &&
	lvchange -ay vg/repaired && test -b /dev/vg/repaired'
lvs_remove
arrays_remove
