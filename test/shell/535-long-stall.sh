#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node that is paused for longer than the deadline costs no leg. Through a stall of ten minutes
# (CM_DEAF_S) under load, neither memory nor the number of processes grows.
# long
# subjects: arrays module stalls
# rig: pair-arrays --token 60000 --script-time 1200
. "$RIG_SRC/test/shell/lib/origins.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

# The least of several samples, because jobs come and go: KiB in use, and processes.
usage_of() {
	on "$1" 'for _ in 1 2 3 4 5 6 7 8; do cat /proc/meminfo; pgrep -c -f clvmd; sleep 1; done' |
		awk '/^MemTotal/ { total = $2 } /^MemAvailable/ && $2 > free { free = $2 }
		     NF == 1 && (!count || $1 < count) { count = $1 }
		     END { print total - free, count }'
}

outage_mirror 8M
stalls_prepare b
on 1 cmirrorctl policy vg --io-deadline $deadline_s
guards_wait 4
load_start

echo "== node 2 is paused with requests in flight"
bg 2 stall 'dmsetup suspend --noflush --nolockfs under-b; sleep 2; echo waiting; sleep 1
	dmsetup resume --noudevsync under-b'
wait_for 30 "the stall" grep -q waiting "$RIG_DIR/log/bg-stall"
pause 2
sleep $((2 * deadline_s))
resume 2
bg_wait stall
load_continues
on_all '! dmesg | grep "missed the I/O deadline"'
legs_are 'current current'

echo "== the long stall"
array_hang b
legs_wait 'current failed'
mark_wait
sleep 30
kib=() count=()
for n in 1 2; do read -r "kib[n]" "count[n]" < <(usage_of $n); done
sleep "${CM_DEAF_S:-600}"
load_continues
for n in 1 2; do
	read -r kib_now count_now < <(usage_of $n)
	echo "node $n: ${kib[n]} to $kib_now KiB, ${count[n]} to $count_now processes of clvmd"
	((kib_now < kib[n] + 8192 && count_now <= count[n] + 1)) || die "the stall uses up node $n"
	soon $n lvs vg
done
array_continue b
load_stop
legs_wait 'current current'
deadline_remove
healed_check
stalls_remove
