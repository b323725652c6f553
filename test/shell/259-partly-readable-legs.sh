#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# I/O and a snapshot survive bad sectors on both legs, and the outage of one stripe of the last leg.
# long
# subjects: module scrub snapshots
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/arrays.sh"

start_of() { on 1 dmsetup table "vg-data_mimage_$1" | awk 'NR == 1 { print $5 }'; }
# reads DEVICE: it has the first data.
reads() { on 1 "dd if=/dev/$1 bs=1M iflag=direct status=none | cmp - /run/data"; }

arrays_vg a b c d
on 1 lvcreate -qq -y -m1 -L4M -n data vg /dev/mapper/{a,b}
on 1 'head -c 4M /dev/urandom > /run/data && dd if=/run/data of=/dev/vg/data bs=1M oflag=direct'
wait_sync vg/data
on 1 lvcreate -qq -s -m0 -L4M -n snap vg/data /dev/mapper/c
array_bad_sectors a $(($(start_of 0) + 1100)) $(($(start_of 0) + 5000))
array_bad_sectors b $(($(start_of 1) + 1120)) $(($(start_of 1) + 5001))
on 1 dd if=/run/data of=/dev/vg/data bs=1M count=1 oflag=direct
reads vg/snap
reads vg/data
for leg in 0 1; do
	wait_for 60 "the rewrite of leg $leg" reads mapper/vg-data_mimage_$leg
done
for array in a b; do array_restore $array; done
on 1 lvremove -qq -y vg/data

# With such large stripes, some test reads at the quarters of the leg succeed.
on 1 lvcreate -qq -y -m1 -i2 -I4M -L8M -n data vg
on 1 'head -c 8M /dev/urandom > /run/data && dd if=/run/data of=/dev/vg/data bs=1M oflag=direct'
wait_sync vg/data
read -r first second _ other < <(on 1 lvs -a --noheadings -o devices vg/data_mimage_{0,1} |
	grep -oP 'mapper/\K.' | xargs)
on 1 lvcreate -qq -s -m0 -L4M -n snap vg/data "/dev/mapper/$first"
array_fail "$other"
on 1 dd if=/run/data of=/dev/vg/data bs=4k skip=1100 seek=1100 count=1 oflag=direct
array_fail "$second"
bg 1 reader dd if=/dev/vg/data of=/dev/null bs=4k skip=1536 count=1 iflag=direct
bg 2 writer dd if=/dev/zero of=/dev/vg/data bs=4k seek=1536 count=1 oflag=direct
sleep 30
for array in "$second" "$other"; do array_restore "$array"; done
bg_wait reader 30
bg_wait writer 30
reads vg/snap
wait_for 90 'good health' on 1 cmirrorctl health
on 1 lvremove -qq -y vg/snap
arrays_remove
