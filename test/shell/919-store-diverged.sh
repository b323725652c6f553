#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# When the legs have diverged, a mirrored store follows the version that is chosen for its origin.
# long
# breaks its node
# subjects: snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/stores.sh"

arrays_vg a b
on 1 lvcreate -y -aey -m1 -L 4M -n data vg
wait_sync vg/data
on 1 lvcreate -s -m1 -L 8M -n snap vg/data
array_fail a
word_fill data one 4
word_fill snap two 4
crash_fenced 1
array_fail b
array_restore a
on 2 cmirrorctl force-activate --yes vg
for lv in data snap; do on 2 dd if=/dev/zero of=/dev/vg/$lv bs=1M count=1 oflag=direct; done
on 2 lvchange -y -an vg/data
array_restore b
on 2 cmirrorctl force-activate --yes vg/data /dev/mapper/b
word_check vg/data one 4 2
word_check vg/snap two 4 2
