#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# rig: --kernel debug --mem 640M
# 422 with the target in place of dm-mirror.
KT_TYPE=cmirror exec bash /src/test/shell/422-churn.sh
