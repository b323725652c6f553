#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# release 7047565
# The lowest node runs a release without scrubs, and writes. The other one scrubs and repairs.
# subjects: releases scrub
# rig: bare --nodes 2 --two-node --module all
. "$RIG_SRC/test/shell/lib/scrub.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

version_copy 1 release
cluster_up
check_daemons 1 release cmirrord clvmd
arrays_vg a b
mirror data 16M
wait_sync vg/data
writers_start /dev/vg/data 900 64 20
bad_sector 2 data_mimage_0 5
leg_spoil data_mimage_1 9
syncaction 2 check data '.differing_bytes == 4096 and .repaired_bytes == 4096'
syncaction 2 repair data '.result == "repaired"'
on_all pkill -x verify
writers_wait 60
writers_check 1 /dev/vg/data
check_legs vg/data
arrays_remove
