#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Node 1 runs the current build and node 2 the previous release. Each gives the commands that need
# the other node, under verified writes and with a deadline. An array then fails and returns.
# long
# release
# subjects: arrays releases snapshots
# rig: bare --nodes 2 --two-node --size 200M --script-time 1200
. "$RIG_SRC/test/shell/lib/sets.sh"
. "$RIG_SRC/test/shell/lib/scrub.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

outage_blocks=256
outage_policy_tag=cmirror_io_deadline=60

version_copy 2 release
cluster_up
check_version 1 current current
check_version 2 release release
outage_mirror 8M
on 1 cmirrorctl policy vg --io-deadline 60
wait_for 30 "the guards" on_all grep -q . /proc/cmirror-guard/tables
load_start

for n in 1 2; do
	other=$((3 - n))
	echo "== node $n creates a mirror and a snapshot set"
	on $n lvcreate -qq -y -m1 -L4M -n by$n vg
	wait_sync vg/by$n
	fill $n by$n old
	on $n lvcreate -qq -s -m1 -L8M -n set vg/data vg/by$n
	fill $other by$n new
	holds $n by${n}_set old
	load_continues

	echo "== node $other removes one snapshot, and merges the other"
	on $other lvremove -qq -y vg/data_set
	on $other lvconvert --merge -i1 vg/by${n}_set
	holds $n by$n old

	echo "== node $n changes an LV that is exclusive on node $other"
	on $n lvchange -aln vg/by$n
	on $other lvchange -aey vg/by$n
	on $n lvextend -qq -L+4M vg/by$n
	wait_sync vg/by$n 60 $other
	holds $other by$n old
	on $other lvchange -an vg/by$n

	echo "== node $n scrubs the active mirror"
	syncaction $n check data '.result == "clean"'
	load_continues
done

echo "== an array fails, and the mirrors heal, also the inactive ones"
on 2 lvcreate -qq -s -m1 -L12M -n snap vg/data
legs_wait 'current current' vg/snap
array_fail a
legs_wait 'failed current'
load_continues
for n in 1 2; do
	on $n lvchange -aey vg/by$n
	fill $n by$n degraded
	mark_wait vg/by$n
	on $n lvchange -an vg/by$n
done
array_restore a
for n in 1 2; do wait_for 120 "the healing of vg/by$n" is_healed vg/by$n; done
legs_wait 'current current' vg/snap
on 1 lvremove -qq -y vg/snap
load_stop
healed_check
for n in 1 2; do
	on $n lvchange -asy vg/by$n
	holds $((3 - n)) by$n degraded
	check_legs vg/by$n
done
wait_for 90 "good health" on_all cmirrorctl health --cluster
check_handover
