#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Under a mirror policy, each lvcreate gives a mirror, opts out, or is refused and leaves nothing.
# long
# subjects: policy snapshots
# rig: pair-arrays --size 64M
. "$RIG_SRC/test/shell/lib/policy.sh"

# mirrored NODES COMMAND...: it creates the mirror m, which is active on these nodes.
mirrored() {
	on 1 "${@:2}"
	state_is m mirrored
	check_domains m 'east west'
	is_active_on m "$1"
}
remove() { on 1 lvremove -qq -f vg; }

policy_vg	# 28 extents in each domain
echo '== settings'
check_refusal 1 'needs 3 failure domains' cmirrorctl policy vg --mirrors 2
check_refusal 1 'from 0 to 7' cmirrorctl policy vg --mirrors 1x
check_refusal 1 'local or cluster' cmirrorctl policy vg --activation node
check_refusal 1 'no mirror policy' cmirrorctl policy vg --apply
check_refusal 1 'none' cmirrorctl policy none
on 2 cmirrorctl policy vg --mirrors 1 | has 'Space for mirrors: *108 MiB'

echo '== libvirt'
mirrored '1 2' lvcreate --name m -L 4096K vg
on 1 lvcreate --name s -L 4096K -s /dev/vg/m
state_is s mirrored
on 1 'vgchange -aln vg && vgchange -aly vg && lvremove -f /dev/vg/s && lvremove -f /dev/vg/m'
check_refusal 1 'sparse LV' lvcreate --name m -L 1K --type snapshot --virtualsize 8192K vg

echo '== other forms'
mirrored 1 lvm lvcreate -aly -Wy --yes --size 4096k --name m --setautoactivation n --type linear vg
[ -z "$(get_lv 1 vg/m lv_autoactivation)" ]
remove
mirrored '' lvcreate -ky -i2 -l2 -n vg/m
remove
mirrored '' lvcreate -an -l14 -n m vg	# exactly one PV, which has no room for the log
remove

echo '== refusals'
check_refusal 1 'cache LV' lvcreate -l2 --cachepool vg/pool --cache
check_refusal 1 'raid1 LV' lvcreate --type raid1 -m1 -l1 vg
check_refusal 1 'room for 108 MiB' lvcreate -l28 vg
on 1 lvcreate --test -l1 vg
# LVM's own refusal, rather than the policy's or a syntax error for -m0.
check_refusal 1 'without origin LV in shared VG' lvcreate -m0 --type snapshot -l1 -V 8M vg
[ -z "$(on 1 lvs -a --noheadings vg)" ]

echo '== opting out, and uneven domains'
on 1 lvcreate -m0 -an -l10 -n scratch vg /dev/mapper/a
state_is scratch exempt
on 1 lvm.plain lvcreate -an -l1 -n bypass vg /dev/mapper/a
on 2 cmirrorctl policy vg | has 'vg/bypass is not mirrored'
check_refusal 1 'room for 64 MiB' lvcreate -l17 vg
policy_is '"\(.violations) \(.mirror_free_bytes)"' "1 $((64 << 20))"
mirrored '' lvcreate -an -l100%FREE -n m vg
policy_is .mirror_free_bytes 0
remove

echo '== without the policy'
on 1 cmirrorctl policy vg --mirrors 0
on 1 lvcreate -y -l1 -n m vg
[ "$(get_lv 1 vg/m segtype)$(get_lv 1 vg/m lv_tags)" = linear ]
remove
arrays_remove
