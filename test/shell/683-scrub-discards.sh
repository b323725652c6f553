#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# Array b is thin, and ignores discards of less than 256 KiB. fstrim frees its space, and causes no
# alarm with or without the module. Real differences still do.
# subjects: module scrub
# rig: single-arrays
. "$RIG_SRC/test/shell/lib/scrub.sh"

pool_used() { on 1 dmsetup status pool | awk '{ print $6 + 0 }'; }
trim() {
	local before
	on 1 "mkfs.ext4 -qF -b 4096 /dev/vg/data 40M && mount /dev/vg/data /mnt &&
		head -c 20M /dev/urandom | split -b 700k - /mnt/x && sync"
	before=$(pool_used)
	on 1 'rm /mnt/x?[acegikm-t] && sync && fstrim /mnt && umount /mnt'
	(($(pool_used) < before - 20)) || die "fstrim has freed too little"
}

array_create a
arrays=(a b pool meta)
on 1 "dd if=/dev/zero of=/dev/ubdc bs=1M count=1 oflag=direct status=none &&
	dmsetup create meta --table '0 16384 linear /dev/ubdc 0' &&
	dmsetup create pool --table '0 262144 thin-pool /dev/mapper/meta /dev/ubdb 512 0' &&
	dmsetup message pool 0 create_thin 0"
array_target b 'thin /dev/mapper/pool 0'
# The first block of the pool must not hold the PV label, or LVM would find it twice.
on 1 dd if=/dev/zero of=/dev/mapper/b bs=4k seek=25000 count=1 oflag=direct status=none
on 1 vgcreate -qq --shared vg /dev/mapper/{a,b}
on 1 lvcreate -y -m1 -L48M -R64k -n data vg /dev/mapper/{a,b}
wait_sync vg/data
# An earlier script may have left data where the legs are spoiled below.
on 1 dd if=/dev/zero of=/dev/vg/data bs=1M seek=40 count=8 oflag=direct status=none
trim
syncaction 1 check data '.result == "clean"'
leg_spoil data_mimage_1 44
syncaction 1 check data '.differing_bytes == 4096'
on 1 vgchange --addtag cmirror_uneven_discards vg
syncaction 1 check data '.result == "unused-differ"'
on 1 vgchange --deltag cmirror_uneven_discards vg
syncaction 1 repair data '.result == "repaired"'

client_set() {
	on 1 "lvchange -an vg/data && mkdir -p /etc/cmirror && pkill -o -x cmirrord"
	wait_for 30 'the end of cmirrord' on 1 '! pgrep -x cmirrord'
	on 1 "echo 'client = \"$1\"' > /etc/cmirror/cmirror.conf && cmirrord"
	wait_for 30 'the activation' on 1 lvchange -asy vg/data
}
client_set connector
trim
syncaction 1 check data '.result == "unused-differ"'
leg_spoil data_mimage_0 44
syncaction 1 check data '.differing_bytes == 4096'

# Without the module, a leg that is away misses discards. After a repair, zeros are damage again.
on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M seek=44 count=2 oflag=direct status=none
on 1 'lvchange -an vg/data && lvchange -asy vg/data'	# clears dirty bits and the discard count
syncaction 1 repair data '.result == "repaired"'
on 1 cmirrorctl leg offline /dev/mapper/a
sleep 3
on 1 'blkdiscard -f -o 44M -l 1M /dev/vg/data && cmirrorctl leg online /dev/mapper/a'
syncaction 1 check data '.result == "unused-differ" and .unused_bytes == 1048576'
leg_spoil data_mimage_0 45
syncaction 1 check data '.differing_bytes == 4096 and .unused_bytes == 1048576'
syncaction 1 repair data '.result == "repaired"'
leg_spoil data_mimage_1 45 /dev/zero
syncaction 1 check data '.differing_bytes == 4096'
client_set auto
on 1 rm /etc/cmirror/cmirror.conf
arrays_remove
