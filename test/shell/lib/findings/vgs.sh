# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for VGs and their metadata.

# The VG "two" on array c, with a copy of vg/data that second_vg_remove compares.
second_vg_create() {
	on 1 'vgcreate -qq --shared two /dev/mapper/c && lvcreate -qq -y -L 8M -n copy two &&
		dd if=/dev/vg/data of=/dev/two/copy bs=1M oflag=direct status=none &&
		lvchange -an two/copy'
	wait_for 30 'the list of VGs' on 1 grep -q '"two"' /run/cmirror/inventory/shared
	view_wait 1 'verdict, .vgs[].name' 'ok two vg'
}
second_vg_remove() {
	on 1 'lvchange -ay two/copy && cmp /dev/vg/data /dev/two/copy && vgremove -qq -f two'
}

finding_no_vg() {
	on 1 lvchange -an vg/data
	on_all vgchange -qq --lock-stop vg
	raised 'no shared VG is started'
	follow 1 vgchange
	follow 2 vgchange
	ended
	on 1 lvchange -asy vg/data
}

finding_vg_stopped() {
	second_vg_create
	on 1 vgchange -qq --lock-stop two
	raised 'VG two: not started'
	follow 1 vgchange
	ended
	second_vg_remove
}

second_vg_unmap() {
	on 1 vgchange -qq --lock-stop two
	on_all dmsetup remove --retry c
}

finding_vg_missing() {
	second_vg_create
	second_vg_unmap
	raised 'no PV of VG two'
	advises 'restore its storage'
	array_restore c
	follow 1 vgchange
	ended

	second_vg_unmap
	raised 'no PV of VG two'
	follow 1 'cmirrorctl dismiss'
	ended
	array_restore c
	on 1 vgchange -qq --lock-start two
	second_vg_remove
}

# The label and the metadata work, but clvmd hangs on the log of an inactive mirror.
finding_vg_unknown() {
	on 1 lvchange -an vg/data
	leg_locate data_mlog_mimage_0 0
	array_sectors=8192 array_target log \
		"linear /dev/ubd${leg_array:?} $((${array_offset:?} + ${leg_sector:?}))" 2
	leg_target data_mlog_mimage_0 0 4 'linear /dev/mapper/log 0' 2
	device_hang 2 log
	raised 'n2: clvmd has not read VG vg'
	advises 'check whether its PVs hang'
	on 2 dmsetup resume log
	ended
	array_restore "$leg_array" 2
	on 2 dmsetup remove --retry log
	on 1 lvchange -asy vg/data
}

finding_metadata_unreadable() {
	second_vg_create
	on 1 'pvck --dump metadata -f /tmp/text /dev/mapper/c &&
		dd if=/dev/zero of=/dev/mapper/c bs=4k seek=1 count=1 oflag=direct status=none'
	raised 'no PV has readable metadata of VG two'
	consult 1 pvck 'mda_header' 's|$| --dump headers /dev/mapper/c|'
	follow 1 pvck 's|$| --repair -f /tmp/text /dev/mapper/c|'
	ended
	second_vg_remove
}

finding_metadata_damaged() {
	spare_add
	array_refuse_writes c
	metadata_damage c header
	raised 'the metadata on /dev/mapper/c is damaged'
	array_restore c
	follow 1 vgck
	ended
	spare_remove
}

finding_metadata_forked() {
	on 1 lvchange -an vg/data
	array_fail b 1
	array_fail a 2
	on 1 lvm.plain vgchange -qq --addtag on_a vg
	on 2 lvm.plain vgchange -qq --addtag on_b vg
	array_restore b 1
	array_restore a 2
	raised 'metadata of vg has forked' 1
	follow 1 'cmirrorctl force-metadata' 's|PV|/dev/mapper/b|'
	ended
	on 1 lvchange -asy vg/data
}
