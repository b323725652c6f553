#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node boots, and finds the others only when systemd has started all that it can: as with knet,
# whose links take seconds. It joins and activates the mirror; nobody's lockspace stands still.
# long
# subjects: systemd
# rig: bare --systemd --packages --script-time 900
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
packages_up
mirror data 16M
wait_sync vg/data
shut_down 3
node_boot 3
cut 3
node_wait 3
wait_for 100 "the start of the locks" \
	on 3 '[ "$(systemctl is-active cmirrord lvmlocks | xargs)" = "active activating" ]'
sleep 5
on 3 cmirrorctl dump | has -x quorate=0 || die "node 3 was not alone"
heal 3
is_whole() { [ "$(on "$1" dlm_tool ls | grep -c '^members  *1 2 3')" = 4 ]; }
for n in 1 3; do wait_for 30 "all nodes in all lockspaces" is_whole $n; done
units_active 3 cmirror-active
check_active vg/data "1 2 3"
nobody_fenced
