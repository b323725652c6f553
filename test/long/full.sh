#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The suite of scripts/check --full: the shell tests, or those of the shard CM_SHARD. CM_SEED
# selects the rows of the tables, and the turns in test/long/turns. Prints TAP.
set -u
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
# A resumed run must not count a script that ran only in part.
unset T S CM_{ACTIVITIES,CASES,CELLS,FAULTS,FINDINGS,FORMS,MIRRORS,PARTS,PHASES,PLACES,PROGRAMS} \
	CM_{RIG_OPTIONS,ROUNDS,ROWS,SCRIPT,SECTIONS,SOAK_S,STATES,STREAM,STRESS_S,VICTIMS} \
	CM_{LIVE_PHASES,NODE_KILLS,REGION_SIZES}
. "$top/test/all/lib.sh"

export CM_KILLS=1 CM_STEPS=30 CM_SETS=3 CM_SNAPSHOTS=4 CM_SEED=${CM_SEED:-1}
# Long tests wait much: it takes five rigs to keep a processor busy. Ten need about 9 GiB.
export CM_RIGS=${CM_RIGS:-$(($(nproc) < 2 ? 5 : 10))}
echo "# to repeat one script:" \
	"CM_KERNEL=${CM_KERNEL-} CM_KILLS=$CM_KILLS CM_SEED=$CM_SEED" \
	"CM_STEPS=$CM_STEPS CM_SETS=$CM_SETS CM_SNAPSHOTS=$CM_SNAPSHOTS test/shell/run -v NAME"
all_shell "seed $CM_SEED" --full --shard "${CM_SHARD:-1/1}"
all_finish
