#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A mirror of as many regions as there may be, whose slot has 517 pages: a cold write writes one of
# them, a crash costs what was marked, and cmirrord allocates 3 bits a region and 16 MiB at most.
# A dump does not keep it from its requests for long.
# long
# subjects: log scale
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
regions=$((1 << 24)) region_sect=8 page_regions=32512
# At both ends of pages, but not beside each other: there the module would mark ahead.
written="0 $((page_regions - 1)) $((2 * page_regions)) $((64 * page_regions + 63)) $((regions - 1))"

disk log 80M
for leg in 0 1; do dmsetup create cmt-leg$leg --table "0 $((regions * region_sect)) zero"; done
dmsetup mknodes
table=$(table_ours cmt-125 $log $region_sect /dev/mapper/cmt-leg{0,1} -- nosync)
daemon_start
empty_kib=$(daemon_kib)
mirror_make cmt "$table"
wait_synced cmt

full_kib=$(daemon_kib) bound_kib=$((regions * 3 / 8 / 1024 + 16 * 1024))
say "cmirrord: $empty_kib KiB without a mirror, $full_kib KiB with it; at most $bound_kib"
say "program and libraries: $(daemon_code_kib) KiB more"
[ "$full_kib" -le $bound_kib ] || die "too much memory"

ticks() { awk '{ print $14 + $15 }' "/proc/$daemon_pid/stat"; }
before=$(ticks)
for _ in 1 2 3 4 5; do cmirrorctl dump > $T/dump; done
dump_ms=$((($(ticks) - before) * 1000 / $(getconf CLK_TCK) / 5))
say "a dump takes cmirrord $dump_ms ms"
grep -qx "regions=0-$((regions - 1)) in-sync" $T/dump || die "$(grep ^regions= $T/dump)"
[ $dump_ms -le $((200 * RIG_EMULATED)) ] || die "writes wait for it"

before=$(daemon_stat slot_writes)
for region in $written; do
	dd if=/dev/zero of=/dev/mapper/cmt bs=4k count=1 seek="$region" oflag=direct status=none
done
slot_writes=$(($(daemon_stat slot_writes) - before))
cp --sparse=always $T/log.img $T/crash.img
[ $slot_writes = 5 ] || die "5 cold writes: $slot_writes pages of the log"
mirror_remove cmt

mirror_after_crash cmt "$table" $log $T/crash.img
wait_synced cmt
copied=$(daemon_stat regions_resynced)
[ "$copied" = 5 ] || die "5 regions were marked, $copied have been copied"
