#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The stock commands that no lock stops: each would give one node a table with the kernel's own log
# under the others' writes. It finds no legs to make that of. With any log; and while cmirrord is
# dead.
# long
# subjects: changes
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/stock.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"

refused_all() {
	local command
	for command in "lvchange --refresh vg/data" "lvchange -pr vg/data" "lvchange -r64 vg/data" \
		"vgchange --refresh vg"; do
		stock_refused vg/data '(create|reload) ioctl .* failed' "$command"
	done
}

# With the stock client lvm may wait for cmirrord before it is refused.
dead_refused() {
	local before
	before=$(on 1 dmsetup table vg-data)
	daemon_kill 1
	bg 1 refresh "lvm.plain lvchange --refresh vg/data"
	sleep 4
	[ "$(on 1 dmsetup table vg-data)" = "$before" ] || die "a new table while cmirrord is dead"
	daemon_start 1
	fails bg_wait refresh 60 || die "lvchange --refresh should fail while cmirrord is dead"
	[ "$(on 1 dmsetup table vg-data)" = "$before" ] || die "a new table when cmirrord is back"
}

for log in core disk mirrored; do
	mirror data 24M --mirrorlog $log
	wait_sync vg/data
	writers_start /dev/vg/data 25 1000 20
	refused_all
	on 1 lvchange --refresh vg/data
	check_active vg/data "1 2"
	dead_refused
	writers_wait 90
	writers_check 2 /dev/vg/data
	on 1 lvchange -an vg/data
	on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
	check_legs vg/data 1
	on 1 lvchange -an vg/data
	check_handover
	on 1 lvremove -y vg/data
done
check_stock
