#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With the module, the coordinator crashes while both nodes write. The other node continues, and
# both legs have every acknowledged write.
# breaks its node
# subjects: cluster log
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

outage_mirror 16M
load_start
crash_fenced "$(get_status 1 coordinator)"
writers_finish
healed_check
arrays_remove
