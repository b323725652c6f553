# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for arrays and PVs.

finding_array_down() {
	array_fail b
	rewrite data
	raised 'array west: down'
	advises 'restore it'
	array_restore b
	ended

	wait_for 60 'metadata without a missing PV' check_stock vg
	spare_add north
	array_fail b
	rewrite data
	raised 'array west: down'
	follow 1 'cmirrorctl replace'
	ended 'warning domain-unused'
	check_domains data 'east north'
	vg_renew
}

finding_array_unreachable() {
	array_fail b 2
	rewrite data 2
	raised 'array west: unreachable from n2'
	advises 'restore the storage paths there'
	array_restore b 2
	ended
}

finding_array_offline() {
	on 1 cmirrorctl leg offline @west
	rewrite data
	raised 'array west: offline|was taken offline' 1
	follow 1 'cmirrorctl leg'
	ended
}

# A read of the label has not ended, and clvmd does not call the PV hung. No delay keeps that up,
# because a busy node or PV gets more time. So this holds the lock that such a read would hold.
finding_array_unknown() {
	local uuid
	uuid=$(on 2 pvs --noheadings -o pv_uuid /dev/mapper/b | tr -d ' ')
	bg 2 label "exec 9< /run/cmirror/inventory/$uuid.check && flock 9 &&
		echo \$\$ > /run/reader && exec sleep 1000"
	raised 'n2: a PV has not answered'
	consult 2 pvs /dev/mapper/b 's/ hangs//'
	on 2 'kill $(cat /run/reader)'
	fails bg_wait label
	ended
}

finding_duplicate_pv() {
	on 1 dd if=/dev/ubda of=/dev/ubdd bs=1M count=32 iflag=direct oflag=direct status=none
	array_restore d 2
	raised '/dev/mapper/d is not used' 2
	rewrite data 2
	advises 'unmap a copy from this node'
	on 2 dmsetup remove --retry d
	ended
}

finding_cut_off() {
	array_fail b 2
	rewrite data 2
	array_fail a 2
	rewrite_start data 2
	raised 'n2 cannot reach any current leg' 1
	advises 'restore the storage paths of n2'
	array_restore a 2
	array_restore b 2
	rewrite_wait
	ended
}

finding_io_hung() {
	device_hang 2 b
	rewrite_start data 2
	raised 'I/O has hung.*/dev/mapper/b' 2
	advises 'restore the path to that disk'
	on 2 dmsetup resume b
	rewrite_wait
	ended
}

finding_cannot_start() {
	on 1 cmirrorctl leg offline @east
	rewrite data
	on 1 lvchange -an vg/data
	array_fail b
	raised 'vg/data: cannot be activated'
	consult 1 'cmirrorctl what-if' vg/data
	advises 'restore the array'
	array_restore b
	ended 'warning array-offline'
	on 1 'lvchange -asy vg/data && cmirrorctl leg online @east'
	legs_wait 'current current'
}

finding_redundancy_lost() {
	array_fail b
	rewrite data
	on 1 lvconvert -f --repair vg/data
	raised 'a repair has left 1 of 2 legs' 1
	follow 1 vgreduce 's/$/ vg/'
	array_create b
	follow 1 vgextend 's|$| vg /dev/mapper/b|'
	on 1 cmirrorctl domain vg west /dev/mapper/b
	follow 1 lvconvert
	ended
}

# clvmd does not take back a PV with a RAID image.
finding_pv_marked_missing() {
	extra_create --type raid1 -m1 --nosync
	on 1 lvchange -an vg/extra
	array_fail b
	rewrite data
	mark_wait
	array_restore b
	raised '/dev/mapper/b works, but is marked as missing'
	follow 1 vgextend
	ended
}

finding_pv_short() {
	on 2 lvchange -aln vg/data
	array_sectors=4096 array_restore a 2
	raised 'n2: .*/a is too short'
	ctl_says 1 3 'too short' what-if n1
	advises 'rescan it'
	array_restore a 2
	ended
	on 2 lvchange -aly vg/data
}
