#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Leg states in every status interface; leg offline and leg online; and check
# of a mirror whose first leg is stale.
# long
# subjects: arrays dbus health
# rig: pair-arrays --disks 5
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"
. "$RIG_SRC/test/shell/lib/dbus.sh"

a=/dev/mapper/a b=/dev/mapper/b c=/dev/mapper/c
# Of vg/data and vg/three.
states="[\$all.mirrors[] | [.legs[].state] | join(\" \")] | join(\", \")"
all_current='current current, current current current'
states_become() { ctl_wait 1 "$states" "$1" 90 && ctl_wait 2 "$states" "$1"; }
write() { # write NODE DEVICE MIB
	on "$1" dd if=/dev/urandom of="$2" bs=4k seek=$(($3 * 256)) count=1 oflag=direct status=none
}
has_signalled() { dbus_signals 2 | grep vg/data | xargs | has -E "$1"; }

arrays_vg a b c
on 1 "lvcreate -y -m1 -L 8M -R 1m -n data vg $a $b && lvcreate -y -m2 -L 8M -R 1m -n three vg"
states_become "$all_current"
for lv in data three; do wait_sync vg/$lv; done
dbus_up 2
ctl_says 1 0 '^CMIRROR OK - 2 mirrors in sync \|' health
ctl_says 1 2 '^CMIRROR CRITICAL - vg/none is not active' health vg/none
ctl_says 1 3 'unknown option' health --nonsense
ctl_says 2 0 '^ok +logs +.*no warning' doctor
has '^ok  *witness' <<< "$ctl_said"

echo '== one refusal leaves all mirrors unchanged'
ctl_says 1 2 'missing argument' leg offline
ctl_says 1 1 '"/dev/none" is neither' leg offline $a,/dev/none
ctl_says 1 1 'no mirror .* uses /dev/ubda' leg offline /dev/ubda
ctl_says 1 1 'vg/data: it has no leg' leg offline $c vg/data vg/three
ctl_says 1 1 'vg/data: no current leg would remain' leg offline $a,$b
on 1 lvcreate -y -m1 --mirrorlog core -L 4M -n volatile vg $a $b
on 1 lvcreate -y -m1 --mirrorlog disk -L 4M -n with_one_log vg $a $b
log_pv=$(get_lv 1 vg/with_one_log_mlog devices)
ctl_says 2 1 'vg/with_one_log: ' leg offline "${log_pv%(*}"
ctl_says 2 0 '^warning +logs +vg/with_one_log, .*no copy of its log remains' doctor
has 'vg/volatile, .*core log' <<< "$ctl_said"
on 1 lvremove -y vg/volatile vg/with_one_log
ctl_must 1 "$states" "$all_current"

echo '== maintenance of the first array'
ctl_says 2 0 "^vg/three: leg 0 $a is offline" leg offline $a
ctl_says 1 0 "^vg/data: leg 0 $a is offline" leg offline $a vg/data
states_become 'offline current, offline current current'
ctl_says 1 1 'vg/data: no current leg would remain' leg offline $b
leg_sum() {
	on 1 'set -o pipefail
		dd if=/dev/mapper/vg-data_mimage_0 bs=1M iflag=direct status=none | md5sum'
}
before=$(leg_sum)
for n in 1 2; do write $n /dev/vg/data $n; done
write 1 /dev/vg/three 1
[ "$(leg_sum)" = "$before" ] || die "an offline leg was written"
write 1 /dev/mapper/vg-three_mimage_2 6
for n in 1 2; do
	ctl_wait $n '.legs[0].missed_bytes >= 2097152' true
	ctl_must $n '[.health, (.legs[], .log.copies[] | .disks, .state)] | join(" ")' \
		"degraded $a offline $b current $a offline $b current"
	ctl_says $n 1 "^CMIRROR WARNING - vg/data: leg 0 $a was taken offline" health
	ctl_says $n 0 '^Aa n1, . MiB dirty' map vg/data
	ctl_says $n 1 'nothing to compare' check vg/data
	ctl_says $n 3 '^region 6: .* three_mimage_2 differs from three_mimage_1' check vg/three
done
on 1 cmirror-logdump show /dev/mapper/vg-data_mlog_mimage_1 | has '^leg 0 .*, offline since'
ctl_says 2 0 "^vg/data: leg 0 $a is online" leg online vg/data_mimage_0
states_become 'current current, offline current current'
ctl_says 1 0 "^vg/data: leg 0 $a was not offline" leg online $a
states_become "$all_current"
ctl_says 2 0 '^1 marked out of sync' check --repair vg/three
wait_for 60 'the repair' on 1 cmirrorctl health
ctl_says 1 0 '3 legs of 8 MiB compared: 0 of' check vg/three
on 1 lvremove -y vg/three
changed='LegStateChanged M[^ ]* vg/data'
has_signalled "$changed 0 offline .*$changed 0 rebuilding .*$changed 0 current"
! has_signalled LegFailed || die "maintenance was signalled as a failure"

echo '== node 2 loses one array, and then node 1 loses the other'
array_fail b 2
write 2 /dev/vg/data 3
for n in 1 2; do
	ctl_wait $n '.legs[1] | [.state, .unreachable_from, .since > 0]' '["failed",2,true]'
	ctl_says $n 2 "leg 1 $b has failed, and n2 cannot reach it" health
	ctl_says $n 0 '^cmirror_mirror_leg_failed.*data_mimage_1"} 1' stats --openmetrics
done
on 1 cmirrorctl status
ctl_picture degraded 1 status
# Once node 2 has probed the array, one problem stands for all its legs.
wait_for 30 'the array in the view' on 1 "cmirrorctl health --cluster | grep 'unreachable from n2'"
ctl_says 1 1 "^problem +vgs +array $b: unreachable from n2; affects 1 mirror" doctor
on 1 cmirrorctl dump --json | jq -e '.logs[0].legs_conditions == "current failed"'
wait_for 10 'both signals' has_signalled "LegFailed M vg/data 2 n2"
has_signalled "$changed 1 failed"
dbus_shows 2 'M/Leg/1 State=failed'
array_fail a 1
bg 1 held dd if=/dev/zero of=/dev/vg/data bs=4k seek=1280 count=1 oflag=direct
for n in 1 2; do ctl_wait $n '[.health, .cut_off_node]' '["cut-off",1]'; done
on 2 cmirrorctl status
array_restore a 1
bg_wait held 60
array_restore b 2
states_become 'current current'
ctl_says 2 0 ' 0 of 8 regions differ' check vg/data

echo '== force-activate asks first'
on 1 lvchange -an vg/data
ctl_says 1 2 'two arguments' force-activate vg/data
check_refusal 1 'was not activated' "echo n | cmirrorctl force-activate vg/data $b > /dev/null"
ctl_says 1 1 "$c" force-activate --yes vg/data $c
on 1 "test ! -e /dev/vg/data && echo y | cmirrorctl force-activate vg/data $b"
on 1 lvchange -asy vg/data
states_become 'current current'
dbus_down
arrays_remove
