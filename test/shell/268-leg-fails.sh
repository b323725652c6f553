#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With a core log, a leg fails under load: on one node, on all; and it comes back.
# long
# subjects: arrays latency
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
mirror data 48M -R 4k --mirrorlog core
wait_sync vg/data
# Only a read: another leg serves it, and the first one is out until it works again.
health() { on 2 dmsetup status vg-data | grep -oE ' [ADFRS]{2} '; }
table=$(part_table data_mimage_0)
part_is 2 data_mimage_0 "0 $(echo "$table" | awk '{ n += $2 } END { print n }') error"
on 2 dd if=/dev/vg/data of=/dev/null bs=4k count=1 iflag=direct status=none
wait_for 10 "the failed leg" eval '[ "$(health)" = " DA " ]'
part_is 2 data_mimage_0 "$table"
wait_for 40 "its return" eval '[ "$(health)" = " AA " ]'
wait_sync vg/data

episode part_fails 2 data_mimage_1 3
episode part_fails "1 2 3" data_mimage_1 3
# The primary one, on all nodes at once: a stock client that has not noticed writes a region that is
# out of sync to that leg alone, and its kernel gives the error to the writer (invariants.md, G5).
[ "$RIG_MODULE" != all ] || episode part_fails "1 2 3" data_mimage_0 3
episode_joiner=3
episode part_fails 1 data_mimage_0 3
