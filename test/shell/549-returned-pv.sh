#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The unmirrored LVs of an array start as soon as it has returned, while its legs are still stale.
# long
# subjects: activation arrays metadata
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper
outage() {
	array_fail b
	on 1 dd if=/dev/urandom of=/dev/vg/data bs=4M count=5 oflag=direct status=none
	mark_wait
	check_refusal 2 partial lvchange -aey vg/linear
	throttle 1
	on 1 lvchange -an vg/data
	array_restore b
}
rebuild() {
	throttle 100
	on 1 lvchange -ay vg/data
	wait_for 120 'the rebuild' is_healed vg/data
	wait_for 60 'a complete VG' check_stock vg
	check_legs vg/data
}

arrays_vg a b
on 1 "lvcreate -y -m1 -L20M -n data vg && lvcreate -y -m1 --corelog -aey -L4M -n core vg"
on 1 "lvcreate -y -L4M -n linear vg $pv/b && lvcreate -y -L4M -n origin vg $pv/b"
on 1 lvcreate -s -L4M -n snap vg/origin $pv/a
wait_sync vg/data
wait_sync vg/core 60 1
for lv in core linear origin; do fill 1 $lv $lv; done
on 1 lvchange -an vg/core vg/linear vg/origin

outage
on 2 lvchange -aey vg/linear vg/origin vg/core
is_marked || die 'the leg is rebuilt already'
for lv in core linear origin; do holds 2 $lv $lv; done
[ -n "$(get_lv 1 vg/data lv_skip_activation)" ] || die 'plain LVM would activate the mirror'

rebuild

echo '== plain LVM would reach a stale origin through its snapshot'
on 2 lvchange -an vg/linear vg/origin vg/core
on 1 lvcreate -s -m0 -L24M -n copy vg/data $pv/a
outage
check_refusal 2 'until .* rebuilt' lvchange -aey vg/linear
on 2 lvchange -aey --activationmode partial vg/linear
holds 2 linear linear
rebuild
on_all vgchange -an vg
arrays_remove
