#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two sites with heartbeat fencing: a node fails together with a region, which returns errors or
# hangs. The other node goes on, and the site returns.
# long
# subjects: arrays heartbeat
# rig: bare --nodes 2 --disks 6 --script-time 700
. "$RIG_SRC/test/shell/lib/heartbeat.sh"

site_returns() {
	hb_boot "$1"
	on "$1" dlm_tool join work
	hb_settle
	hb_restore "$1"
	hb_wait_region "$1" 'n1 n2'
}

hb_create
hb_start
on_all dlm_tool join work
hb_settle
hb_lose_site 1 hang
site_returns 1
hb_lose_site 2 hang

echo "node 2 starts while node 1 cannot reach region 2, which must count for node 2 all the same"
hb_fail 2
hb_boot 2
on 2 dlm_tool join work
hb_settle
hb_lose_site 1 fail
site_returns 1

echo "site 2 also has an unused lockspace region"
on 1 cmirrorctl region create --lockspace unused /dev/mapper/hb5
on_all cmirrorctl region join /dev/mapper/hb5
hb_settle
hb_fail 5
hb_lose_site 2 fail
hb_restore 2
hb_restore 5
hb_wait_region 2 n1
hb_wait_region 5 n1
