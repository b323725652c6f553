#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# One replace on node 1 moves the exclusive guests of both nodes to a new array, while they write
# and the other node takes and removes their snapshots. No command may fail.
# long
# subjects: activation pvmove snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper
guest_area() { echo "--dev /dev/vg/guest$1 --seed $1 --area 1024:1280"; }	# beyond fill's part

arrays_vg a b
array_create c
on 1 cmirrorctl policy vg --mirrors 1 --activation local
for n in 1 2; do
	on $n lvcreate -y -aey -L8M -n guest$n vg
	fill $n guest$n first
	on 1 lvcreate -s -L8M -n snap$n vg/guest$n
	image[n]=first current[n]=second
	fill $n guest$n second
	bg $n write$n "verify write $(guest_area $n) --seconds 86400 --rate 5"
done

bg 1 replace cmirrorctl replace --yes vg $pv/b $pv/c
rounds=0
while bg_runs replace; do
	n=$((rounds++ % 2 + 1))
	holds $n snap$n "${image[n]}"
	on $((n % 2 + 1)) "lvremove -y vg/snap$n && lvcreate -s -L8M -n snap$n vg/guest$n"
	image[n]=${current[n]} current[n]=round$rounds
	fill $n guest$n "${current[n]}"
done
bg_wait replace 60
echo "$rounds snapshots were replaced during the move"
((rounds > 0))

on 1 pvs -S vg_name=vg | fails has $pv/b
on_all pkill -TERM -x verify
for n in 1 2; do
	bg_wait write$n 60
	on $n "verify check $(guest_area $n) --from /host/log/bg-write$n"
	holds $n guest$n "${current[n]}"
	holds $n snap$n "${image[n]}"
	is_active_on guest$n $n
	wait_sync vg/guest$n 60 $n
	check_legs vg/guest$n $n
done
on_all vgchange -an vg
arrays=(a b c)
arrays_remove
