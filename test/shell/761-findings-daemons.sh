#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about daemons and quorum has one severity, and its advice ends it.
# long
# subjects: health
# rig: trio-arrays --nodes 2 --module 1 --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/daemons.sh"
. "$RIG_SRC/test/shell/lib/findings/nodes.sh"

findings_run daemon_down csnapd_down daemon_silent locks_blocked not_reconnected warning \
	module_required conf_invalid capacity not_mounted vg_full commit_waiting reload_waiting \
	no_quorum
