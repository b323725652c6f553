#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The cluster's health is not OK during the faults that no active mirror notices.
# long
# subjects: health latency
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

arrays_vg a b
domain east a
view_wait 1 'verdict, .arrays[0].name' 'ok east'

for daemon in lvmlockd dlm_controld/dlm_controld csnapd; do
	echo "== $daemon hangs"
	signal 2 STOP $daemon
	for n in 1 2; do view_health $n 3 "n2: ${daemon#*/} does not answer"; done
	signal 2 CONT $daemon
	view_wait 1 verdict ok
done

echo '== a PV has just failed, or begun to hang'
array_fail a 2
view_health 1 2 'array east: unreachable from n2'
array_restore a 2
view_wait 1 verdict ok
on 2 dmsetup suspend --noflush --nolockfs a
view_is 1 '.health != "ok", .nodes[1].state, .arrays[0].reach.n2 != "ok"' 'true up true'
on 2 dmsetup resume a
view_wait 1 verdict ok

echo '== a second VG loses its metadata'
on 1 vgcreate -qq --shared two /dev/ubdc
view_wait 2 'verdict, .vgs[].name' 'ok two vg'
on 1 'dd if=/dev/ubdc of=/tmp/head bs=4k count=2 iflag=direct status=none &&
	dd if=/dev/zero of=/dev/ubdc bs=4k seek=1 count=1 oflag=direct status=none'
view_wait 2 verdict 'critical metadata-unreadable'
on 1 dd if=/tmp/head of=/dev/ubdc bs=4k oflag=direct status=none
view_wait 2 verdict ok

echo '== it is stopped everywhere, and removed'
on 2 vgchange -qq --lock-start two
wait_for 30 'the list of VGs' on 2 grep -q '"two"' /run/cmirror/inventory/shared
on_all vgchange -qq --lock-stop two
view_wait 2 'verdict, .summary' 'warning vg-stopped VG two: not started on any node'
on 1 vgchange -qq --lock-start two
view_wait 2 'verdict, .vgs[].name' 'ok two vg'
on 1 vgremove -qq two
view_wait 2 'verdict, .vgs[].name' 'ok vg'

echo '== an inactive mirror with a core log'
on 1 cmirrorctl domain vg west /dev/mapper/b
on 1 'lvcreate -y -aey -m1 --mirrorlog core -n core -L 4M vg && lvchange -an vg/core'
view_wait 2 'verdict, (.summary | test("core log"))' \
	'warning inactive-unsynced log-at-risk true'
on 1 lvremove -qq vg/core

echo '== and one that plain LVM has not finished copying'
array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset 300" 1
# With the log on the slow array, udev's reads would take as long as the copy.
on 1 'lvm.plain lvcreate -y -aey --type mirror -m1 --alloc anywhere -R 128K -n old -L 160M vg \
	/dev/mapper/a:0-40 /dev/mapper/b:0-39 && udevadm settle && lvm.plain lvchange -an vg/old'
array_restore b 1
view_wait 2 'verdict, (.summary | test("not fully copied"))' \
	'warning inactive-unsynced log-at-risk true'
on 1 lvchange -aey vg/old
view_wait 2 'lv("old").health' in-sync 90
on 1 lvchange -an vg/old
wait_for 30 'a read of the log' on 1 grep -q read_ms /run/cmirror/inventory/vg.vg
view_wait 2 'verdict, lv("old").health' 'warning log-at-risk inactive'
on 1 lvremove -qq vg/old
arrays_remove
