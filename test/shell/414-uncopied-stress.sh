#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 411 without copied buffers.
# subjects: module
KT_UNCOPIED=1 exec bash /src/test/shell/411-stress.sh
