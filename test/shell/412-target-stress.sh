#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 411 with the target in place of dm-mirror.
# subjects: module
KT_TYPE=cmirror exec bash /src/test/shell/411-stress.sh
