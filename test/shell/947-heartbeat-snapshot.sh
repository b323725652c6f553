#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A snapshot of a mirror without a fence agent: the node with its server is cut off under load.
# long
# subjects: heartbeat snapshots
# rig: bare --disks 6
. "$RIG_SRC/test/shell/lib/origins.sh"
hb_threshold=$((35 * RIG_EMULATED))	# corosync must decide within a third of the dead time
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

hb_create
hb_start
cluster_up
outage_mirror 8M
load_start
snapshot_take 2 one
server=$(on 2 cmirrorctl status --json | grep -oPm 1 '"server": *\K[0-9]+')
survivor=$((server % 3 + 1))

cut "$server"
hb_wait_log $survivor "n$server failed and is fenced"
fails alive "$server"
load_continues
snapshot_check one
wait_sync vg/data
snapshot_take $survivor two
load_verify
snapshot_check one two
check_legs vg/data
fails grep -s fenced "$RIG_DIR/log/fence"
