#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about the next boot has one severity, and its advice ends it.
# long
# subjects: health systemd
# rig: pair-arrays --systemd --script-time 900
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/setup.sh"

findings_run boot_incomplete boot_manual
