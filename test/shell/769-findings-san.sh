#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about a SAN has one severity, and its advice ends it.
# long
# weight: 3
# packaged kernel
# rig: --nodes 2 --two-node --cluster --token 20000 --san 2 --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/san.sh"

findings_run queueing leg_refused
