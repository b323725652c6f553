#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What cmirrorctl region and cmirror-dlmd refuse, and what status and doctor say about it.
# long
# subjects: heartbeat
# rig: bare --disks 6
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
create='cmirrorctl region create' spare=/dev/mapper/hb4 other=/dev/mapper/hb5

is_reported() { hb_says "$1" 'cmirrorctl status' "$2" && hb_says "$1" 'cmirrorctl doctor' "$2"; }

hb_create
on 1 "mkswap -q /dev/ubda; echo x | dd of=$other bs=1k seek=900 conv=fsync status=none"
hb_refuses 1 "$create /dev/ubda" 'ubda holds data'
hb_refuses 1 "$create $spare $other /dev/ubdc" 'hb5 holds data'
hb_refuses 1 "$create /dev/mapper/hb1" 'holds a heartbeat region'
hb_refuses 1 "$create $spare $spare $spare" 'named twice'
hb_refuses 1 "$create $spare $other" '1, 3 or 5'
hb_refuses 1 "$create --lockspace a/b $spare" 'a lockspace name'
hb_refuses 1 "$create /etc/hosts" 'needs a block device'
on 1 "blkdiscard --zeroout $other; dmsetup create alias --table '0 2048 linear ${hb_places[4]}'"
hb_refuses 1 "$create $spare $other /dev/mapper/alias" 'another path'
on 1 "cmp -n 1M $spare /dev/zero && cmp -n 1M $other /dev/zero"

daemon='cmirror-dlmd -w /dev/watchdog0'
hb_refuses 1 "cmirror-dlmd -w /dev/missing $hb_devices" 'there is no watchdog'
hb_refuses 1 "cmirror-dlmd -w /dev/null $hb_devices" 'cannot use /dev/null as a watchdog'
hb_refuses 1 "$daemon /dev/ubda" 'ubda is not a heartbeat region'
hb_refuses 1 "$daemon /dev/mapper/hb1" 'a majority of the cluster regions is required'
on 1 "$create $spare"
hb_refuses 1 "$hb_command $spare" 'not created together'

echo "node 1 starts with a failed region, and before node 3 is configured"
on 1 sed -i '13,$d' /etc/ocfs2/cluster.conf
hb_fail 3 1
hb_start 1
hb_restore 3 1
hb_refuses 1 "$hb_command" 'pid'
hb_refuses 1 'cmirrorctl region join /dev/ubda' 'not a heartbeat region'
hb_refuses 1 'cmirrorctl region leave cluster:1' 'no lockspace region'
hb_refuses 1 'cmirrord -f --cluster o2cb' 'provider o2cb cannot multicast'
fails on 1 dlm_tool join a/b
hb_refuses 2 "$daemon $spare" 'n1 uses other cluster regions'

on_each "1 2" 'cp /etc/default/o2cb /run; echo O2CB_HEARTBEAT_THRESHOLD=99 > /etc/default/o2cb'
fails hb_start 2
is_reported 2 "threshold is 99 here and $hb_threshold on n1"
hb_shows 1 "threshold is 99 in /etc/default/o2cb, but $hb_threshold in"
on_each "1 2" cp /run/o2cb /etc/default

on 2 sed -i 's/number = 1/number = 0/' /etc/ocfs2/cluster.conf
hb_refuses 2 "$hb_command" 'cluster.conf:7: n1 and n2 have the same node number'
on 2 sed -i 1,6d /etc/ocfs2/cluster.conf
fails hb_start 2
is_reported 2 'another machine is using node number 0'

echo "node 3 is added, without a watchdog"
on 1 'cp /host/cluster.conf /etc/ocfs2; pkill -HUP -x cmirror-dlmd'
on 3 "cmirror-dlmd --no-watchdog $hb_devices && dlm_tool join test"
hb_shows 1 '^cluster:3 /dev/mapper/hb3 active n1 n3$'
hb_shows 1 'n3 has no watchdog'
on 3 'pkill -KILL -x cmirror-dlmd; pidwait -x cmirror-dlmd || :'
killed_at=$SECONDS
hb_refuses 3 "$hb_command" 'left lockspaces in the kernel'

on 2 '/host/rig/node/up 1 corosync && dlm_controld -f 0 --enable_quorum_lockspace 0'
wait_for 10 "dlm_controld" on 2 test -d /sys/kernel/config/dlm/cluster
hb_refuses 2 "$hb_command" 'dlm_controld is running'
is_reported 2 'conflicts with cmirror-dlmd'

while [ $SECONDS -lt $((killed_at + hb_dead_s + 3)) ]; do sleep 1; done
hb_shows 1 '^n3 2 awaiting-fencing$'

echo "regions on one disk"
crash 3
hb_stop 1
on 1 "dmsetup create --concise 'x,,,,0 2048 linear /dev/ubdc 0;y,,,,0 2048 linear /dev/ubdc 2048'
	set /dev/mapper/{x,y,hb5}; $create \$@ && $daemon \$@"
is_reported 1 'ubdc holds 2 of 3 cluster regions'

echo "another node has a lockspace under dlm_controld"
hb_stop 1
on 2 dlm_tool join test
hb_refuses 1 "$daemon /dev/mapper/{x,y,hb5}" 'the DLM runs without a heartbeat on n2'
