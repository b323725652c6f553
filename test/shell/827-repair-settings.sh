#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Repairs and mirrored logs follow lvm.conf as plain LVM reads it, or warn that they cannot.
# long
# subjects: arrays repair
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

separate=--config=allocation/mirror_logs_require_separate_pvs=1
warnings() { # warnings COUNT COMMAND...
	local said
	said=$(on 1 "${@:2}" 2>&1)
	[ "$(grep -c 'WARNING.*require_separate_pvs' <<< "$said")" = "$1" ] || die "${*:2}: $said"
}

arrays_vg a b c d
echo "== every command that puts a log copy beside a leg"
warnings 1 lvcreate -y -m1 -l2 --mirrorlog mirrored $separate -n data vg /dev/mapper/{a,b,d:0}
wait_sync vg/data
warnings 0 lvconvert --mirrorlog disk $separate vg/data /dev/mapper/d
warnings 1 lvconvert --mirrorlog mirrored $separate vg/data
warnings 1 lvconvert -b -m+1 $separate vg/data /dev/mapper/c
on 1 lvremove -f vg/data

echo "== any policy but remove replaces a leg"
warnings 0 lvcreate -y -m1 -l2 --nosync -n data vg /dev/mapper/{a,b}
array_fail a
stamp kept
gives bc/bc lvconvert -b --repair --use-policies \
	--config 'activation/mirror_image_fault_policy="replace"' vg/data /dev/mapper/c
wait_sync vg/data
array_replace a

echo "== also automatically, and under the setting's former name"
on 1 pvchange -xn /dev/mapper/a
on_all 'cp /etc/lvm/lvm.conf /tmp/lvm.conf
	echo activation/mirror_device_fault_policy=\"replace\" >> /etc/lvm/lvm.conf'
array_fail c
stamp kept
wait_for 120 "a replacement" check_layout bd/bd
on_all mv /tmp/lvm.conf /etc/lvm/lvm.conf
wait_sync vg/data
check_stamp kept
array_replace c
arrays_remove
