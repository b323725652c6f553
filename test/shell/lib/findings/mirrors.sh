# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for the tables of mirrors, and for their copies and scrubs.

rebuild_start() {
	on 1 cmirrorctl leg offline @west
	rewrite data
	on 1 cmirrorctl leg online @west
}

finding_resyncing() {
	on 1 cmirrorctl resync rate 16K vg/data
	rebuild_start
	raised resyncing 1
	advises 'wait until the copy is complete'
	on 1 cmirrorctl resync rate unlimited vg/data
	ended
}

finding_paused() {
	on 1 cmirrorctl resync pause vg/data
	rebuild_start
	raised paused 1
	follow 1 'cmirrorctl resync'
	ended
}

finding_stopped() {
	device_hang 2 vg-data
	raised ': stopped|suspended, so that' 2
	consult_doctor 2 'suspended.*vg/data'
	on 2 dmsetup resume vg-data
	ended
}

finding_io_held() {
	device_hang 2 vg-data
	rewrite_start data 2
	raised 'I/O has been held' 2
	consult 2 'cmirrorctl status' 'the device is suspended' 's/ and the journal.*//'
	on 2 dmsetup resume vg-data
	rewrite_wait
	ended
}

finding_table_mismatch() {
	on 2 'lvchange -aln vg/data && lvm.plain lvchange -pr vg/data'
	raised 'the running table differs.*read-only' 1
	advises 'Undo the change'
	on 2 lvm.plain lvchange -prw vg/data
	ended
	on 2 lvchange -aly vg/data
}

finding_plain_lvm() {
	on 1 'lvchange -an vg/data && lvm.plain lvchange -aey vg/data'
	rewrite data
	raised 'plain LVM runs this mirror' 1
	follow 1 lvchange
	ended
	on 1 lvchange -asy vg/data
}

finding_unreadable() {
	local sector
	sector=$(on 1 dmsetup table vg-data_mimage_0 | awk 'NR == 1 { print $5 + 3003 }')
	on 1 cmirrorctl leg offline @west
	rewrite data
	array_bad_sectors a "$sector"
	on 1 cmirrorctl leg online @west
	raised "can read sector 3003 .sector $sector of /dev/mapper/a"
	follow 1 'dd if'
	follow 2 'dd if'	# each node has its own list of bad sectors
	ended
	array_restore a
	rewrite data
}

finding_scrub() {
	leg_spoil data_mimage_0 1
	fails on 1 cmirrorctl scrub start --wait vg/data
	raised 'a scrub has found' 1
	consult 1 'cmirrorctl check' '^region 16: .*differs'
	follow 1 'cmirrorctl scrub' 's|PV|/dev/mapper/b|'
	ended
}

finding_scrub_overdue() {
	extra_create -m1
	on 1 'cmirrorctl leg offline @west vg/extra && cmirrorctl scrub start vg/extra'
	wait_for 60 'the reason for its wait' on 1 'cmirrorctl scrub status | grep degraded'
	on_all date -s '31 days'
	raised 'has not ended within 30 days'
	consult 1 'cmirrorctl scrub' 'vg/extra.*degraded'
	on 1 cmirrorctl leg online @west
	ended
	on_all date -s '31 days ago'
}

finding_inactive_unsynced() {
	extra_create -m1
	healing_pause "$(rig_live)"
	# On an inactive mirror this small, --resync can finish the copy before it returns.
	on 1 'cmirrorctl resync pause vg/extra && lvchange -y --resync vg/extra &&
		lvchange -an vg/extra'
	raised 'vg/extra: inactive, with'
	follow 1 lvchange
	ended
	check_legs vg/extra
	healing_resume "$(rig_live)"
}

move_interrupt() {
	on 1 'lvchange -ay vg/extra && cmirrorctl resync pause vg/extra &&
		pvmove -b -n extra /dev/mapper/b /dev/mapper/c && lvchange -an vg/extra'
}

finding_move_stopped() {
	spare_add west
	extra_create -m1 /dev/mapper/{a,b}
	move_interrupt
	raised 'vg/extra: inactive, with an unfinished move'
	follow 1 'pvmove --abort'
	ended

	move_interrupt
	raised 'vg/extra: inactive, with an unfinished move'
	follow 1 pvmove
	ended
	get_lv 1 vg/extra_mimage_1 devices | has /dev/mapper/c
	spare_remove
}
