#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-dlmd of the second release beside the current one: each survives the loss of the other's
# site, as node 2, which loses O2CB's ties.
# long
# release 7047565
# subjects: heartbeat releases
# rig: bare --nodes 2 --disks 6 --module all --script-time 500
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

version_copy "1 2" release
hb_create
on 1 cmirrorctl region create --lockspace shared /dev/mapper/hb4
hb_start
hb_settle
hb_stop 1
version_copy 1 current
hb_start 1
on_all 'dlm_tool join work && cmirrorctl region join /dev/mapper/hb4'
hb_settle

echo "the release's o2hb accepts the slot that the current daemon writes in a lockspace region"
hb_wait_region 4 'n1 n2'
hb_says 2 'dmesg | grep -c "is now a quorum device"' '^4$'
device=$(on 2 dmsetup info -c --noheadings -o blkdevname hb4)
fails on 2 "dmesg | grep -E 'bad crc|device $device has a dead count'"
on 1 cmirrorctl region leave shared
hb_wait_log 2 'region shared: n1 left'
on 2 cmirrorctl region leave shared
hb_lose_site 1 hang
hb_restore 1

# The release cannot stop yet: its o2hb may wait until it has seen node 1 die in that region.
start 1
version_copy 1 release
hb_prepare 1
hb_start 1
hb_settle
on 2 'dlm_tool leave work && pkill -x cmirror-dlmd'
wait_for 30 "the stop of the release" on 2 '! pgrep -x cmirror-dlmd'
version_copy 2 current
hb_start 2
on_all dlm_tool join work
hb_settle
hb_lose_site 1 hang
hb_restore 1
on 2 'dlm_tool leave work && pkill -x cmirror-dlmd'
wait_for 15 "the stop" on 2 '! pgrep -x cmirror-dlmd'
