#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about fencing, votes, the module, ports and settings has one severity, and its advice
# ends it.
# long
# subjects: health
# rig: trio-arrays --nodes 2 --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/setup.sh"

findings_run fencing_missing fencing_outdated vote_missing module_missing \
	port_blocked settings_conflict settings_differ fencing_unverified quorum_rules
