#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvextend, lvreduce and lvresize in all their ways to say a size, active everywhere and nowhere.
# long
# subjects: changes commands
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

size() { # size EXTENTS COMMAND...
	local want=$1
	shift
	on 1 "$@" vg/data
	[ "$(get_lv 1 vg/data seg_size_pe)" = "$want" ] ||
		die "$*: $(get_lv 1 vg/data seg_size_pe) extents, not $want"
	check_shape vg/data 2 mirrored
}

on 1 lvcreate -y -l6 -m1 -n data vg /dev/ubda /dev/ubdb /dev/ubdc
wait_sync vg/data
written /dev/vg/data
for state in "active everywhere" inactive; do
	[ "$state" != inactive ] || on 1 lvchange -an vg/data
	echo "$state"
	# Newer LVM reduces no inactive LV unless it is told to skip its file system check.
	fs=()
	if [ "$state" = inactive ] && on 1 lvm.plain lvreduce --longhelp | has ' --fs '; then
		fs=(--fs ignore)
	fi
	size 8 lvextend -l+2
	size 10 lvextend -L40M
	size 12 lvresize -l12
	size 15 lvresize -l+20%LV
	size 10 lvreduce -f -l-5 "${fs[@]}"
	size 8 lvreduce -y -L32M "${fs[@]}"
	size 6 lvresize -f -L-8M "${fs[@]}"
done
on 1 lvchange -asy vg/data
wait_sync vg/data
check_refusal 1 'not both' lvextend -l+2 -L+8M vg/data
check_refusal 1 'matches existing|not larger|New size' lvextend -l6 vg/data
check_refusal 1 'nsufficient' lvextend -l+100%VG vg/data
check_refusal 1 'nsufficient|allocatable' lvextend -l+4 vg/data /dev/ubdd
check_refusal 1 'zero|0 ' lvreduce -f -l0 vg/data
check_refusal 1 'matching syntax' lvreduce -f vg/data
check_shape vg/data 2 mirrored

# on disks that are named: each leg on one
on 1 lvextend -l+2 vg/data /dev/ubdd /dev/ubde
for n in 0 1; do
	get_lv 1 vg/data_mimage_$n devices | has 'ubd[de]' || die "leg $n is not where it should be"
done
kept /dev/vg/data
wait_sync vg/data
check_legs vg/data
check_stock

# a last region that was not whole: what it gets is copied, too, though its bit says in sync
on 1 lvremove -y vg/data
for disk in a b; do
	on 1 "lvcreate -qq -y -l12 -n junk$disk vg /dev/ubd$disk
		dd if=/dev/urandom of=/dev/vg/junk$disk bs=1M oflag=direct status=none
		lvremove -qq -y vg/junk$disk"
done
on 1 lvcreate -y -l4 -R16M -m1 -n data vg /dev/ubda /dev/ubdb /dev/ubdc
wait_sync vg/data
for extents in 5 6; do
	on 1 lvextend -l$extents vg/data /dev/ubda /dev/ubdb
	wait_sync vg/data
	check_legs vg/data
done
