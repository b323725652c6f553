#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each node writes a block of its own without a pause, all in one region, as the heartbeat of a
# cluster file system does: the region gets in sync all the same.
# long
# subjects: log
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"

hot_write() { # hot_write NODE: its block, twenty times a second
	bg "$1" "hot$1" verify write --dev /dev/vg/data --seconds 3600 --rate 20 \
		--area "$((2050 + $1)):$((2051 + $1))"
}

mirror data 16M -R 1M
for n in 1 2; do hot_write "$n"; done
for n in 1 2; do wait_for 30 "a write on node $n" grep -qs '^a ' "$RIG_DIR/log/bg-hot$n"; done
wait_sync vg/data 45
for n in 1 2; do bg_runs "hot$n" || die "node $n had ceased to write"; done
on_all pkill -TERM -x verify
for n in 1 2; do bg_wait "hot$n" 60 > "$RIG_DIR/journal$n" || die "node $n: a writer failed"; done
wait_sync vg/data 20
check_legs vg/data
