#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about tables, copies and scrubs has one severity, and its advice ends it.
# long
# subjects: health
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/mirrors.sh"

findings_run resyncing paused stopped io_held table_mismatch plain_lvm scrub \
	scrub_overdue inactive_unsynced move_stopped unreadable
