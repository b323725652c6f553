#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node with a released clvmd is unknown in the cluster view, and logs nothing about the requests.
# long
# release 7047565
# subjects: health latency releases
# rig: bare --module 1
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/release.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

version_copy 3 release
cluster_up
vg_up
mirror data 8M --nosync
view_wait 1 'verdict, .nodes[].state, lv("data").health' \
	'unknown node-unknown up up unknown in-sync'
view_health 1 3 'n3: clvmd is from an older release'
fails grep 'message from .* dropped' "$RIG_DIR/log/syslog-3"

version_copy 3 current
view_health 3 3 'n3: clvmd is from an older release'
daemon_stop 3 clvmd
on 3 'clvmd && { pgrep -x csnapd || csnapd; }'
view_wait 1 'verdict, lv("data").active_on' 'ok n1 n2 n3'

echo '== a node that ran no mirror also stops all locks until it is fenced'
on 3 lvchange -aln vg/data
fence_mode fail
crash 3
view_wait 1 verdict 'critical node-lost'
fence_mode ok
view_wait 1 verdict 'warning node-down' 90
