#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about VGs has one severity, and its advice ends it.
# long
# subjects: health metadata
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/vgs.sh"

findings_run no_vg vg_stopped vg_missing vg_unknown metadata_unreadable metadata_damaged \
	metadata_forked
