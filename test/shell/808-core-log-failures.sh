#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror with a core log goes on without its first leg, takes it back, and loses nothing when the
# power fails meanwhile. The move of a linear LV, which has a core log too, loses its destination.
# long
# subjects: activation arrays pvmove stalls
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

pv=/dev/mapper

# Only the second leg gets the writes from here on.
first_leg_fails() {
	load_start
	array_fail a
	load_continues
	legs_wait 'failed current'
	is_marked || die "writes go on without a stale mark"
	load_continues
}

power_fails() { # power_fails ARRAY...: those that the nodes find afterwards
	arrays_power_cycle "$@"
	load_lost '1 2'
}

move_begin() {
	array_slow b
	on 1 pvmove -b $pv/a $pv/b
	fails check_no_move 2> /dev/null
}

outage_mirror 32M --mirrorlog core

echo "== the first leg fails; the mirror is joined and changed; the leg returns"
first_leg_fails
load_stop
on 2 'lvchange -aln vg/data && lvchange -aly vg/data'
on 1 lvreduce -y -l-1 vg/data
legs_wait 'failed current'
array_restore a
healed_check

echo "== an offline leg stays so over a deactivation"
on 1 cmirrorctl leg offline $pv/a
on 2 'lvchange -an vg/data && lvchange -asy vg/data'
legs_wait 'offline current'
on 2 cmirrorctl leg online $pv/a
healed_check

echo "== the legs fail in turn, a node sees only the first failure, and both arrays return"
load_start
array_fail b
legs_wait 'current failed'
load_stop
on 1 lvchange -aln vg/data
array_restore b
outage_nodes=2 legs_wait 'current current'
wait_for 60 "clean metadata" metadata_is_clean
array_fail a
on 2 dd if=/dev/zero of=/dev/vg/data bs=4k seek=6000 count=1 oflag=direct status=none
on 2 lvchange -an vg/data
array_restore a
on 2 lvchange -asy vg/data
healed_check

echo "== a power cut without the first leg, and a start with both arrays"
first_leg_fails
power_fails a b
on 1 lvchange -asy vg/data
healed_check

echo "== the same; the stale array alone is refused, and the good one suffices"
first_leg_fails
power_fails a
check_refusal 1 'no visible leg is known to be current' lvchange -asy vg/data
check_inactive vg/data '1 2'
array_fail a
array_restore b
on_all vgchange -qq --lock-start vg
on 2 lvchange -asy vg/data
legs_wait 'failed current'
for n in 1 2; do writers_check $n /dev/vg/data > /dev/null; done
array_restore a
healed_check

echo "== the destination of a linear move fails"
on 1 lvconvert -y -m0 vg/data $pv/b
load_start
move_begin
array_fail b
load_continues
wait_for 60 "the abort" fails on 1 lvm.plain lvs vg/data_mimage_move
array_fast b
move_wait
check_places a
load_stop
for n in 1 2; do writers_check $n /dev/vg/data > /dev/null; done
if [ "$RIG_MODULE" != all ]; then	# the deadline needs it
	on_all lvchange -an vg/data
	arrays_remove
	exit
fi

echo "== it hangs"
load_start
wait_for 60 "a complete VG" check_stock vg
stalls_prepare b
on 1 cmirrorctl policy vg --io-deadline $deadline_s
throttle 1
array_target b "delay $pv/under-b $array_offset 0 $pv/under-b $array_offset 20"
on 1 'pvmove -b /dev/mapper/{a,b} && cmirrorctl resync pause vg/data'
throttle 100
array_target b "linear $pv/under-b $array_offset"
array_hang b
wait_for 60 "abandoned writes" has_finding 1 late-writes
load_continues
array_continue b
move_wait
check_places a
load_stop
for n in 1 2; do writers_check $n /dev/vg/data > /dev/null; done
on_all lvchange -an vg/data
deadline_remove
stalls_remove
