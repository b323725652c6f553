#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two of three nodes die at once: the third, without quorum, waits, and goes on when they are back.
# All die at once. The same while one is being activated: one that dies, the one that is left.
# long
# subjects: cluster latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
mirror data 48M
wait_sync vg/data
episode_table 'two_die 1 3' all_die '3:two_die 1 3' '3:two_die 1 2' 3:all_die
