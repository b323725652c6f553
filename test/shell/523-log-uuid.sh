#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A single log has the device UUID that the installed LVM expects, which ends in -real from 2.03.36.
# long
# subjects: commands log
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

suffix() { on "$1" dmsetup info -c --noheadings -o uuid vg-data_mlog | cut -c 69-; }
check_suffix() {
	local n got
	for n; do
		got=$(suffix "$n")
		[ "$got" = "$plain" ] || die "node $n: the log's UUID ends in '$got', not '$plain'"
	done
}

arrays_vg a b c d
on 1 lvm.plain lvcreate -aey --type mirror -m1 -l2 --nosync -n data vg /dev/mapper/{a,b,c:0}
plain=$(suffix 1)
echo "== $(on 1 lvm.plain version | sed -n 1p), suffix '$plain'"
on 1 'lvm.plain lvchange -an vg/data && lvchange -ay vg/data'
check_suffix 1 2
stamp kept

echo "== plain LVM cannot reload the mirror, and leaves no device when it deactivates it"
fails on 2 lvm.plain lvchange --refresh vg/data
check_active vg/data 2
on 2 lvm.plain lvchange -an vg/data
check_inactive vg/data 2
on 2 lvchange -aly vg/data

echo "== a log that is kept or replaced online"
# LVM asks a question here despite --yes, because it created the mirror with --nosync.
said=$(on 1 lvextend -l+1 vg/data 2>&1)
! has -E 'require refresh|not locally active' <<< "$said" || die "false warnings: $said"
wait_sync vg/data
gives ab/d lvconvert --mirrorlog disk vg/data /dev/mapper/d
check_suffix 1 2
check_stamp kept

plain_remove() {
	on 2 lvm.plain lvchange -an vg/data
	on 1 lvm.plain lvremove -y vg/data
	check_gone vg/data
}
echo "== plain LVM removes the active mirror, and a new one gets its name"
plain_remove
on 1 lvcreate -y -m1 --mirrorlog disk -l2 -n data vg
on 1 lvextend -l+1 vg/data
on 2 lvchange -an vg/data
check_inactive vg/data "1 2"
on 2 lvchange -ay vg/data
echo "== or a linear LV, which becomes a mirror"
plain_remove
on 1 lvcreate -y -aey -l2 -n data vg
on 1 lvconvert -y --type mirror -m1 --mirrorlog disk vg/data
on 1 lvremove -y vg/data
check_gone vg/data
arrays_remove
