#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 422 with tables that have no leg states.
# subjects: module
# rig: --kernel debug --mem 640M
KT_FORMAT=1 exec bash /src/test/shell/422-churn.sh
