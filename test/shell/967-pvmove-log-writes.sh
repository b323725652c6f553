#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A log is copied while writers wait, so its copy must not take many round trips to a slow disk.
# long
# subjects: pvmove scale
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/modes.sh"

arrays_vg a b
on 1 lvcreate -qqy -m1 -L 4M -n data vg
wait_sync vg/data
lun_add c
device=$(on 1 dmsetup info -c --noheadings -o blkdevname c)
writes() { on 1 cat "/sys/block/$device/stat" | awk '{ print $5 }'; }
before=$(writes)
on 1 pvmove -qq -i1 -n data_mlog /dev/mapper/b /dev/mapper/c
count=$(($(writes) - before))
echo "$count writes"
# The rest of the move takes about 43 writes and flushes. Chunks of 128 KiB would add 32.
((count > 0 && count < 60)) || die 'too many writes, or none'
on 1 'lvs -a -o devices vg/data_mlog_mimage_{0,1}' | has /dev/mapper/c
on 1 'lvchange -an vg/data && lvchange -ay vg/data'
check_synced vg/data 1
arrays_remove
