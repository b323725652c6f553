#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The coordinator loses its path to the log device: another node takes over, a third one joins, and
# when the path is back its writes go on without a command.
# long
# subjects: arrays log
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"

coordinates() { [ "$(get_status "$1" coordinator)" = "$1" ]; }
says() { on "$1" cmirrorctl status | has -E "$2"; }
is_well() { ! says 1 '1\((log|resume)\)|WARNING'; }

mirror data 48M --mirrorlog disk -R 4k
wait_sync vg/data
wait_for 20 "node 1 as coordinator" coordinates 1
on 3 lvchange -aln vg/data
writers_start /dev/vg/data 3600 2048 50 "1 2"
load_continues "1 2"
table=$(part_table data_mlog)
part_is 1 data_mlog "0 $(echo "$table" | awk '{ n += $2 } END { print n }') error"
wait_for 20 "node 2 as coordinator" coordinates 2
says 2 '1\(log\)'
says 2 'WARNING: the log device failed on n1'
on 3 lvchange -aly vg/data
check_active vg/data "1 2 3"
part_is 1 data_mlog "$table"
wait_for 30 "the end of it on node 1" is_well
wait_for 20 "node 1 as coordinator" coordinates 1
writers_finish "1 2"
for n in 1 2 3; do wait_sync vg/data 60 "$n"; done
for n in 1 2 3; do writers_check "$n" /dev/vg/data; done
check_legs vg/data
