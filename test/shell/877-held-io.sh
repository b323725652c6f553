#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Health is critical while a mirror holds I/O although none of its disks hangs.
# long
# subjects: arrays health
# rig: pair --token 60000
. "$RIG_SRC/test/shell/lib/alarms.sh"

write_start() { bg 2 write dd if=/dev/zero of=/dev/vg/data "$@" oflag=direct status=none; }
write_is_held() { # write_is_held CAUSE
	alarms_wait 2 vg/data:io-held
	ctl_says 2 2 "vg/data: I/O has been held for over 10 s: $1" health
	bg_runs write
}
write_ends() {
	bg_wait write 60
	alarms_wait 2 ''
	wait_for 30 "good health" on 2 cmirrorctl health
}

mirror data 16M
mirror healthy 8M --nosync
wait_sync vg/data

echo "the device stays suspended"
on 2 dmsetup suspend --noflush --nolockfs vg-data
write_start bs=4k count=1
write_is_held 'the device is suspended'
on 2 dmsetup resume vg-data
write_ends

if [ "$(get_status 2 client)" = kmod ]; then
	echo "a write waits for the resync range of another node"
	# A writer cannot cancel a copy between current legs, such as that of an extension.
	on 1 'cmirrorctl resync pause vg/data && lvextend -L+4M vg/data'
	on 2 lvchange -aln vg/data
	on 1 'udevadm settle; dmsetup suspend --noflush --nolockfs vg-data_mimage_1'
	on 1 cmirrorctl resync resume vg/data
	ctl_wait 1 'any($all.mirrors[].resync.claims[]?; .granted)' true
	on 2 lvchange -aly vg/data
	write_start bs=1M seek=16 count=4
	write_is_held 'requests wait'
	on 1 dmsetup resume vg-data_mimage_1
	write_ends
fi
aux_vg_clean
