#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An older release creates two mirrors. One is stopped cleanly, and all nodes lose power while they
# write to the other. The current build opens both, finds every acknowledged write, and
# resynchronizes the dirty regions but no others. Both then use log format 2. A node that
# goes back to that release joins only if it is the previous one, and is otherwise refused by name.
# long
# release 47986ff
# subjects: releases
# rig: bare --module 1,2 --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/release.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

checksum() { on "$1" "set -o pipefail; dd if=/dev/$2 bs=1M iflag=direct status=none | cksum"; }
has_written() { [ "$(grep -c '^a ' "$RIG_DIR/log/bg-write$1")" -ge 100 ]; }

# open_mirror VG/LV: a full resync would hide a log that was not understood. It would also overwrite
# the marker in a clean region of the second leg.
open_mirror() {
	local n
	plant 1 "$1_mimage_1" 12
	on 1 lvchange -asy "$1"
	check_active "$1" "1 2 3"
	format_is 2 "$1"
	for n in 1 2 3; do wait_sync "$1" 60 $n; done
	planted 1 || die "$1: a clean region was resynchronized"
	on 1 dd "if=/dev/mapper/$(get_dm "$1")_mimage_0" "of=/dev/$1" bs=1M skip=12 seek=12 \
		count=1 iflag=direct oflag=direct status=none
	check_legs "$1"
}

release_cluster_up
mirror stopped 16M -m2 -R 64k
mirror crashed 16M -R 1m
wait_sync vg/stopped
wait_sync vg/crashed
on_all 'dd if=/dev/urandom of=/dev/vg/stopped bs=1M seek=$RIG_NODE count=1 oflag=direct status=none'
stopped_checksum=$(checksum 1 vg/stopped)
on 1 lvchange -an vg/stopped
check_inactive vg/stopped "1 2 3"

# Each node keeps one region dirty, so recovery needs the bitmap of every node.
writers_start /dev/vg/crashed 600 256 100
for n in 1 2 3; do wait_for 60 "writes of node $n" has_written $n; done
for n in 1 2 3; do bg_runs write$n; done
power_cycle
for n in 1 2 3; do fails bg_wait write$n > /dev/null; done
cluster_up
vg_up
check_cluster_version current

echo "== the mirror that was stopped cleanly"
open_mirror vg/stopped
for n in 1 2 3; do
	[ "$(checksum $n vg/stopped)" = "$stopped_checksum" ] || die "node $n reads other data"
done

echo "== the crashed mirror, whose legs differ in each dirty region"
for region in 0 1 2; do plant 1 vg/crashed_mimage_1 $region; done
open_mirror vg/crashed
for n in 1 2 3; do writers_check $n /dev/vg/crashed; done

echo "== both can be extended and written"
for lv in vg/stopped vg/crashed; do
	on 2 lvextend -L 24M $lv
	writers_start /dev/$lv 2 2048 100
	writers_wait 60
	wait_sync $lv
	writers_check 3 /dev/$lv
	check_legs $lv
done

echo "== a node is downgraded"
node3_switch() { # node3_switch VERSION
	local daemon
	version_copy 3 "$1"
	for daemon in cmirrord clvmd; do
		daemon_stop 3 $daemon
		on 3 $daemon
	done
	on 3 clvmd --await-quorum
}
on 1 lvchange -an vg/stopped
on 3 lvchange -aln vg/crashed
node3_switch release
if ! is_previous_release; then
	wait_for 30 "the refusal" check_refusal 1 'n3.* incompatible release' \
		cmirrorctl health --cluster
	refusal='n3 runs a release before 0.4.0: upgrade it'
	check_refusal 1 "$refusal" lvchange -asy vg/stopped
	check_refusal 2 "$refusal" lvextend -L+4M vg/crashed
	check_refusal 3 "$refusal|speaks protocol" lvchange -asy vg/stopped
	check_inactive vg/stopped '1 2 3'
	writers_start /dev/vg/crashed 2 2048 100 '1 2'
	writers_wait 60 '1 2'
	on 2 lvchange -aln vg/crashed
	node3_switch current
fi
wait_for 30 "activation on all nodes" on 3 lvchange -asy vg/crashed
check_active vg/crashed '1 2 3'
writers_check 3 /dev/vg/crashed
