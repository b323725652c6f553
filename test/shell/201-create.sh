#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# lvcreate -m1 in a shared VG: active everywhere, in sync everywhere, and stock commands agree.
# subjects: activation commands
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
mirror data 64M
check_active vg/data "1 2"
wait_sync vg/data
for n in 1 2; do
	wait_sync vg/data 20 "$n"
	[[ "$(get_lv "$n" vg/data lv_attr)" == mwi-a-m--- ]] ||
		die "node $n: lv_attr $(get_lv "$n" vg/data lv_attr)"
	[ "$(get_lv "$n" vg/data lv_active_locally)" = "active locally" ] ||
		die "node $n: lvs says inactive"
	on "$n" "dmsetup status vg-data" | has ' 32/32 1 AA ' ||
		die "node $n: $(on "$n" dmsetup status vg-data)"
	uuid=$(get_lv "$n" vg/data lv_uuid)
	on "$n" "lvmlockctl -i | grep -F $uuid" | has 'LK LV sh' ||
		die "node $n: no sh lock of the LV"
	on "$n" "test -b /dev/vg/data"
done
[ -z "$(get_lv 1 vg/data lv_tags)" ] || die "a tag is left: $(get_lv 1 vg/data lv_tags)"
on 2 cmirrorctl status | has -E '^vg/data +64 MiB +disk +in-sync +100.00% +[12] +1 2$' ||
	die "$(on 2 cmirrorctl status)"
on 2 cmirrorctl check vg/data
check_legs vg/data
check_stock
# the start is zero
on 2 cmp -n 4096 /dev/vg/data /dev/zero ||
	die "the start of the LV is not zeroed"

# not without a question
check_handover
on 1 lvchange -asy vg
fails on 2 "lvremove vg/data < /dev/null"
check_active vg/data "1 2"
on 2 lvremove -y vg/data
check_gone vg/data
