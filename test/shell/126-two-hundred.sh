#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two hundred mirrors of one daemon: all come in sync, take a write, outlive the daemon, take
# another one, and have equal legs in the end. Says what each costs in memory
# (doc/internals/scaling.md).
# long
# subjects: log scale
# rig: --script-time 900
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
count=200 leg_sect=512 log_sect=1024
all=$(seq 0 $((count - 1)))

# part NAME NUMBER DEVICE SECTORS: a piece of a disk, as an LV is.
part() { echo "cmt-$1$2,,,,0 $4 linear $3 $(($2 * $4))"; }
write_all() { # write_all BLOCK
	for i in $all; do
		dd if=/dev/urandom of="/dev/mapper/cmt$i" bs=4k count=1 seek="$1" oflag=direct \
			status=none
	done
}
unsynced() { dmsetup status --target mirror | grep -vcE ' ([0-9]+)/\1 ' || true; }

disk logs $((count * log_sect * 512))
disk legs0 $((count * leg_sect * 512))
disk legs1 $((count * leg_sect * 512))
fill $legs0
daemon_start
empty_kib=$(daemon_kib)
for i in $all; do
	part log "$i" $logs $log_sect
	part a "$i" $legs0 $leg_sect
	part b "$i" $legs1 $leg_sect
done | paste -sd ';' | xargs -d '\n' dmsetup create --concise
for i in $all; do
	mirror_make "cmt$i" \
		"$(table_ours "cmt-126-$i" "/dev/mapper/cmt-log$i" 64 /dev/mapper/cmt-{a,b}"$i")"
done
until_true 120 "the sync of all" eval '[ "$(unsynced)" = 0 ]'
write_all 0
full_kib=$(daemon_kib)
say "cmirrord: $empty_kib KiB without a mirror, $full_kib KiB with $count," \
	"$(((full_kib - empty_kib) / count)) for each"

daemon_kill9
daemon_start
write_all 63
until_true 120 "the sync of all, with the next daemon" eval '[ "$(unsynced)" = 0 ]'
[ "$(dmsetup status --target mirror | grep -c ' AA 3 clustered-disk .* A$')" = $count ] ||
	die "not all are well"
for i in $all; do mirror_remove "cmt$i"; done
legs_equal $legs0 $legs1
