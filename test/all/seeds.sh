#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The simulator's seeds: about 210,000 with disk logs and 60,000 with core logs, with each client
# and during moves. Every mutant of the simulator must be caught.
. "$(dirname "$(realpath "$0")")/lib.sh"
sim=${CM_TOP_BUILDDIR:-.}/test/sim/sim

seeds() { all_one "sim $*" "$sim" "$@"; }

for start in 1 1201 2401 3601 4801; do
	seeds --client target --seeds 1200 --start $start
done
for client in stock mixed; do
	seeds --client $client --seeds 600
done
for client in stock mixed target; do
	seeds --client $client --admin --seeds 100
done
# Each ends with the first seed that shows it; of late-page one in some hundreds does.
seeds --all-mutants --seeds 1000
seeds --client mixed --proxies --class metadata --seeds 10000 --start 100001
seeds --client target --class stall --seeds 50000 --start 100001
seeds --client target --proxies --seeds 600
seeds --client mixed --proxies --seeds 100
seeds --client mixed --first-copy --seeds 500
seeds --client target --move --seeds 1000
seeds --client mixed --move --seeds 200
seeds --client target --core --seeds 1500
seeds --client target --core --move --seeds 1000
for client in stock mixed; do
	seeds --client $client --core --seeds 400
	seeds --client $client --core --move --seeds 400
done
seeds --client mixed --core --proxies --admin --seeds 200
all_one 'the site decision, 52,000 seeds' "${CM_TOP_BUILDDIR:-.}/test/sites/test_sites" 52000
all_finish
