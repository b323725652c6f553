#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 412 with log format 2.
# subjects: module
KT_FORMAT=2 exec bash /src/test/shell/412-target-stress.sh
