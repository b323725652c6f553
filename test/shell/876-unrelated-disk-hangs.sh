#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A hung PV of another VG stops LVM on node 2. That node still notices a dead idle leg, takes it
# back, and releases the lock of a mirror whose change cannot read the metadata.
# long
# subjects: arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

lvm_hangs() { on 2 "ps -C lvm,cm-metadata -o stat=,etimes= | awk '\$2 > 10' | grep -q ."; }

outage_mirror 32M
on_all "echo 'devices { global_filter = [ \"r|/path-|\" ] }' > /etc/lvm/lvmlocal.conf"
on 1 'for d in c d; do dd if=/dev/zero of=/dev/ubd$d bs=1M count=5 oflag=direct status=none; done'
array_target path-c "linear /dev/ubdc $array_offset"
array_target c 'linear /dev/mapper/path-c 0'
array_restore d
on 1 vgcreate -qq --shared other /dev/mapper/c /dev/mapper/d
on_all vgchange -qq --lock-start other
on 1 lvcreate -qq -m1 --nosync -L 8M -n data other
lock=$(on 2 'ls /run/cmirror/*/$(dmsetup info -c --noheadings -o uuid vg-data).lock')
sleep 6	# the comparison has located the PVs
on 2 dmsetup suspend --noflush --nolockfs path-c

echo "a change gives up"
check_refusal 1 'cannot read the metadata of volume group vg' lvextend -L +4M vg/data
on 2 flock -w 10 "$lock" true
lvm_hangs

echo "an idle leg fails and returns"
array_fail b 2
legs_wait 'current failed'
wait_for 30 "the search for its PV" on 2 '! flock -n /run/cmirror/*/vg.pvs true'
array_restore b 2
legs_wait 'current current'
load_start
load_stop
lvm_hangs

on 2 dmsetup resume path-c
wait_for 60 "the end of the hung reads" on 2 '! pgrep -x cm-metadata'
healed_check
on 1 lvextend -qq -L +4M vg/data
wait_sync vg/data
arrays+=(c d path-c)
arrays_remove
on_all ': > /etc/lvm/lvmlocal.conf'
