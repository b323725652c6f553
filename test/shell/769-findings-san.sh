#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about a SAN has one severity, and its advice ends it.
# long
# subjects: health san
# rig: pair-arrays --token 20000 --san 2 --script-time 1200 --disks 0
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/san.sh"

findings_run queueing leg_refused
