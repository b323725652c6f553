#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# corosync dies on the coordinator, and on another, under load.
# long
# subjects: cluster latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
mirror data 48M -R 4k
wait_sync vg/data
episode_table 'corosync_dies 1' '3:corosync_dies 2'
