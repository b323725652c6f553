# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The findings of a VG with an I/O deadline.

finding_late_writes() {
	on 1 cmirrorctl policy vg --io-deadline 10
	wait_for 30 guards on_all grep -q . /proc/cmirror-guard/tables
	device_hang 2 b
	rewrite data 2
	raised 'requests hang in' 2
	advises 'restore that array'
	on 2 dmsetup resume b
	wait_for 90 'the return of the leg' on 1 cmirrorctl health
	ended
}

finding_no_deadline() {
	device_hang 2 b
	bg 2 hung dd if=/dev/mapper/vg-data_mimage_1 of=/dev/null bs=4k count=1 iflag=direct
	on 1 cmirrorctl policy vg --io-deadline 10
	raised 'deadline does not apply: it cannot be set on a PV' 2
	advises 'cmirrorctl leg offline'
	on 2 dmsetup resume b
	bg_wait hung
	ended
}
