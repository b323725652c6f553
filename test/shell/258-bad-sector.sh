#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# An unreadable sector, on either leg, is served by the other leg and rewritten while all nodes
# write. dm-dust fails reads of a block until that block is written, as a disk does.
# subjects: module scrub
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
block=3000

leg_is() { on 2 "dmsetup load vg-data_mimage_$1 --table '$2' && dmsetup resume vg-data_mimage_$1"; }
block_of() { on 2 "dd if=$1 bs=4k skip=$block count=1 iflag=direct status=none | head -c 4"; }
leg_says() { on 2 cmirrorctl status --json | jq -e ".mirrors[0].legs[$1] | $2" > /dev/null; }
balances() { on 2 grep -q balanced=1 /proc/cmirror; }

mirror data 16M
wait_sync vg/data
on 1 "echo good | dd of=/dev/vg/data bs=4k seek=$block conv=sync oflag=direct status=none"
writers_start /dev/vg/data 3600 900 20
policy=('preferred normal' 'normal preferred')
for leg in 0 1; do
	name=vg-data_mimage_$leg
	table=$(on 2 dmsetup table "$name")
	on 2 "echo lost | dd of=/dev/mapper/$name bs=4k seek=$block conv=sync oflag=direct"
	leg_is $leg "${table/linear/dust} 512"
	on 2 "dmsetup message $name 0 addbadblock $((block * 8 + ${table##* } + 3)) &&
		dmsetup message $name 0 enable &&
		dmsetup message vg-data 0 read_policy ${policy[leg]}"
	wait_for 30 "balanced reads" balances
	[ "$(block_of /dev/vg/data)" = good ] || die "the other leg did not serve the read"
	wait_for 60 "the rewrite" leg_says $leg '.rewrites == 1 and .health == "ok"'
	leg_says $leg '.read_errors == 1' || die "$(on 2 cat /proc/cmirror)"
	[ "$(block_of "/dev/mapper/$name")" = good ] || die "leg $leg was not rewritten"
	leg_is $leg "$table"
done
on 2 cmirrorctl stats --openmetrics | has '^cmirror_mirror_leg_rewrites_total{.*mimage_1"} 1$'
writers_finish "1 2"
writers_check 2 /dev/vg/data
on 1 cmirrorctl check vg/data
