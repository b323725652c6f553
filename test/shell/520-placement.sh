#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# New legs and logs follow the allocation section of lvm.conf, and go where stock LVM puts them.
# long
# subjects: commands policy
# rig: pair --disks 5
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

sites='--config=allocation/cling_tag_list=["@east","@west","@north"]'
separate=allocation/mirror_logs_require_separate_pvs=1
layout() { parts vg/data devices | sed 's/([0-9]*)//g' | sort; }

as_stock() { # as_stock ARGUMENT...: converts a linear LV both ways
	local stock ours
	on 1 lvm.plain lvcreate -qq -an -Zn -l2 -n data vg /dev/ubda
	on 1 lvm.plain lvconvert -y -b --mirrorlog disk --type mirror vg/data "$@"
	stock=$(layout)
	on 1 'lvm.plain lvconvert -y -m0 vg/data && lvchange -asy vg/data'
	on 1 lvconvert -b --mirrorlog disk --type mirror vg/data "$@"
	ours=$(layout)
	[ "$ours" = "$stock" ] || die "$*: stock LVM makes $stock, and cmirror $ours"
	on 1 lvremove -f vg/data
}

on 1 'pvchange --addtag east /dev/ubd[ab] && pvchange --addtag west /dev/ubd[cd] &&
	pvchange --addtag north /dev/ubde'
as_stock -m1
as_stock -m1 "$sites"
as_stock -m1 --stripes 2 "$sites"
as_stock -m1 /dev/ubde /dev/ubdb

echo "== conversions that stock lvconvert does not have"
on 1 lvcreate -y -m1 -l2 --nosync --mirrorlog disk -n data vg /dev/ubda /dev/ubdc /dev/ubde
check_log_on vg/data /dev/ubde
check_refusal 1 cling_tag_list lvconvert -m+1 "$sites" vg/data /dev/ubdb /dev/ubdd
check_refusal 1 require_separate_pvs lvconvert -m+1 "$sites $separate" vg/data
check_refusal 1 require_separate_pvs lvconvert --mirrorlog disk --config $separate vg/data /dev/ubda
check_refusal 1 'PE range error' lvconvert -m+1 vg/data /dev/ubdb:9000-9009
on 1 lvconvert -b -m+1 "$sites" vg/data
check_legs_on vg/data /dev/ubda /dev/ubdc /dev/ubde
on 1 'lvconvert -m-1 vg/data && lvconvert --mirrorlog disk vg/data /dev/ubda'
on 1 lvconvert --mirrorlog disk '--config=allocation/cling_tag_list="@*"' vg/data /dev/ubd{b,d,e}
check_log_on vg/data /dev/ubde

echo "== a repair replaces a leg outside the site of the surviving one"
wait_sync vg/data
disk_dies data_mimage_1
on 1 lvconvert -y -b --repair "$sites" vg/data
check_legs_on vg/data /dev/ubda /dev/ubdd
on 1 'lvremove -f vg/data && vgreduce --removemissing vg'
disks_renew
on 1 pvchange -a --deltag east --deltag west --deltag north
