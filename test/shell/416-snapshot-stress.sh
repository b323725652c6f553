#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 411 for the snapshot targets.
# subjects: module snapshots
KT_PROGRAM=test_target_snapshot_stress exec bash /src/test/shell/411-stress.sh
