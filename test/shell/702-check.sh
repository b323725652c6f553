#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrorctl check finds one wrong byte on each leg and nothing else while all nodes write; --repair
# follows the majority of the legs; a check keeps no change from being made.
# long
# subjects: health scrub
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"

# flip LEG BYTE: on its disk, past device-mapper. Again, and it is as it was.
flip() {
	local ranges pe at
	ranges=$(get_lv 1 "vg/data_mimage_$1" seg_pe_ranges)
	pe=${ranges##*:}
	at=$(((1 + ${pe%-*} * 4) * 1048576 + $2))
	on 1 "dd if=${ranges%%:*} bs=4k skip=$((at / 4096)) count=1 iflag=direct status=none |
		perl -0777 -pe 'substr(\$_, $((at % 4096)), 1) ^= chr 1' |
		dd of=${ranges%%:*} bs=4k seek=$((at / 4096)) iflag=fullblock oflag=direct \
			conv=notrunc status=none"
}
found() { # found LINE...: these, and no other regions
	[ "$(grep '^region' <<< "$ctl_said")" = "$(printf '%s\n' "$@")" ] || die "found: $ctl_said"
}
resyncs() { ctl_get 2 '[$all.events[] | select(.kind == "resync-started")] | length'; }

mirror data 48M -m2 -R 64k
wait_sync vg/data
at_first=$(resyncs)	# 0 if the first one was over before node 2 had joined
ctl_says 1 0 '3 legs of 48 MiB compared: 0 of 768 regions differ' check vg/data

# Writers of 4 blocks each: all in region 0, which is never at rest.
writers_start /dev/vg/data 45 4 400
ctl_says 2 0 ' 0 of 768 regions differ' check vg/data
! has % <<< "$ctl_said" || die "a bar in a pipe: $ctl_said"
bar=$(ctl_screen 1 80 24 'cmirrorctl check --rate 16M vg/data' | tr '\r' '\n')
[ "$(grep -oE ' [0-9]+%  .*/s, .* left' <<< "$bar" | sed 's,%.*,,' | uniq | wc -l)" -ge 3 ] ||
	die "no bar that moves on a terminal: $bar"
flip 0 1000000
flip 1 20000001
flip 2 50331647
flip 2 65535
ctl_says 2 3 ' 4 of 768 regions differ' check vg/data
found 'region 0: at byte 65535 data_mimage_2 differs from data_mimage_0' \
	'region 15: at byte 1000000 data_mimage_0 differs from other legs, which agree' \
	'region 305: at byte 20000001 data_mimage_1 differs from data_mimage_0' \
	'region 767: at byte 50331647 data_mimage_2 differs from data_mimage_0'
has 'Remove no leg until' <<< "$ctl_said" || die "$ctl_said"
ctl_must 1 .sync_percent 100
ctl_picture check 3 'check vg/data'
ctl_says 3 0 '^3 marked out of sync' check --repair vg/data
has '^1 repaired from the majority' <<< "$ctl_said" || die "$ctl_said"
for n in 1 2 3; do ctl_wait $n .health in-sync 120; done
flip 0 1000000
ctl_says 1 3 'from data_mimage_0 \(/dev/ubd.\) can repair 1 of them. Remove no leg' \
	check vg/data
found 'region 15: at byte 1000000 data_mimage_0 differs from other legs, which agree'
disk=$(ctl_get 1 '.legs[0].disks')
writers_wait 90
flip 0 1000000

# A part of a leg that cannot be read is no difference; and the first leg's is not copied.
declare -A table
spoil() { # spoil LEG REGION: on node 2
	local len dev off at=$(($2 * 128))
	table[$1]=$(part_table "data_mimage_$1")
	read -r _ len _ dev off <<< "${table[$1]}"
	part_is 2 "data_mimage_$1" "0 $at linear $dev $off
		$at 128 error
		$((at + 128)) $((len - at - 128)) linear $dev $((off + at + 128))"
}
spoil 0 16
ctl_says 2 3 ' 0 of 768 regions differ, 1 cannot be read' check --repair vg/data
found 'region 16: cannot be read on data_mimage_0'
# Nor is it where it has lost only the vote of the third.
spoil 2 15
flip 0 1000000
ctl_says 2 3 'can repair 2 of them. Other legs are damaged too' check --repair vg/data
found 'region 15: cannot be read on data_mimage_2, and what can be read differs' \
	'region 16: cannot be read on data_mimage_0'
flip 0 1000000
[ "$(resyncs)" = $((at_first + 1)) ] || die "copied: $(ctl_events 2)"
for leg in 0 2; do part_is 2 data_mimage_$leg "${table[$leg]}"; done

# A leg is taken out under it.
bg 2 check cmirrorctl check --rate 1M vg/data
sleep 2
on 1 lvconvert -m-1 vg/data "$disk"
fails bg_wait check 60
has 'it was changed meanwhile' "$RIG_DIR/log/bg-check" || die "$(cat "$RIG_DIR/log/bg-check")"

# Of two legs the first wins.
flip "$(ctl_get 1 '.legs[1].name[-1:]')" 4096
ctl_says 1 0 '^1 marked out of sync' check --repair vg/data
for n in 1 2 3; do ctl_wait $n .health in-sync 120; done
ctl_says 3 0 ' 0 of 768 regions differ' check vg/data
ctl_says 3 1 'vg/none is not active' check vg/none
writers_check 3 /dev/vg/data
check_legs vg/data
