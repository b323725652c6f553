#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about thin pools has one severity, and its advice ends it.
# long
# subjects: health thin
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/thin.sh"

findings_run pool_space pool_full pool_contended pool_failed
