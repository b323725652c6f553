#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about nodes has one severity, and its advice ends it.
# long
# subjects: cluster health
# rig: pair-arrays --corosync knet --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/nodes.sh"

findings_run node_down node_lost node_unknown link_down
