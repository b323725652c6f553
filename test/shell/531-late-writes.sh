#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node abandons a write and leaves the mirror. Until that write has landed, the other node neither
# rebuilds the leg nor reuses its extents, although the array works for it.
# long
# subjects: arrays module stalls
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

outage_mirror 8M
stalls_prepare b
on 1 lvcreate -y -m1 --nosync -L 4M -n idle vg
on 1 lvcreate -y -an -Zn -L 4M -n plain vg /dev/mapper/b	# so that the PV is not flagged
on 1 cmirrorctl policy vg --io-deadline $deadline_s
guards_wait 8

# The first write sets the dirty bit, so that the second reaches the leg.
soon 1 "$(block_write first 0); $(block_write first 0 idle)
	dmsetup suspend --noflush --nolockfs under-b
	$(block_write old 0 idle) & $(block_write old 0); wait"
soon 1 lvchange -aln vg/data
soon 2 lvchange -an vg/idle
on 2 "$(block_write new 0)"
outage_nodes=2
check_refusal 2 'not yet worked for a minute on all nodes' cmirrorctl health

echo "== extents can be allocated until those of a late write are free"
soon 2 lvextend -L +4M vg/plain /dev/mapper/b
soon 2 lvremove -y vg/idle

# While the command waits, the PV is hidden on its node too. But LVM has already seen it.
bg 2 create lvm.plain lvcreate -an -Zn -L 4M vg /dev/mapper/b
wait_for 30 "the check of the holds" on 2 'pgrep -f "worker [v]g-commit"'
on 2 pkill -STOP -x cm-lock-proxy
sleep 5	# that check has read the PV
array_hang b 2
hidden_wait 2
on 2 pkill -CONT -x cm-lock-proxy
! bg_wait create 30 || die "extents with a late write have been allocated"
has 'writes that hang' "$RIG_DIR/log/bg-create"
array_continue b 2

check_refusal 1 'LVs must first be deactivated' vgchange --lock-stop vg
sleep 15
legs_are 'current failed'
has_finding 1 late-writes

array_continue b 1
legs_wait 'current current'
check_legs vg/data 2
[ "$(on 2 dd if=/dev/vg/data bs=4k count=1 iflag=direct status=none | uniq)" = new ]
wait_for 30 "the end of the hold" on 1 '! grep . /proc/cmirror-guard/devices'
on 1 lvremove -y vg/plain
stalls_remove
