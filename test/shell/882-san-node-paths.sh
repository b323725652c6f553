#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The coordinating node loses all paths to both arrays, first with multipath queueing and then with
# errors. No write fails or is lost, no node is fenced, and the mirror heals by itself.
# long
# subjects: arrays san
# rig: pair-arrays --san 2 --token 20000 --disks 0
. "$RIG_SRC/test/shell/lib/outage.sh"

paths_lose() {
	local array
	load_start
	for array in a b; do san_unplug $array 1; done
	for array in a b; do san_paths_wait $array 0 1; done
	sleep 40	# well beyond no_path_timeout
	on_all cmirrorctl status
	fails on 1 cmirrorctl health
}

paths_return() {
	local array
	for array in a b; do san_plug $array 1; done
	for array in a b; do san_paths_wait $array 2 1; done
	load_continues
	load_stop
	healed_check
	[ ! -s "$RIG_DIR/log/fence" ] || die "a node was fenced"
}

outage_mirror 16M
[ "$(get_status 1 coordinator)" = 1 ] || die "node 1 should coordinate"

# NVMe's multipath always fails the I/O after its timeout.
if [ "$RIG_SAN_KIND" != nvme ]; then
	echo "== multipath queues"
	paths_lose
	load_continues 2
	paths_return
	on 1 multipathd disablequeueing maps
fi

echo "== multipath fails the I/O"
paths_lose
load_continues 2
paths_return
arrays_remove
