#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After a power failure, the current build tells a PV from its clone by the WWID that the fourth
# release has stored. Without that record, it would refuse both.
# long
# subjects: identity releases san
# rig: bare --nodes 1 --san 2 --size 64M --token 20000
. "$RIG_SRC/test/shell/lib/clones.sh"
. "$RIG_SRC/test/shell/lib/recording.sh"

recording_load 2ae8b510 identity

echo "== the current build sees both LUNs from its start"
on 1 /host/rig/node/san
san_luns_add b 2
cluster_up
on 1 'vgchange -qq --lock-start vg && lvchange -ay vg/data'
refusal_wait 1 b2 'is a duplicate'
legs_wait 'current current'
leg_is_on a || die "the first leg is not on a"
mirror_check data
wait_for 60 "the end of the stale mark" fails is_marked

# The usual handover to plain LVM would fail beside the clone.
trap - EXIT
crash 1
