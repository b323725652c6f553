#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A crash leaves 200 marks far from each other, and nobody uses the mirror. Each is a claim, after
# which the kernel has no work and must be woken: once a second that would take 100 s.
# long
# subjects: latency log scale
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
count=200 apart=256 region_sect=8
command -v fio > /dev/null || skip "no fio: apt-get install --no-install-recommends fio"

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

mirror_after_crash cmt "$table" $log $T/crash.img
began=$SECONDS
# Not by the mirror's status: the question for that might wake it.
until_true 300 "the copy" eval '[ "$(daemon_stat regions_resynced)" -ge $count ]'
say "$count regions in $((SECONDS - began)) s"
[ $((SECONDS - began)) -le "$(latency_limit 50)" ] || die "fewer than four a second"
wait_synced cmt
