#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Partitions under load: the majority fences the rest and goes on, wherever the coordinator is.
# long
# subjects: cluster latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
mirror data 48M -R 4k
wait_sync vg/data
episode_table 'partition 3 "1 2"' 'partition 1 "2 3"' '2:partition 3 "1 2"'
