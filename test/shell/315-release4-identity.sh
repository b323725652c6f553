#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After a power failure, the current build tells a PV from its clone by the WWID that the fourth
# release has stored. Without that record, it would refuse both.
# long
# release 2ae8b510
# subjects: identity releases san
# rig: bare --nodes 1 --san 2 --size 64M --token 20000 --module all
. "$RIG_SRC/test/shell/lib/clones.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

version_copy 1 release
cluster_up
check_version 1 release release
outage_mirror 8M
word_write 1 old
cp "$(san_pool a)/1" "$(san_pool b)/2"
word_write 1 new
san_luns_add b 2

echo "== the current build sees both LUNs from its start"
crash 1
start 1
on 1 /host/rig/node/san
for map in a b b2; do san_paths_wait $map 2; done
cluster_up
check_version 1 current current
on 1 'vgchange -qq --lock-start vg && lvchange -ay vg/data'
refusal_wait 1 b2 'is a duplicate'
heals_on a new

# The usual handover to plain LVM would fail beside the clone.
trap - EXIT
crash 1
