#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# No cmirrord, clvmd or lvmlockd, here or on another node: one clear line each, and nothing is left.
# long
# subjects: activation cluster
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
on 2 'kill $(cat /run/cmirrord.pid); until ! pgrep -x cmirrord > /dev/null; do sleep 0.1; done'
check_refusal 1 'n2: cmirrord is not running: start it' lvcreate -y -m1 -L 16M -n x vg
check_gone vg/x
cluster_up

on 2 'kill $(pgrep -x clvmd); until ! pgrep -x clvmd > /dev/null; do sleep 0.1; done'
check_refusal 2 'clvmd does not run on this node, n2: start it' lvcreate -y -m1 -L 16M -n x vg
check_refusal 2 'clvmd does not run on this node' lvcreate -y --type mirror -L 16M -n x vg
check_refusal 1 '^ *clvmd is not running on n2: start it there' lvcreate -y -m1 -L 16M -n x vg
check_gone vg/x
# other LVs are nobody's business
on 2 lvcreate -qq -y -L 4M -n lin vg
on 2 lvremove -qq -y vg/lin
cluster_up

mirror data 16M -an
on 2 vgchange -q -q --lock-stop vg
# It ignores the signal until it has left the global lockspace too.
wait_for 30 "the end of lvmlockd" fails on 2 pkill -x lvmlockd
cure='lvmlockd is not running: start it.*pcs status'
check_refusal 1 "n2: $cure" lvcreate -y -m1 -L 16M -n x vg
check_refusal 1 "n2: $cure" lvchange -asy vg/data
check_refusal 2 "n2: $cure" lvcreate -y -m1 -L 16M -n x vg
check_refusal 2 "n2: $cure" lvchange -asy vg/data
check_inactive vg/data "1 2"
check_inactive vg/x "1 2"
cluster_up
on 2 vgchange -q -q --lock-start vg
check_gone vg/x
wait_for 30 "activation" on 2 lvchange -asy vg/data
check_active vg/data "1 2"
mirror x 16M
check_active vg/x "1 2"
