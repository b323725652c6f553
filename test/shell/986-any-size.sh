#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Mirrors of up to 64 TiB need no -R. The disks are sparse, so nothing here may start a full resync.
# long
# subjects: commands scale
# rig: pair --size 66000G
. "$RIG_SRC/test/shell/lib/aux.sh"

mount -o remount,size=2G "$RIG_DIR/mem" # a resync must not fill this machine's memory

# works REGION_SIZE: node 2 reads the last block that node 1 has written. Removes the mirror.
works() {
	local last word=$SRANDOM
	[ "$(get_lv 1 vg/data region_size)" = "$1" ] ||
		die "regions of $(get_lv 1 vg/data region_size), not $1"
	last=$(($(on 1 blockdev --getsize64 /dev/vg/data) / 4096 - 1))
	on 1 "echo $word | dd of=/dev/vg/data bs=4k seek=$last conv=sync oflag=direct status=none"
	on 2 "dd if=/dev/vg/data bs=4k skip=$last iflag=direct status=none | grep -qa $word"
	on 1 'vgck vg && lvremove -f vg/data'
}

mirror data 4T --nosync
works 2.00m
mirror data 64T --nosync
works 16.00m
mirror data 4T --nosync --mirrorlog disk
works 2.00m

echo "without room for a larger log, the regions grow, unless -R sets them"
tight=(lvcreate -y -m1 --nosync -L4T -n data vg /dev/ubd{a,b}:0+1048576 /dev/ubdc:0)
check_refusal 1 'not enough space for the log' "${tight[@]}" -R2m --mirrorlog disk
on 1 "${tight[@]}"
works 8.00m

echo "an inactive mirror outgrows its log"
mirror data $((910336 * 2))M --nosync -an
on 1 'lvextend -l+1 vg/data && lvchange -ay vg/data'
works 2.00m

echo "an active mirror outgrows the number of regions"
mirror data 64G --nosync -R4k
on 1 lvextend -l+1 vg/data
works 32.00k

echo "a mirror of plain LVM gets regions that suit shared mode"
on 1 env CMIRROR_EXCLUSIVE=plain lvcreate -aey -Zn -m1 -L4T --corelog --nosync -n data vg
[ "$(get_lv 1 vg/data region_size)" = 8.00m ] || die "the regions are too small"
