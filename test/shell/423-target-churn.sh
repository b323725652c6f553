#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 422 with the target in place of dm-mirror.
# subjects: module
# rig: --kernel debug --mem 640M
KT_TYPE=cmirror exec bash /src/test/shell/422-churn.sh
