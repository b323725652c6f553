#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Discards that snapshots hold back reach the arrays with the removal of the last one. They change
# no snapshot, fill no store, and spare what any node has written since.
# long
# subjects: snapshots
# rig: pair --script-time 900
. "$RIG_SRC/test/shell/lib/origins.sh"

# The origin has 12 MiB. Each is shown as its letter, as - if it is zeros, or as ? if it is mixed.
contents() { # contents NODE DEVICE
	on "$1" "dd if=/dev/$2 bs=1M count=12 iflag=direct status=none" | perl -e '
		print $_ eq chr(ord) x 2**20 ? chr(ord($_) || 45) : "?"
			while read(STDIN, $_, 2**20)'
}
holds() { # holds DEVICE CONTENTS
	local is
	is=$(contents 1 "$1")
	[ "$is" = "$2" ] || die "$1 holds $is, not $2"
}
fill() { # fill NODE LETTER MIB MIBS
	on "$1" "tr '\\0' $2 < /dev/zero | dd of=/dev/vg/data bs=1M seek=$3 count=$4 \
		iflag=fullblock oflag=direct status=none"
}
trim() { on "$1" blkdiscard -f -o "$2M" -l "$3M" /dev/vg/data; } # trim NODE MIB MIBS
take() { on 1 lvcreate -qq -s -L4M -n "$@" vg/data; }
remove() { # remove NODE NAME
	local said
	said=$(on "$1" lvremove -y "vg/$2" 2>&1) || die "$said"
	[[ $said != *WARNING* ]] || die "$said"
}

echo "== both nodes trim and write, under rolling snapshots"
mirror data 12M
wait_sync vg/data
fill 1 a 0 12
take monday
fill 1 b 1 1
trim 1 0 6	# 1 was copied, so it is discarded at once
trim 2 8 3
holds vg/data a-aaaaaaaaaa
fill 2 c 2 1
holds vg/monday aaaaaaaaaaaa
take tuesday -c 64k
remove 2 monday
fill 1 d 9 1
on 2 'printf e | dd of=/dev/vg/data bs=4k seek=1041 conv=sync oflag=direct status=none'
holds vg/tuesday a-caaaaaaaaa

echo "== an open snapshot is neither removed nor changed"
bg 2 reader 'exec 3< /dev/vg/tuesday; touch /run/open; while [ -e /run/open ]; do sleep 1; done'
wait_for 30 "the reader" on 2 test -e /run/open
fails on 1 lvremove -y vg/tuesday
on 2 rm /run/open
bg_wait reader 30
holds vg/tuesday a-caaaaaaaaa
remove 1 tuesday
holds vg/data --c-?-aa-d-a
# The rest of that chunk stays, and the write itself.
[ "$(on 1 "dd if=/dev/vg/data bs=1M skip=4 count=1 iflag=direct status=none" | tr -d '\0' |
	tr -s a)" = aea ] || die "a small write was discarded"
check_legs vg/data

echo "== a snapshot that has filled up no longer shows what was written"
fill 1 a 0 12
take full
trim 1 0 12
fill 2 f 0 8
on 1 lvremove -y vg/full 2>&1 | has 'WARNING: .*trim'
holds vg/data ffffffffaaaa

echo "== an exclusive origin, whose older snapshot outlasts the newer"
on 1 lvchange -aey vg/data
fill 1 a 0 12
take old
take new
trim 1 2 8
remove 1 new
holds vg/old aaaaaaaaaaaa
fill 1 g 3 1
remove 2 old
holds vg/data aa-g------aa

echo "== a removal that is killed after its first step"
fill 1 a 0 12
take killed
trim 1 4 4
on 1 'lvremove -y vg/killed & victim=$!
	atphase vg-data suspended kill -KILL $victim; wait $victim' || :
wait_for 30 "the mark" on 1 'lvs -o lv_tags vg/killed | grep -q cmirror_removing'
fill 1 h 5 1
wait_for 90 "the end of the removal" on 1 'sleep 5; ! test -e /dev/vg/killed'
wait_for 30 "the commit" on 1 '! lvs vg/killed 2> /dev/null'
holds vg/data aaaa-h--aaaa

echo "== ext4 trims only once: shared, and with dm-snapshot, which refuses discards"
for mode in -asy -aey; do
	on 1 "lvremove -qq -y vg/data && lvcreate -qq -y $mode -L12M -n data vg"
	on 1 'mkfs.ext4 -qF -O ^has_journal /dev/vg/data && mount /dev/vg/data /mnt &&
		yes deleted | head -c 6M > /mnt/file; echo kept > /mnt/kept; sync
		rm /mnt/file; sync'
	take backup
	on 1 fstrim /mnt || [ $mode = -aey ]
	on 1 lvremove -qq -y vg/backup
	on 1 'fstrim /mnt && umount /mnt && e2fsck -fn /dev/vg/data'
	left=$(on 1 "dd if=/dev/vg/data bs=1M iflag=direct status=none | grep -ac deleted || :")
	[ "$left" -lt 10000 ] || die "the deleted file still takes space"
	on 1 'debugfs -R "cat /kept" /dev/vg/data' | has kept
done
on 1 lvremove -qq -y vg/data
