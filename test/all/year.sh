#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 2,000 LVs come and go, with outages, and nothing grows. This takes about two hours.
. "$(dirname "$(realpath "$0")")/lib.sh"
export CM_CYCLES=${CM_CYCLES:-2000}
all_shell "$CM_CYCLES cycles" 693
all_finish
