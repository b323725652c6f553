#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node boots with old knowledge, and its arrays come late. The first one lacks a mirror, a VG has
# another name, and one is gone with its LUN. All that exists starts, and nothing stays pending.
# long
# subjects: activation arrays metadata systemd
# rig: pair-arrays --systemd --script-time 900
. "$RIG_SRC/test/shell/lib/stored.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

arrays_vg a b
for array in c d; do array_create $array; done
on 1 'vgcreate -qq --shared old /dev/mapper/c && vgcreate -qq --shared gone /dev/mapper/d'
on 2 vgchange -qq --lock-start old gone
on 1 lvcreate -qq -y -m1 --alloc anywhere -L 4M -n lv gone
witness=$(witness_of 2 gone/lv)
on 1 'lvcreate -qq -y -m1 -L 8M -n data vg && mkdir -p /tmp/root/www &&
	mkfs.ext4 -q -d /tmp/root /dev/vg/data'
wait_sync vg/data
wait_for 60 'the list of VGs' on 2 'grep gone /var/lib/cmirror/shared-vgs | grep -qw old'
shut_down 2

on 1 'vgrename -qq old new && vgchange -qq --lock-start new'
on 1 'lvremove -qq -y gone/lv && vgremove -qq gone && dmsetup remove --retry d'
array_fail b
on 1 mount /dev/vg/data /mnt
on 1 umount /mnt
mark_wait vg/data
on 1 lvcreate -qq -y -m1 -L 4M -n later vg
on 1 lvchange -qq -aln vg/later	# or node 2 would follow

node_boot 2
node_wait 2
units_active 2 cmirror-active
# The rig empties fstab at each boot. The failed start stands for the boot's own.
on 2 'mkdir /srv/data /srv/my-www /srv/not && cat > /etc/fstab << END && systemctl daemon-reload
/dev/vg/data /srv/data ext4 _netdev,nofail,x-systemd.device-timeout=2
/srv/data/www /srv/my-www none bind,_netdev,nofail
/srv/data/www /srv/not none bind,_netdev,noauto
END'
fails on 2 systemctl start srv-data.mount

echo '== the array with the old metadata is first'
array_restore b 2
wait_for 90 'the first attempt' on 2 grep -qx listed /run/cmirror/autostart/vg
for array in a c; do array_restore $array 2; done
wait_for 120 'the end of the start' on 2 '[ -z "$(ls /run/cmirror/autostart)" ]'
on 2 'test -e /dev/vg/later && test -d /sys/kernel/dlm/lvm_new'
wait_for 30 'the bind mount' on 2 mountpoint -q /srv/my-www
fails on 2 mountpoint -q /srv/not
wait_for 90 'the end of the removed VG' on 2 test ! -e "/var/lib/cmirror/$witness"

on 2 'umount /srv/my-www /srv/data'
array_restore b 1
legs_wait 'current current' vg/data
outage_nodes=2 legs_wait 'current current' vg/later
on 2 vgchange -qq --lock-stop new
on 1 vgremove -qq new
arrays+=(c)
arrays_remove
