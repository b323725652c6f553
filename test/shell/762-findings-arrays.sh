#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about arrays has one severity, and its advice ends it.
# long
# weight: 4
# rig: --nodes 2 --two-node --cluster --token 10000 --disks 4 --module all --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/arrays.sh"

findings_run array_down array_unreachable array_offline array_unknown duplicate_pv \
	pv_short cut_off io_hung cannot_start redundancy_lost
