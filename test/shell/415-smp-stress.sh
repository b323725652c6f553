#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 413 on four processors with preemption, lockdep and KASAN.
# long
# subjects: module
# rig: --kernel kasan
exec bash /src/test/shell/413-degraded-stress.sh
