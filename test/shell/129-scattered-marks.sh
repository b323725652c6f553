#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A crash leaves 200 marks far from each other, and nobody uses the mirror. Each is a claim, after
# which the kernel has no work and must be woken: once a second that would take 100 s.
# long
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
count=200 apart=256 region_sect=8

disk log 4M
for leg in 0 1; do
	dmsetup create cmt-leg$leg --table "0 $((count * apart * region_sect)) zero"
done
dmsetup mknodes
table=$(table_ours cmt-129 $log $region_sect /dev/mapper/cmt-leg{0,1} -- nosync)
daemon_start
mirror_make cmt "$table"
fio --name=x --filename=/dev/mapper/cmt --direct=1 --bs=4k --io_size=$((count * 4))k \
	--rw=write:$(((apart - 1) * 4))k --thread > /dev/null
cp $T/log.img $T/crash.img
mirror_remove cmt

dd if=$T/crash.img of=$log bs=1M oflag=direct status=none
as_after_reboot
mirror_make cmt "$table"
until_true 60 "the merge" eval 'cmirrorctl dump | grep -x unproven=0 > /dev/null'
# As clvmd would: the stock client may have heard that all is in sync (hazard L1).
dmsetup suspend --noflush --nolockfs cmt
dmsetup resume cmt
began=$SECONDS
# Not by the mirror's status: the question for that might wake it.
until_true 300 "the copy" eval '[ "$(daemon_stat regions_resynced)" -ge $count ]'
say "$count regions in $((SECONDS - began)) s"
[ $((SECONDS - began)) -le $((50 * RIG_EMULATED)) ] || die "fewer than four a second"
wait_synced cmt
