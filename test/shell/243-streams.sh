#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What a real kernel asks under load, in a resync, with errors and over suspends: can the simulated
# one ask the same? CM_STREAMS=DIR: the recordings are kept there; CM_STREAM="NAME...": only these.
# long
# subjects: log
# rig: bare --nodes 1 --disks 1 --size 8M --corosync none --module none
. "$RIG_SRC/test/shell/lib/streams.sh"
streams_recorder
on 1 "bash /src/test/streams/node.sh /host/streams ${CM_STREAM-}"
streams_look
