#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 411 on four processors with preemption, lockdep and KASAN.
# long
# subjects: module
# rig: --kernel kasan
exec bash /src/test/shell/411-stress.sh
