#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What the daemon may do, and who may ask it: its processes keep the privileges that they use; its
# files and its socket are root's alone.
# subjects: log
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/lib/one.sh"
disk log 4M
disk leg0 16M
disk leg1 16M
daemon_start
mirror_make cmtm "$(table_ours cmt-123 $log 1024 $leg0 $leg1)"
wait_synced cmtm

# SYS_ADMIN NET_ADMIN MKNOD IPC_LOCK SYS_RESOURCE SYS_BOOT DAC_OVERRIDE
kept=$(printf %016x $((1 << 21 | 1 << 12 | 1 << 27 | 1 << 14 | 1 << 24 | 1 << 22 | 1 << 1)))
count=0
for p in $(pgrep -x 'cmirrord|cm-holder|cm-offside'); do
	for set in CapPrm CapEff CapBnd; do
		has=$(awk "/^$set:/ { print \$2 }" "/proc/$p/status")
		[ "$has" = "$kept" ] || die "$(cat "/proc/$p/comm"): $set is $has, not $kept"
	done
	count=$((count + 1))
done
[ $count -ge 3 ] || die "$count processes; cmirrord, its holder and its offside were expected"

# Writers wait for its threads, which could not raise their priority any more.
levels=$(ps -L -o ni= -p "$(cat /run/cmirrord.pid)" | sort -u | xargs)
[ "$levels" = -18 ] || die "cmirrord's threads have the nice values $levels"

open=$(find /run/cmirror /run/cmirrord.pid ! -user root -o -perm /022 ! -type l)
[ -z "$open" ] || die "others may write: $open"
[ "$(stat -c %a /run/cmirror)" = 700 ] || die "/run/cmirror is open to others"
out=$(setpriv --reuid=65534 --regid=65534 --clear-groups cmirrorctl status 2>&1) &&
	die "nobody may ask: $out"
[ "$(wc -l <<< "$out")" = 1 ] || die "more than a line: $out"
echo "nobody is told: $out"
