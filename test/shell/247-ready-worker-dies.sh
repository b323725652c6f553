#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A worker has said that it is ready for a change, and dies: the change is refused for that reason,
# and nobody's writers wait for a time-out.
# long
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

# The one with the VG's lock is started when all are ready.
mirror data 40M
wait_sync vg/data
writers_start /dev/vg/data 300 2048 20
bg 1 victim 'renice -n -20 $$
	until pkill -STOP -f "^clvmd --worker commit"; do sleep 0.01; done
	pkill -KILL -f "^clvmd --worker change"
	pkill -CONT -f "^clvmd --worker commit"'
check_refusal 1 'n1: the worker died' lvextend -L+4M vg/data
bg_wait victim
step lvextend -L+4M vg/data
writers_good /dev/vg/data
