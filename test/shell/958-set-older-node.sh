#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# While a node runs 0.3.0, snapshot sets are neither created nor rolled back. That node can read and
# remove their snapshots.
# long
# release 2ae8b510
# subjects: releases snapshots
# rig: bare --module all --nodes 2 --two-node
. "$RIG_SRC/test/shell/lib/sets.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

cluster_up
vg_up
mirror data 4M --nosync
mirror wal 4M --nosync
fill 1 wal old
on 1 lvcreate -s -L8M -n before vg/data vg/wal
fill 1 wal new

daemon_stop 2 clvmd
version_copy 2 release
on 2 clvmd
wait_for 30 'clvmd on node 2' on 2 cmirrorctl status
refused 1 'n2 runs an older release' lvcreate -s -L4M vg/data vg/wal
refused 1 'n2 runs an older release' lvconvert --merge "$(set_tag before)"
refused 2 'vg/wal' lvcreate -s -L4M vg/data vg/wal
holds 2 wal_before old
on 2 lvremove -y vg/data_before vg/wal_before
set_is before
holds 2 wal new
