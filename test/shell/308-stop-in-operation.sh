#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A clvmd that is stopped during an operation completes it and leaves its lockspace. Otherwise
# dlm_controld could not stop, and a shutdown would end with the fencing of the node.
# long
# subjects: activation cluster
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"

mirror data 8M --nosync
on 2 pkill -STOP -ox clvmd
bg 1 down lvchange -an vg/data
wait_for 30 'the operation lock' on 1 'ls /run/cmirror/clvmd/op.*'
pid=$(on 1 cat /run/clvmd.pid)
on 1 kill "$pid"
on 2 pkill -CONT -ox clvmd
bg_wait down
wait_for 30 "clvmd's end" fails on 1 kill -0 "$pid"
fails on 1 test -e /sys/kernel/dlm/clvmd
on_all '! dmsetup info vg-data'
on 1 clvmd
on 1 'clvmd --await-quorum && lvchange -ay vg/data'
