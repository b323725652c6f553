#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 411 with a core log.
# subjects: module
KT_CORE=1 exec bash /src/test/shell/411-stress.sh
