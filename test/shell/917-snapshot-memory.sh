#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A store for which one node lacks the memory is refused before anything has changed.
# long
# subjects: scale snapshots
# rig: pair-arrays --size 64M
. "$RIG_SRC/test/shell/lib/arrays.sh"

# Only the first extents of these LUNs keep their data.
arrays=(a b c)
for array in "${arrays[@]}"; do
	on_all "printf '%s\\n' '0 65536 linear /dev/ubd$array $array_offset' \
		'65536 2147483648 zero' | dmsetup create $array"
done
on 1 wipefs -qa /dev/mapper/{a,b,c}	# the labels of an earlier script have its sizes
on 1 vgcreate -qq --shared vg /dev/mapper/{a,b,c}
on_all vgchange -qq --lock-start vg

echo '== the module was unloaded below idle daemons'
on 2 rmmod dm_log_cmirror
on 1 lvcreate -qq -y -m1 --mirrorlog core -L4M -n small vg
on 2 dmsetup table vg-small | fails has userspace
on 1 lvremove -qq -y vg/small

on 1 lvcreate -qq -y -asy -L900G -n data vg /dev/mapper/a
on 2 lvchange -asy vg/data

echo '== only the other node lacks it'
memory_leave 2 70000
check_refusal 1 'n2: snapshots would lock 115 MiB' lvcreate -s -L40G -n snap vg/data /dev/mapper/b
check_gone vg/snap
on 1 cmirrorctl policy vg --mirrors 1 > /dev/null
said=$(on 1 lvcreate -s -L40G -n snap vg/data 2>&1) && die "the policy has changed the verdict"
[[ $said == *'would lock'* && $said != *'is not mirrored'* ]] || die "the refusal says: $said"
on 1 cmirrorctl policy vg --mirrors 0 > /dev/null
on 1 lvcreate -qq -s -L40G -c512k -n snap vg/data /dev/mapper/b
on 1 lvremove -qq -y vg/snap
on 2 umount /mnt

echo '== an extension'
on 1 lvcreate -qq -s -L4M -n snap vg/data /dev/mapper/b
check_refusal 1 'would lock 2025 MiB' lvextend -L800G vg/snap /dev/mapper/b
get_lv 1 vg/snap lv_size | has -x 4.00m

echo '== an activation'
on_all lvchange -y -aln vg/data
on 1 lvextend -qq -L800G vg/snap /dev/mapper/b
check_refusal 1 'would lock 2039 MiB' lvchange -y -asy vg/data
on 1 'lvchange -y -aey vg/data && lvextend -qq -L+1G vg/snap /dev/mapper/b'
on 1 lvremove -qq -y vg/data
arrays_remove
