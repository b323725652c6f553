#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Health stays truthful when an ext4 /var or a metadata area fills up, and a change of the VG's UUID
# cannot end the alarm of a scrub.
# long
# subjects: health metadata scrub
# rig: pair-arrays --script-time 600
. "$RIG_SRC/test/shell/lib/stored.sh"

health_says() { [[ $(on 1 cmirrorctl health --cluster) == *"$1"* ]]; }

arrays_vg a b
on 1 lvcreate -qq -y -m1 -L 8M -n data vg
wait_for 90 'a healthy cluster' on 1 cmirrorctl health --cluster

echo '== a full ext4 still has free blocks'
on 1 'truncate -s 64M /tmp/var.img && mkfs.ext4 -q /tmp/var.img && mkdir /tmp/var &&
	mount -o loop /tmp/var.img /tmp/var && cp -a /var/lib/cmirror/. /tmp/var &&
	mount --bind /tmp/var /var/lib/cmirror'
on 1 'fallocate -l 64M /tmp/var/large || :; ! cat /dev/zero > /tmp/var/rest && sync
	! cat /dev/zero >> /tmp/var/rest && [ "$(stat -fc %f /tmp/var)" -gt 0 ]'
wait_for 30 'the finding' health_says '/var/lib/cmirror is full'
bg 2 scrub cmirrorctl scrub start --wait vg/data
bg_wait scrub 30
on 1 'umount -l /var/lib/cmirror /tmp/var && rm -r /tmp/var /tmp/var.img'

echo '== the metadata area of a VG without mirrors'
array_create c
arrays+=(c)
on 1 'mkdir -p /etc/cmirror && echo "capacity_warning = 80" >> /etc/cmirror/cmirror.conf
	vgcreate -qq --shared --metadatasize 128k --dataalignment 64k small /dev/mapper/c
	vgchange -qq $(seq -f "--addtag %01000.0f" 85) small'
wait_for 60 'the finding' health_says 'the metadata area of small'
on 1 'vgremove -qq small && sed -i /capacity_warning/d /etc/cmirror/cmirror.conf'

echo '== legs that differ'
on 1 lvchange -qq -an vg/data
on 1 dd if=/dev/urandom of=/dev/mapper/b bs=1M seek=2 count=1 oflag=direct status=none
fails on 1 cmirrorctl scrub start --wait vg/data
wait_for 60 'the end of the scrub' on_all test ! -e /dev/mapper/vg-data
on 2 vgchange -qq --lock-stop vg
check_refusal 1 'scrub found differences' vgchange --uuid vg
on 2 vgchange -qq --lock-start vg
on 1 lvremove -qq -y vg/data
arrays_remove
