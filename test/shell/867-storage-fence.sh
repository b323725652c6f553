#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A site loses its links, and fencing only cuts its node's storage. That node runs on, but completes
# no write and fails no leg. After a reboot the site returns by itself.
# long
# subjects: arrays cluster
# rig: trio-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

outage_mirror 32M
load_start
on 1 "echo 'for array in a b; do dmsetup wipe_table --noflush --nolockfs \$array; done' > /run/cut"
fence_mode 'run bash -e /run/cut' 1
cut 1
array_fail b 1
array_fail a '2 3'
wait_for 60 "fencing of node 1" fenced 1
load_continues '2 3'
held=$(load_count 1)
outage_nodes='2 3' legs_wait 'failed current'
load_continues '2 3'
alive 1 || die "node 1 should still run"
[ "$(load_count 1)" = "$held" ] || die "the fenced node completes writes"

crash 1
load_lost 1
heal
fence_mode ok 1
site_return 1 a
load_continues '2 3'
load_stop '2 3'
healed_check
arrays_remove
