#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 100,440 seeds of the simulator: 3,720 of each class with each client. Some with a core log, some
# with an administrator; and every mutant of the simulator is caught. Then 111,000 with log
# format 2.
. "$(dirname "$(realpath "$0")")/lib.sh"
sim=${CM_TOP_BUILDDIR:-.}/test/sim/sim
for start in 1 621 1241 1861 2481 3101; do
	for client in stock mixed target; do
		all_one "$client, all classes, 620 seeds from $start" \
			"$sim" --client $client --seeds 620 --start $start
	done
done
for client in stock mixed target; do
	all_one "$client, all classes, 100 seeds with a core log" \
		"$sim" --client $client --seeds 100 --core
	all_one "$client, all classes, 300 seeds with an administrator" \
		"$sim" --client $client --seeds 300 --admin
done
# Each ends with the first seed that shows it; of late-page one in some hundreds does.
all_one 'all mutants' "$sim" --all-mutants --seeds 1000
for start in 1 1201 2401 3601 4801; do
	all_one "format 2, target, 1,200 seeds from $start" \
		"$sim" --format 2 --client target --seeds 1200 --start $start
done
all_one 'stale marks and deleted witnesses, 10,000 seeds' \
	"$sim" --format 2 --proxies --client mixed --class metadata --seeds 10000 --start 100001
all_one 'arrays that stall, 50,000 seeds' \
	"$sim" --format 2 --client target --class stall --seeds 50000 --start 100001
all_one 'format 2, stock, 200 seeds' "$sim" --format 2 --client stock --seeds 200
all_one 'format 2, mixed, 400 seeds' "$sim" --format 2 --client mixed --seeds 400
all_one 'format 2, mixed, 100 seeds with an administrator' \
	"$sim" --format 2 --client mixed --seeds 100 --admin
all_one 'proxies, target, 600 seeds' "$sim" --proxies --client target --seeds 600
all_one 'proxies, mixed, 100 seeds' "$sim" --proxies --client mixed --seeds 100
all_one 'a first copy, mixed, 500 seeds' "$sim" --first-copy --client mixed --seeds 500
all_one 'a move, target, 1,000 seeds' "$sim" --move --client target --seeds 1000
all_one 'a move, mixed, 200 seeds' "$sim" --move --client mixed --seeds 200
all_one 'the site decision, 52,000 seeds' "${CM_TOP_BUILDDIR:-.}/test/sites/test_sites" 52000
all_finish
