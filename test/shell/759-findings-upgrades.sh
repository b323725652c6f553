#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A deferred restart has one severity, and its advice ends it.
# long
# subjects: health releases
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/upgrades.sh"

findings_run restart_pending
