#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# 413 with copied buffers.
# subjects: module
KT_COPY=1 exec bash /src/test/shell/413-degraded-stress.sh
