#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# When clvmd resumes a mirror with a device stacked on it, it gives lvm a list of devices. A LUN
# clone that the administrator has hidden from lvm must not be in that list.
# long
# subjects: identity metadata
# rig: pair --disks 5 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/guard.sh"

is_suspended() { on 2 dmsetup info vg-m | has SUSPENDED; }
is_resumed() { on 2 'grep -qx phase=2 /run/cmirror/clvmd/LVM-*' && ! is_suspended; }
leg_is() {
	on 2 "dmsetup load leg --table '0 65536 $1' && dmsetup resume leg"
}
leg_is_back() { [ "$(on 2 dmsetup table vg-m_mimage_0)" = "$1" ] && check_synced vg/m 2; }
parked_count() { grep -c 'stays suspended until' "$RIG_DIR/log/syslog-2" || :; }
has_decided() { [ "$(parked_count)" -gt "$1" ] || is_resumed; }

# recover SETTING: clvmd finds an interrupted change while only the clone of a leg is readable.
recover() {
	local before count table
	echo "devices { $1 }" | tee "$RIG_DIR/lvmlocal.conf"
	on 2 cp /host/lvmlocal.conf /etc/lvm/lvmlocal.conf
	before=$(on 2 dmsetup table vg-m_mimage_0)
	count=$(parked_count)
	on 2 'pkill -KILL -o -x clvmd; udevadm settle; dmsetup suspend --noflush --nolockfs vg-m
		sed -i s/^phase=2/phase=6/ /run/cmirror/clvmd/LVM-*'
	leg_is error
	on 2 clvmd
	wait_for 60 "the recovery" has_decided "$count"
	table=$(on 2 dmsetup table vg-m_mimage_0)
	[[ $table == "$before" || $table == *error* ]] || die "the leg is on the clone: $table"
	leg_is 'linear /dev/ubdd 4096'
	wait_for 60 "the resume" is_resumed
	wait_for 60 "the return of the leg" leg_is_back "$before"
	check_text 2 new
}

on 1 'vgreduce vg /dev/ubdd /dev/ubde && pvremove /dev/ubdd /dev/ubde'
on_all "dmsetup create leg --uuid mpath-leg --table '0 65536 linear /dev/ubdd 4096'"
on 1 vgextend vg /dev/mapper/leg
on 1 lvcreate -y -L 8M -asy -n m vg /dev/mapper/leg
on 2 lvchange -asy vg/m
on 1 lvconvert -i1 -m1 --mirrorlog core vg/m
on 2 lvm.plain vgimportdevices --devicesfile test.devices vg
put 1 old
on 2 "dmsetup create top --table '0 8192 linear /dev/vg/m 8192' &&
	dmsetup create clone --uuid mpath-clone --table '0 65536 linear /dev/ubde 4096' &&
	dd if=/dev/mapper/leg of=/dev/mapper/clone bs=1M count=9 iflag=direct oflag=direct"
put 1 new

recover 'global_filter = [ "r|^/dev/mapper/clone$|" ]'
recover 'filter = [ "a|/ubd|", "a|by-id/dm-name-leg$|", "r|.*|" ]'
# The device ID decides, not the name that the device once had.
on 2 sed -i s,DEVNAME=/dev/mapper/leg,DEVNAME=/dev/mapper/clone, /etc/lvm/devices/test.devices
recover 'use_devicesfile = 1 devicesfile = "test.devices"'

on 2 'wipefs -a /dev/mapper/clone && dmsetup remove --retry top clone &&
	rm /etc/lvm/lvmlocal.conf /etc/lvm/devices/test.devices'
on 1 'lvremove -f vg/m && vgreduce vg /dev/mapper/leg && pvremove /dev/mapper/leg'
on_all dmsetup remove --retry leg
disks_renew
