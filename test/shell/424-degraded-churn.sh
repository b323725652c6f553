#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 423 with log format 2.
# subjects: module
# rig: --kernel debug --mem 640M
KT_FORMAT=2 exec bash /src/test/shell/423-target-churn.sh
