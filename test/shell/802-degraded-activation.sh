#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Activation without a PV: the modes, the refusals, and forcing a leg.
# long
# subjects: activation arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

force='cmirrorctl force-activate vg/data /dev/mapper'
refused() {
	check_refusal "$@"
	check_inactive vg/data "$1"
}

arrays_vg a b
on 1 lvcreate -y -m1 --mirrorlog mirrored -L 16M -n data vg /dev/mapper/{a,b}
wait_sync vg/data
block_write 1 old

echo "== a node that alone lacks a leg does not join by default"
on 2 lvchange -aln vg/data
array_fail a 2
refused 2 'which other nodes are using' lvchange -aly vg/data
[ "$(get_status 1 legs_conditions)" = 'current current' ]
on 2 lvchange -aly --activationmode degraded vg/data
conditions_wait 'failed current'
array_restore a 2
conditions_wait 'current current'
on 1 lvchange -an vg/data

echo "== a log copy is missing"
array_fail a
refused 1 'activation mode is complete' lvchange -asy --activationmode complete vg/data
on 2 "sed -i 's/^activation *{/& activation_mode = \"complete\"/' /etc/lvm/lvm.conf"
refused 2 'activation mode is complete' lvchange -aay vg/data
on 2 "sed -i 's/ activation_mode = \"complete\"//' /etc/lvm/lvm.conf"
on 2 'pkill -x clvmd; while pgrep -x clvmd; do sleep 0.2; done'
refused 1 "may be stale.* n2, which would know.*$force/b" lvchange -aly vg/data
on 2 clvmd
on 2 clvmd --await-quorum
on 2 vgchange -asy vg
conditions_wait 'failed current'
block_is 2 old
block_write 2 new
on 1 lvchange -an vg/data
check_inactive vg/data "1 2"

echo "== only the stale leg is visible"
array_fail b
array_restore a
refused 1 "legs are stale.*$force/a" lvchange -asy vg/data
refused 2 "legs are stale" lvchange -aly --activationmode partial vg/data
refused 2 "exactly one complete leg" cmirrorctl force-activate --yes vg/data /dev/mapper/b
on 2 cmirrorctl force-activate --yes vg/data /dev/mapper/a
refused 1 "active on another node" cmirrorctl force-activate --yes vg/data /dev/mapper/a
on 1 lvchange -asy vg/data
block_is 1 old

echo "== the other leg has diverged, and is overwritten only on request"
array_restore b
conditions_wait 'current diverged'
on 1 cmirrorctl leg online --overwrite /dev/mapper/b
conditions_wait 'current current'
block_is 2 old
check_legs vg/data

echo "== a suspended mirror that lacks a witness says so, and can be forced"
on 2 'lvchange -aln vg/data; pkill -x clvmd'
on 1 'pkill -KILL -x clvmd; udevadm settle; dmsetup suspend --noflush --nolockfs vg-data
	sed -i s/^phase=2/phase=6/ /run/cmirror/clvmd/LVM-*'
array_fail a
on 1 clvmd
wait_for 60 "the reason" on 1 'cmirrorctl status | grep "stays suspended.*force-activate"'
on 1 cmirrorctl force-activate --yes vg/data /dev/mapper/b
block_is 1 old
on 2 'clvmd && clvmd --await-quorum && lvchange -aly vg/data'
array_restore a
conditions_wait 'current current'
check_legs vg/data
arrays_remove
