#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What the kernel of node 2 asks when it copies its share and three nodes write: can the simulated
# one ask the same? CM_STREAMS=DIR: the recording is kept there.
# long
# subjects: log
# rig: trio --module none
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/streams.sh"
streams_recorder

on 2 'kill $(pgrep -x cmirrord); while pgrep -x cmirrord > /dev/null; do sleep 0.1; done
	LD_PRELOAD=/host/streams/record.so CM_RECORD=/host/streams/raw cmirrord'
throttle 2	# or all is copied before node 2 is active
mirror data 160M -R 8M
writers_start /dev/vg/data 4 13000 15
writers_wait
throttle 100
wait_sync vg/data
writers_check 2 /dev/vg/data
on 1 lvremove -y vg/data
{
	echo "# SPDX-License-Identifier: GPL-2.0-only"
	echo "# test/shell/244-streams-of-three.sh; the lines: test/streams/fold"
	echo integrated_flush
	"$RIG_SRC/test/streams/fold" "$streams/raw" | sed -n 1,740p
} > "$streams/three.stream"
streams_look
