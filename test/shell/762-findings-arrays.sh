#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about arrays has one severity, and its advice ends it.
# long
# subjects: arrays health
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/arrays.sh"

findings_run array_down array_unreachable array_offline array_unknown duplicate_pv \
	pv_short cut_off io_hung cannot_start redundancy_lost
