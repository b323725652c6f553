#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# While one LV is zeroed or discarded, the guards let all I/O of another LV on the same disk
# through, and the reads of that LV too. A full disk or multipath map blocks no caller. Runs in a
# node.
# long
# subjects: module stalls
set -eu
# shellcheck source=test/shell/lib/kernel.sh
. /src/test/shell/lib/kernel.sh
die() { echo "$*"; exit 1; }
completed() { awk '{ print $5 + $12 }' /sys/block/sda/stat; }	# writes and discards

# It waits for the disk's queue, which has 8 places, but not for the backlog of 2,048 commands.
overtakes() {
	local before
	before=$(completed)
	"$@" 2> /dev/null
	(($(completed) - before < 400)) || die "'$*' has waited for $(($(completed) - before))"
	kill -0 $bulk || die "the bulk I/O has ended too early"
}

modprobe -a dm-log-cmirror sd_mod dm-multipath dm-service-time
modprobe scsi_debug dev_size_mb=72 ndelay=100000 lbpws=1 write_same_length=64 opts=0x1000
udevadm settle
until [ -b /dev/sda ]; do sleep 0.1; done
echo 2 > /sys/block/sda/device/queue_depth
# mq-deadline would keep a write behind those to lower sectors for 5 s, with or without a guard.
echo none > /sys/block/sda/queue/scheduler
echo 8 > /sys/block/sda/queue/nr_requests
echo 32768 > /sys/block/sda/queue/discard_max_bytes
dmsetup create bulk --table '0 131072 cmirror-guard 30 linear /dev/sda 0'
dmsetup create reader --table '0 8 linear /dev/mapper/bulk 0'	# blkdiscard locks its inode
dmsetup create other --table '0 8192 cmirror-guard 30 linear /dev/sda 131072'
udevadm settle
until echo 20000000 2> /dev/null > /sys/bus/pseudo/drivers/scsi_debug/ndelay; do sleep 0.1; done

for option in -fz -f; do
	start=$(completed)
	blkdiscard $option /dev/mapper/bulk 2> /dev/null &
	bulk=$!
	until (($(completed) > start + 20)); do sleep 0.1; done
	overtakes dd if=/dev/mapper/other of=/dev/null bs=4k count=1 iflag=direct status=none
	overtakes dd if=/dev/zero of=/dev/mapper/other bs=4k count=1 oflag=direct status=none
	overtakes dd if=/dev/mapper/reader of=/dev/null bs=4k count=1 iflag=direct status=none
	overtakes blkdiscard -fz -l 32k /dev/mapper/other
	overtakes blkdiscard -f -l 32k /dev/mapper/other
	wait $bulk
done

# The device declines most of these requests, which must neither block their caller nor get lost.
block_dir() { echo "/sys/block/$(basename "$(realpath "/dev/mapper/$1")")"; }
inflight() { awk '{ print $1 + $2 }' "$(block_dir "$1")/inflight"; }
overfill() {
	for direction in write read; do
		fio --name=x --filename="/dev/mapper/$1" --ioengine=libaio --direct=1 \
			--iodepth=128 --rw=$direction --bs=4k --size=4M --zonemode=strided \
			--zonesize=4k --zonerange=32k --io_size=512k --verify=pattern \
			--verify_pattern=%o --verify_state_save=0 > /dev/null &
		until (($(inflight "$1") > 64)); do
			kill -0 $! || die "a full queue has blocked a $direction to $1"
		done
		wait $!
	done
}
overfill other
dmsetup remove --retry reader bulk other

dmsetup create map --table '0 147456 multipath 0 0 1 1 service-time 0 1 1 /dev/sda 1'
echo 8 > "$(block_dir map)/queue/nr_requests"
dmsetup create mapped --table '0 8192 cmirror-guard 30 linear /dev/mapper/map 0'
udevadm settle
overfill mapped
dmsetup remove --retry mapped map
udevadm settle
modprobe -r scsi_debug dm-log-cmirror
kernel_is_silent
