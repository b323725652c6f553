#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about the I/O deadline has one severity, and its advice ends it.
# long
# subjects: health stalls
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/deadline.sh"

findings_run no_deadline late_writes
