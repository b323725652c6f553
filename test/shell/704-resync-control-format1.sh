#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 701-resync-control.sh with log format 1.
# long
# subjects: health log
# rig: trio --module all
format=1
. "$RIG_SRC/test/shell/701-resync-control.sh"
