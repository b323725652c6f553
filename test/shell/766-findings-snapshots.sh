#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about snapshots has one severity, and its advice ends it.
# long
# subjects: health snapshots
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/snapshots.sh"

findings_run snapshot_filling snapshot_invalid snapshot_unknown snapshot_store_failed \
	snapshot_suspect exclusive_only snapshot_no_server
