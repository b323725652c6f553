#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The short suite's sample of 402: quick programs for the log, the mirror target and snapshots.
# subjects: latency module
CM_PROGRAMS='test_life test_target_reads test_target_snapshot test_target_snapshot_agent' \
	exec bash /src/test/shell/402-programs.sh
