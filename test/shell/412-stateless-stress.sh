#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 411 with a table that has no leg states.
# subjects: module
KT_FORMAT=1 exec bash /src/test/shell/411-stress.sh
