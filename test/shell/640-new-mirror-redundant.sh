#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Space that was never written is redundant before its first copy ends. Data that only the first leg
# may have is never taken for redundant.
# long
# subjects: arrays log
# rig: pair-arrays --disks 3 --size 1G --script-time 1500
. "$RIG_SRC/test/shell/lib/outage.sh"

pv=/dev/mapper
mib=800

create() { on 1 lvcreate -qq -y -m1 -L $mib -n data "$@" vg $pv/{a,b}; }
remove() { on 1 lvremove -qq -y vg/data; }
put() { # put NODE [WORD MIB]
	on "$1" "yes ${2:-guest} | dd of=/dev/vg/data bs=1M seek=${3:-$((mib - 8))} count=1 \
		iflag=fullblock oflag=direct status=none"
}
# What put writes by default, and the old contents behind it.
read_end="dd if=/dev/vg/data bs=1M skip=$((mib - 8)) count=8 iflag=direct status=none"
reads_agree() {
	on 1 "cmp -n 1M <(yes guest) <($read_end)"
	[ "$(on 1 "$read_end | cksum")" = "$(on 2 "$read_end | cksum")" ] || die "nodes disagree"
}
copies_with() {
	legs_wait "$1"
	fails check_synced vg/data 1 2> /dev/null
}

arrays_vg a b c
throttle 1

echo "== old signatures and data on the second leg; a node and then the first array fail"
on 1 lvcreate -qq -L $mib -n data vg $pv/b
put 1 old $((mib - 6))
put 1 signature $((mib - 1))
remove
create
copies_with 'current current'
put 2
reads_agree
crash_fenced 2
arrays_boot 2 a b c
throttle 1
on 2 lvchange -asy vg/data
copies_with 'current current'
array_fail a
reads_agree
legs_wait 'failed current'
on 1 "$read_end | grep -aq old && ! $read_end | grep -aq signature"

echo "== created while an array is away"
mark_wait
on 1 lvcreate -qq -y -m2 -L 160 -n three vg
legs_wait 'current @(current failed|failed current)' vg/three
on 1 lvremove -qq -y vg/three
on 1 lvreduce -qq -f -L 16 vg/data
throttle 100
array_restore a
legs_wait 'current current'
check_legs vg/data
wait_for 60 "clean metadata" metadata_is_clean
throttle 1

echo "== extended while inactive"
on 1 "lvchange -an vg/data && lvextend -qq -L $mib vg/data && lvchange -asy vg/data"
copies_with 'current current'
remove

echo "== created inactive, used exclusively, and activated again"
create -an
on 1 lvchange -aey vg/data
outage_nodes=1 copies_with 'current current'
put 1
on 1 'lvchange -an vg/data && lvchange -asy vg/data'
copies_with 'current current'
reads_agree

echo "== extended, and given another log"
on 1 lvextend -qq -l+1 vg/data
on 1 lvconvert -qq -y -b --mirrorlog disk vg/data $pv/c
copies_with 'current current'

echo "== handed to plain LVM and back while it is open"
device_hold 1 /dev/vg/data
on 1 'CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data && dmsetup table vg-data | grep -q " disk "'
on 1 lvchange -asy vg/data
device_release 1
copies_with 'current syncing'
remove

echo "== plain LVM activates it first"
create -an --mirrorlog disk
on 1 'lvm.plain lvchange -aey vg/data && lvm.plain lvchange -an vg/data && lvchange -asy vg/data'
copies_with 'current syncing'
remove

echo "== --resync of an inactive mirror, a re-created LV and a converted linear LV"
on 1 lvcreate -qq -Zn -m1 -L $mib -n data vg $pv/{a,b}:0-
copies_with 'current syncing'
remove
create -an
on 1 'lvchange -y --resync vg/data && lvchange -asy vg/data'
copies_with 'current syncing'
remove
on 1 "lvcreate -qq -y -asy -L $mib -n data vg $pv/a && lvconvert -qq -y -b -m1 vg/data"
on 1 'lvchange -an vg/data && lvchange -asy vg/data'
copies_with 'current syncing'
remove

echo "== plain LVM writes in between, and the first array is lost"
on 1 lvcreate -qq -y -m1 -L $mib -n data --mirrorlog disk vg $pv/{a,b,c}
on 1 'lvchange -an vg/data && lvm.plain lvchange -aey vg/data'
put 1
on 1 lvm.plain lvchange -an vg/data
array_fail a
check_refusal 1 'stale|current' lvchange -asy vg/data
check_refusal 1 'stale|current' vgreduce --removemissing --force vg
array_restore a
on 1 lvchange -asy vg/data
copies_with 'current syncing'
reads_agree
remove
throttle 100
arrays_remove
