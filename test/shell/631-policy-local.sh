#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The LVM commands of Incus 6.0 with node-local activation, also while a failure domain is away.
# long
# subjects: activation policy snapshots
# rig: pair-arrays --size 64M
. "$RIG_SRC/test/shell/lib/policy.sh"

activate() { on "$1" lvchange --activate "$2" --ignoreactivationskip "/dev/vg/$3"; }
snapshot() { on "$1" lvcreate -n "$3" -s "/dev/vg/$2" --setactivationskip y -l 100%ORIGIN "$4"; }

# volume_life LV: leaves it inactive, with the contents "first".
volume_life() {
	on 1 lvcreate --name new --yes --wipesignatures y --size 4194304b vg
	on 1 lvchange --setactivationskip y /dev/vg/new
	check_domains new 'east west'
	is_active_on new 1
	fill 1 new first
	activate 1 n new

	echo '-- stopped'
	snapshot 2 new cold -pr
	on 1 lvresize -l +100%ORIGIN -f /dev/vg/cold
	on 1 lvresize -L 8388608b -f /dev/vg/new
	on 1 "lvrename /dev/vg/cold /dev/vg/old && lvrename /dev/vg/new /dev/vg/$1"
	is_active_on "$1" ''

	echo '-- running'
	activate 1 sy "$1"
	is_active_on "$1" 1
	fill 1 "$1" second
	activate 1 ey "$1"
	snapshot 1 "$1" hot -prw
	on 1 lvresize -L 12582912b -f "/dev/vg/$1"
	activate 1 sy "$1"
	on 1 lvresize -l +100%ORIGIN -f /dev/vg/old
	on 1 lvresize -l +100%ORIGIN -f /dev/vg/old	# it is at its maximum

	echo '-- migration'
	activate 2 sy "$1"
	fails activate 1 ey "$1"
	activate 1 n "$1"
	is_active_on "$1" 2
	holds 2 old first
	holds 2 hot second
	activate 2 n "$1"

	echo '-- rollback'
	on 1 'lvremove -f /dev/vg/hot && lvconvert --merge vg/old'
	activate 2 sy "$1"
	is_active_on "$1" 2
	holds 2 "$1" first
	activate 2 n "$1"
}

policy_vg
on 1 lvcreate -qq -y -m1 -an -l1 -n early vg
on 2 vgchange -qq --lock-stop vg
on 1 lvchange -aay vg/early	# node 2 would follow as soon as it can
on 1 cmirrorctl policy vg --mirrors 1 --activation local
on 2 vgchange -qq --lock-start vg
echo '== both domains'
on 1 lvcreate -y -aay -l1 -n data vg
volume_life one
is_active_on data 1	# node 2 has had time to follow
is_active_on early 1
on 1 lvremove -f vg/early
on 2 lvchange -y --resync vg/data
wait_sync vg/data
on 2 vgchange -an vg
is_active_on data 1
on 1 lvresize -L 16777216b -f /dev/vg/one	# and no activation follows before the outage

echo '== the east is away'
fill 1 data before
for site in east west; do on 1 lvcreate -qq -s -m0 -l 100%ORIGIN -n in_$site vg/data @$site; done
for array in a b; do array_fail $array; done
fill 1 data word
mark_wait
policy_is '.domains[] | select(.missing).name' east
check_refusal 1 'vg/data has a failed' cmirrorctl policy vg --apply
activate 2 sy one
holds 2 one first
on 1 lvremove -f /dev/vg/one
holds 1 in_west before
get_lv 1 vg/in_east lv_tags | has cmirror_invalid
activate 1 n data
on 2 lvremove -f /dev/vg/in_east /dev/vg/in_west
activate 1 sy data
holds 1 data word
volume_life two
on 1 lvresize -L 4194304b -f /dev/vg/two

echo '== it returns'
for array in a b; do array_restore $array; done
on 1 cmirrorctl policy vg --activation cluster
activate 1 sy two
is_active_on two '1 2'
legs_wait 'current current' vg/two
wait_for 60 'the end of the stale marks' is_healed vg/two
get_lv 1 vg/two lv_skip_activation | has skip
on 1 cmirrorctl check vg/two
on 1 lvchange -kn vg/two
arrays_remove
