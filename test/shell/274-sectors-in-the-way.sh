#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A bad sector is not taken for a dead array, and is not forgotten while it stays bad.
# long
# subjects: module scrub
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/arrays.sh"

start_of() { on 1 dmsetup table "vg-data_$1" | awk 'NR == 1 { print $5 }'; }
reads() { on 1 dd if="/dev/mapper/vg-$1" of=/dev/null bs=64k iflag=direct status=none; }
is_healthy() { wait_for 90 'good health' on 1 cmirrorctl health; }
has_alarm() { { on 1 cmirrorctl health || :; } | has 'unreadable sector'; }

arrays_vg a b
on 1 lvcreate -qq -y -m1 -L4M -n data vg
wait_sync vg/data
on 1 'echo 0 > /sys/module/dm_log_cmirror/parameters/balance_reads'
leg=$(start_of mimage_0) header=$(($(start_of mlog_mimage_0) + 3))
get_lv 1 vg/data_mlog_mimage_0 devices | has /dev/mapper/a

echo '== the last log copy returns with a bad header'
array_fail b
on 1 dd if=/dev/zero of=/dev/vg/data bs=4k count=1 oflag=direct
array_fail a
for n in 1 2; do
	bg $n writer$n dd if=/dev/zero of=/dev/vg/data bs=4k count=1 seek=$((n * 400)) oflag=direct
done
sleep 15
on_all "dmsetup create dust --table '0 $((array_offset + array_sectors)) dust /dev/ubda 0 512' &&
	dmsetup message dust 0 addbadblock $((array_offset + header)) &&
	dmsetup message dust 0 enable"
array_target a "linear /dev/mapper/dust $array_offset"
array_restore b
for n in 1 2; do bg_wait writer$n 40; done
is_healthy
array_restore a
on_all dmsetup remove --retry dust

# A write heals a sector of dm-dust only on the node that writes.
on 2 'vgchange -aln vg && vgchange --lock-stop vg'

echo '== a scrub rewrites a header'
array_bad_sectors a $header
on 1 cmirrorctl scrub start --wait vg/data | has '8 repaired sectors'
reads data_mlog_mimage_0

echo '== the first block of a leg'
array_bad_sectors a $((leg + 3))
reads data
wait_for 30 'the rewrite' reads data_mimage_0
is_healthy

echo '== more than the kernel remembers'
mapfile -t sectors < <(seq $((leg + 200)) 256 $((leg + 8000)))
array_bad_sectors a "${sectors[@]}"
reads data
wait_for 60 'all rewrites' reads data_mimage_0
is_healthy

echo '== a sector that cannot be remapped'
on 1 dmsetup message a 0 addbadblock $((array_offset + leg + 5000)) 255
reads data
wait_for 60 'the alarm' has_alarm
fails on 1 cmirrorctl scrub start --wait vg/data
has_alarm
array_restore a
on 1 cmirrorctl scrub start --wait vg/data
is_healthy

on 1 'echo 1 > /sys/module/dm_log_cmirror/parameters/balance_reads'
on 2 vgchange --lock-start vg
arrays_remove
