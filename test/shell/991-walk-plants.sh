#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The random walk fails on planted corruption, on planted hangs, and when its commands are refused.
# long
# subjects: walk
# rig: trio-arrays --disks 5 --size 48M
. "$RIG_SRC/test/shell/lib/walk.sh"

# finds TEXT STEP...
finds() {
	fails walk --seed 1 --script "${@:2}" > "$RIG_DIR/log/walk"
	grep "FAILED at step .*: $1" "$RIG_DIR/log/walk" || die "$(cat "$RIG_DIR/log/walk")"
	on_all pkill -KILL -x blockio || :
	on 1 dmsetup resume "${arrays[@]}"
	wait_for 60 "removal of the LVs" on 1 lvremove -qq -ff vg
}

finds 'health is OK .* while the legs .* differ' create heal corrupt_leg
finds 'wrong data' create heal corrupt_all_legs
finds 'health is OK while I/O .* hangs' create heal hang_writer
finds 'not healed' create heal hang_array
finds 'too many refusals' create heal all_arrays_fail extend extend extend
walk_finish
