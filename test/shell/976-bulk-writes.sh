#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# One large discard or zero-out, as from mkfs, keeps few of its pieces in memory at a time.
# long
# subjects: module snapshots
# rig: pair --size 9G
. "$RIG_SRC/test/shell/lib/words.sh"

mount -o remount,size=2G "$RIG_DIR/mem"

# The limit is 2,048, and four more each second while nothing ends.
is_throttled() { (($1 > 0 && $1 < 4000)) || die "$1 writes were pending"; }
writes_pending() { on 1 "cat $counts" | awk '$2 >= 2048 { print $2 }' | grep .; }
read_mib() { on 1 'cat /sys/block/ubd?/stat' | awk '{ n += $3 } END { print int(n / 2048) }'; }

mirror data 8G --nosync
counts=/sys/block/$(basename "$(on 1 realpath /dev/vg/data)")/inflight
read=$(read_mib) began=$SECONDS
is_throttled "$(on 1 "most=0
	blkdiscard -f /dev/vg/data >&2 &
	while kill -0 \$! 2> /dev/null; do
		read -r _ writes < $counts
		((writes <= most)) || most=\$writes
		sleep 0.05
	done
	wait \$! && echo \$most")"
read=$(($(read_mib) - read))
echo "the discard took $((SECONDS - began)) s, and read $read MiB"
((read < 64)) || die "the discard was read back"

echo "an online change during a discard"
bg 1 discard 'until [ -e /run/stop ]; do blkdiscard -f /dev/vg/data || exit; done'
on 2 lvextend -qq -l+1 vg/data
on 1 touch /run/stop
bg_wait discard 120

on 1 'lvreduce -qq -f -L256M vg/data'
word_fill data old 256
on 1 lvcreate -qq -s -m0 -c4k -L300M -n snap vg/data

echo "writes that cannot end neither pile up nor block a table reload"
on_all 'pkill -STOP -x csnapd'
bg 1 zero blkdiscard -f -z /dev/vg/data
wait_for 30 "the limit" writes_pending
is_throttled "$(writes_pending)"
# udev would wait for the lock that the zero-out holds.
on 1 'table="0 524288 $(dmsetup message vg-data 0 table)"
	dmsetup load vg-data --table "$table" && dmsetup suspend --noflush --nolockfs vg-data &&
	dmsetup resume --noudevsync vg-data && dmsetup load vg-data --table "$table" &&
	dmsetup clear vg-data'
on_all 'pkill -CONT -x csnapd'
bg_wait zero 120
word_check vg/snap old 256 2
on 2 cmp -n 256M /dev/vg/data /dev/zero
on 1 lvremove -qq -f vg/snap
