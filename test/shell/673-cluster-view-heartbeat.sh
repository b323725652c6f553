#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The cluster view with fencing by disk heartbeat, where a failed region is a problem too.
# long
# subjects: health heartbeat latency
# rig: bare --nodes 2 --two-node --disks 6
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

hb_create
hb_start
cluster_up
on 1 vgcreate -qq --shared vg /dev/ubd{a,b}
on_all vgchange -qq --lock-start vg
mirror data 8M --nosync
view_wait 2 'verdict, lv("data").active_on' 'ok n1 n2'
hb_fail 3 1
view_wait 2 verdict 'warning heartbeat'
view_health 2 1 'n1: the heartbeat on .*hb3 has failed'
hb_restore 3 1
view_wait 2 verdict ok
