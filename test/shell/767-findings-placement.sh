#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each finding about placement has one severity, and its advice ends it.
# long
# subjects: health policy
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/findings/common.sh"
. "$RIG_SRC/test/shell/lib/findings/placement.sh"

findings_run policy domain_unused domain_missing legs_share_pv legs_share_array \
	log_at_risk store_at_risk metadata_at_risk not_redundant
