#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrord and clvmd are killed as an array fails, while it is away, and as it returns.
# long
# subjects: arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

daemon_kill() { on_each "$1" "pkill -KILL -x $2; while pgrep -x $2; do sleep .1; done >/dev/null"; }
daemon_restart() { daemon_kill "$@" && on_each "$@"; }

outage_mirror 32M
load_start
daemon_kill 1 cmirrord
daemon_kill 2 clvmd
array_fail a
on 1 cmirrord
on 2 clvmd
load_continues
legs_wait 'failed current'

daemon_restart '1 2' cmirrord
load_continues
legs_wait 'failed current'
mark_wait

array_restore a
outage_nodes=1 legs_wait '@(rebuilding|current) current'
daemon_restart 2 cmirrord
on_all pkill -KILL -x cm-worker
daemon_restart '1 2' clvmd
load_continues
legs_wait 'current current'
load_stop
healed_check
arrays_remove
