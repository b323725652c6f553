#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An array whose errors take seconds: a read does not wait for the tests of its leg, and discards do
# not each repeat them.
# long
# subjects: arrays module stalls
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

# reads_of LEG: how many have ended.
reads_of() {
	on 1 "cat /sys/block/\$(basename \$(realpath /dev/mapper/vg-data_mimage_$1))/stat" |
		awk '{ print $1 }'
}
# Not the label and the metadata, or clvmd's probe would find the fault first.
errors_delay() {
	on 1 "printf '%s\n' '0 2048 linear /dev/ubd$1 $array_offset' \
		'2048 $((array_sectors - 2048)) delay /dev/mapper/dead 0 3000' | dmsetup load $1 &&
		dmsetup resume --noflush --nolockfs --noudevsync $1"
}

outage_mirror 16M
on 1 dmsetup create dead --table "0 $array_sectors flakey /dev/ubdc 0 0 3600"
on 1 'dmsetup message vg-data 0 read_policy preferred normal; udevadm settle'

echo "== a read"
errors_delay a
on 1 'dd if=/dev/vg/data of=/dev/null bs=4k count=1 iflag=direct status=none &&
	grep "leg=0 .*state=current .*read_errors=1" /proc/cmirror'
legs_wait 'failed current'
array_restore a
legs_wait 'current current'

echo "== discards"
on 1 'dd if=/dev/urandom of=/dev/vg/data bs=1M count=16 oflag=direct status=none; udevadm settle'
before=$(reads_of 1)
errors_delay b
on 1 'for i in {0..15}; do blkdiscard -f -o ${i}M -l 1M /dev/vg/data 2> /dev/null & done; wait'
reads=$(($(reads_of 1) - before))
((reads < 8)) || die "16 discards caused $reads test reads"
legs_wait 'current failed'
array_restore b
legs_wait 'current current'
check_legs vg/data
on 1 dmsetup remove --retry dead
arrays_remove
