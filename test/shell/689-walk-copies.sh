#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The walk's faults that offer a wrong copy, and commands while a node is down, each once.
# long
# subjects: latency scrub walk
# rig: trio-arrays --disks 5 --size 48M --script-time 1800
. "$RIG_SRC/test/shell/lib/walk.sh"

walk --seed 1 --script create heal leg_is_damaged heal array_is_restored heal \
	idle_array_is_restored heal array_returns_empty heal array_shrinks refresh heal \
	outage_is_not_recorded tag heal node_stays_down create extend rename heal \
	clone_replaces_path fault_lasts refresh | tee "$RIG_DIR/log/walk"
for fault in leg_is_damaged {,idle_}array_is_restored array_returns_empty node_stays_down; do
	has -E "^$fault +1$" "$RIG_DIR/log/walk" || die "$fault did not apply"
done
walk_finish
