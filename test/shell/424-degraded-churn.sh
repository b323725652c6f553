#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# rig: --kernel debug --mem 640M
# 423 with log format 2.
KT_FORMAT=2 exec bash /src/test/shell/423-target-churn.sh
