#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A degraded mirror waits, unless the allocate policy or repair_delay asks for a repair.
# long
# subjects: arrays repair
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

legs_of() { get_lv 1 "vg/$1" stripes; }
is_linear() { [ "$(legs_of "$1")" = 1 ]; }
clvmd_restart() {
	on_all 'pkill -o -x clvmd; while pgrep -x clvmd > /dev/null; do sleep 0.1; done; clvmd'
}

arrays_vg a b c d
echo "== by default, only the mirror that has lost its only log is repaired"
gives ab/ab lvcreate -y -m1 -l2 --nosync -n data vg /dev/mapper/{a,b}
on 1 lvcreate -y -m1 -l2 --nosync --mirrorlog disk -n single vg /dev/mapper/{a:10-12,b:10-11}
check_log_on vg/single /dev/mapper/a
array_fail a
stamp waits
bg 1 writer dd if=/dev/zero of=/dev/vg/single bs=4k count=1 oflag=direct
bg_wait writer 120
is_linear single || die "vg/single is not repaired"
sleep 5
check_layout unknownb/unknownb

echo "== the allocate policy"
on_all 'cp /etc/lvm/lvm.conf /tmp/lvm.conf
	echo activation/mirror_image_fault_policy=\"allocate\" >> /etc/lvm/lvm.conf'
wait_for 120 "a replacement" check_layout bc/bc
on_all 'mv /tmp/lvm.conf /etc/lvm/lvm.conf && lvchange -an vg/single'
wait_sync vg/data
array_replace a
check_stamp waits

echo "== repair_delay removes a failed leg, but no offline one"
conf_set '1 2' 'repair_delay = 2'
clvmd_restart
on 1 cmirrorctl leg offline /dev/mapper/c vg/data
array_fail c
stamp delay
sleep 12
[ "$(legs_of data)" = 2 ] || die "an offline leg was removed"
on 1 cmirrorctl leg online vg/data_mimage_2
wait_for 60 "the repair" check_layout b/
check_stamp delay
conf_set '1 2'
on_all lvchange -an vg
clvmd_restart
array_replace c
arrays_remove
