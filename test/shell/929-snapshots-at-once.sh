#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Twenty snapshots that are requested at once all succeed, with few workers and no alarm.
# long
# subjects: policy scale snapshots
# rig: pair-arrays --mem 1G --script-time 1800 --disks 3
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"

on 1 vgcreate -qq --shared vg /dev/ubd{a,b}
on 2 vgchange -qq --lock-start vg
mirrors_generate 20
on 1 'cmirrorctl policy vg --mirrors 1 > /dev/null && vgchange -qq -asy vg'
wait_for 120 "good health" on_all cmirrorctl health
on_all grep MemAvailable /proc/meminfo

bg 1 backup 'seq 20 | xargs -P 20 -I N lvcreate -qq -s -l 2 -n sN vg/mN'
while bg_runs backup; do
	for n in 1 2; do
		said=$(on $n cmirrorctl health) || die "node $n: $said"
		workers=$(on $n "pgrep -cf 'clvmd --[w]orker (change|commit)'") || :
		echo "node $n: $workers workers, $(on $n grep MemAvailable /proc/meminfo)"
		((workers <= 8)) || die "too many workers"
	done
	sleep 2
done
bg_wait backup
on 2 cmirrorctl health | has '40 mirrors in sync, 20 snapshots valid'
aux_vgs_remove
