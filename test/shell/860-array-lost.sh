#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The array of the first leg fails under load, on nodes with and without the module. No I/O fails,
# and on its return only the written regions are copied.
# subjects: arrays
# rig: pair-arrays --module 1
. "$RIG_SRC/test/shell/lib/outage.sh"

# The legs must begin equal, and an earlier script may have used the disks.
for array in a b; do fallocate -p -l "$RIG_SIZE" "$RIG_DIR/mem/disk-$array"; done
outage_mirror 48M --nosync
array_outage a
arrays_remove
