#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 413 with copied buffers, on four processors with preemption, lockdep and KASAN.
# long
# rig: --kernel kasan
KT_COPY=1 exec bash /src/test/shell/413-degraded-stress.sh
