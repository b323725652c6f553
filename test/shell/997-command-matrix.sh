#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A sample of the command matrix (lib/matrix.sh). CM_CELLS=all runs all of it.
# long
# breaks its node
# subjects: changes commands
# rig: trio-arrays --disks 5 --size 32M --time 14400
. "$RIG_SRC/test/shell/lib/matrix.sh"

seed=${CM_SEED:-$SRANDOM}
echo "seed $seed"
RANDOM=$seed
matrix_run "${CM_CELLS:-1}"
