#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about legs and logs has one severity, and its advice ends it.
# long
# subjects: arrays health
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/legs.sh"

findings_run leg_failed log_copy_failed log_failed leg_offline inactive_stale \
	leg_diverged leg_slow witness
