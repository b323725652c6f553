#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes, cut apart under load: both have quorum, and only fencing decides. The same while
# either is being activated.
# long
# subjects: cluster latency
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
mirror data 48M
wait_sync vg/data
episode_table {,1:,2:}two_node_partition
