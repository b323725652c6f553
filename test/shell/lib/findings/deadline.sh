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
	on 1 cmirrorctl policy vg --io-deadline 10
	on 1 lvcreate -y -m1 --corelog -L 4M -n core vg
	raised 'deadline does not apply: it has a core log'
	advises 'lvconvert --mirrorlog mirrored'
	on 1 lvconvert -y --mirrorlog mirrored vg/core
	ended
	on 1 lvremove -y vg/core
}
