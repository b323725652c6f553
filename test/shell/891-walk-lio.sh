#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The random walk on three LIO arrays with ALUA, with two LUNs each.
# long
# subjects: san walk
# rig: trio-san --san-kind lio --script-time 10800
. "$RIG_SRC/test/shell/lib/walk.sh"

walk_random 80
