# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for layouts and settings with which an LV would not survive the loss of an array.

finding_policy() {
	extra_create /dev/mapper/a
	on 1 cmirrorctl policy vg --mirrors 1
	raised 'vg/extra.*policy'
	consult 1 'cmirrorctl policy' extra
	follow 1 'cmirrorctl policy [^ ]+ --apply'
	ended
	check_domains extra 'east west'
	on 1 cmirrorctl policy vg --mirrors 0
}

finding_domain_unused() {
	on 1 vgchange -qq --addtag cmirror_domain=eats vg
	raised 'no PV is in the domain eats'
	follow 1 'cmirrorctl domain'
	ended
}

finding_domain_missing() {
	on 1 cmirrorctl domain vg --delete west
	raised '/dev/mapper/b holds a leg'
	follow 1 'cmirrorctl domain' s/NAME/west/
	ended
}

finding_legs_share_pv() {
	extra_create -m1 --alloc anywhere /dev/mapper/a
	raised 'vg/extra.*one PV holds'
	follow 1 'cmirrorctl policy'
	ended
	check_domains extra 'east west'
}

finding_legs_share_array() {
	spare_add west
	extra_create -m1 /dev/mapper/{a,c}
	on 1 cmirrorctl domain vg east /dev/mapper/c
	raised 'vg/extra, array east.*no complete copy'
	follow 1 'cmirrorctl policy'
	ended
	check_domains extra 'east west'
	spare_remove
}

finding_log_at_risk() {
	extra_create -m1 --mirrorlog disk
	raised 'vg/extra.*no copy of its log'
	follow 1 'cmirrorctl policy'
	ended
}

finding_store_at_risk() {
	on 1 lvcreate -qq -s -m0 -L 8M -n extra vg/data /dev/mapper/a
	cp "$RIG_DIR"/word-{data,extra}
	rewrite data
	on 1 lvchange --deltag cmirror_exempt vg/extra
	raised 'vg/extra, array east'
	follow 1 'cmirrorctl policy'
	ended
	view_wait 1 '.snapshots[].mirrored' true
}

finding_metadata_at_risk() {
	on 1 vgchange -qq --vgmetadatacopies 1 vg
	raised 'no PV with the metadata'
	follow 1 vgchange
	ended
}

finding_not_redundant() {
	on 2 "sed -i 's/^activation *{/& activation_mode = \"complete\"/' /etc/lvm/lvm.conf"
	raised 'lvm.conf forbids'
	advises 'set activation_mode to degraded in lvm.conf'
	on 2 "sed -i '/^activation/s/complete/degraded/' /etc/lvm/lvm.conf"
	ended
	on 2 "sed -i '/^activation/s/{.*/{/' /etc/lvm/lvm.conf"
}
