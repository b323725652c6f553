#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# Scrubs beside a dying, slow or new leg find all damage, and nothing else.
# subjects: scrub
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/scrub.sh"

fill() { on 1 dd if="/dev/$1" of="$2" bs=1M seek="$3" count="$4" oflag=direct status=none; }

# Only array a has old data in the extents that the next mirror gets.
start_over() {
	on 1 lvremove -qq -y vg
	fill urandom /dev/mapper/a 1 20
	for array in b c; do fill zero /dev/mapper/$array 1 20; done
}

arrays_vg a b c d
on 1 'mkdir -p /etc/cmirror && echo scrub_percent = 100 >> /etc/cmirror/cmirror.conf'
on 1 lvcreate -y -m1 -L16M -n data vg /dev/mapper/{a,b}
wait_sync vg/data

echo '== a sector that cannot be rewritten does not stop other repairs'
leg_spoil data_mimage_1 13
leg_target data_mimage_0 5 1 error
bad_sector 1 data_mimage_1 9
syncaction 1 repair data '.unreadable_bytes == 1048576 and .repaired_bytes == 8192 and
	.differing_bytes == 0'
for array in a b; do array_restore $array; done

echo '== writes lag on one leg, beside unused blocks that differ'
start_over
on 1 lvcreate -y -m1 --nosync -L4M -n new vg /dev/mapper/{a,b}
fill urandom /dev/vg/new 1 1
syncaction 1 check new '.result == "unused-differ"'
leg_target new_mimage_1 1 1 'delay @ 0 @ 1500'
# shellcheck disable=SC2016 # expanded in the node
bg 1 writer 'for block in {256..511}; do [ -e /tmp/stop ] ||
	dd if=/dev/urandom of=/dev/vg/new bs=4k seek=$block count=1 oflag=direct status=none || exit
done'
syncaction 1 check new '.result == "unused-differ"'
on 1 touch /tmp/stop
bg_wait writer
array_restore b

echo '== adding a leg makes them equal'
on 1 lvconvert -y -m2 vg/new /dev/mapper/c
wait_sync vg/new
leg_spoil new_mimage_0 3
syncaction 1 check new '.differing_bytes == 4096'

echo '== a repair that copies nothing leaves unused blocks unused'
start_over
# Two legs against two.
on 1 dd if=/dev/mapper/a of=/dev/mapper/d bs=1M skip=1 seek=1 count=4 {i,o}flag=direct status=none
on 1 lvcreate -y -m3 --nosync -L4M -n four vg /dev/mapper/{a,b,c,d}
syncaction 1 repair four '.result == "unused-differ"'

echo '== and a full resync makes them equal'
on 1 lvchange -y --resync vg/four
wait_sync vg/four
leg_spoil four_mimage_0 3
syncaction 1 check four '.differing_bytes == 4096'

echo '== --nosync with a core log, and from plain LVM'
start_over
on 1 lvcreate -y -aey -m1 --corelog --nosync -L4M -n core vg /dev/mapper/{a,b}
syncaction 1 check core '.result == "unused-differ"'
on 1 'lvm.plain lvcreate -y --type mirror -m1 --nosync -L4M -n plain vg /dev/mapper/[abc] &&
	lvm.plain lvchange -an vg/plain && lvchange -asy vg/plain &&
	lvconvert -y --mirrorlog mirrored vg/plain'
syncaction 1 check plain '.result == "unused-differ"'

on 1 'rm /tmp/stop && sed -i /^scrub_percent/d /etc/cmirror/cmirror.conf'
arrays_remove
