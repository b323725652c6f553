# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for legs and logs. Their PVs keep working, or else the view would report the array.

finding_leg_failed() {
	leg_target data_mimage_1 0 8 error
	rewrite data
	raised 'leg . .*has failed, and n. cannot reach' 1
	advises 'restore the array'
	array_restore b
	ended

	spare_add west
	leg_target data_mimage_1 0 8 error
	rewrite data
	raised 'leg . .*has failed, and n. cannot reach' 1
	follow 1 lvconvert
	ended
	vg_renew
}

finding_log_copy_failed() {
	spare_add
	extra_create -m1 --mirrorlog disk /dev/mapper/{a,b,c}
	on 1 lvconvert -qq --mirrorlog mirrored vg/extra
	leg_target extra_mlog_mimage_2 0 4 error
	rewrite extra 2
	raised 'log.* has failed, and n. cannot reach' 1
	follow 1 lvconvert
	ended
	array_restore c
	spare_remove
}

finding_log_failed() {
	spare_add
	extra_create -m1 --mirrorlog disk /dev/mapper/{a,b,c}
	leg_target extra_mlog 0 4 error
	rewrite_start extra 2
	raised log-failed 2
	advises 'remove its disk from all nodes'
	array_fail c
	follow 1 lvconvert
	rewrite_wait
	on 1 vgreduce -qq --removemissing vg
	ended
	array_create c
}

finding_leg_offline() {
	extra_create -m1
	on 1 cmirrorctl leg offline @west vg/data
	rewrite data
	raised 'leg . .*was taken offline' 1
	follow 1 'cmirrorctl leg'
	ended
}

finding_inactive_stale() {
	extra_create -m1
	on 1 cmirrorctl leg offline @west vg/extra
	rewrite extra
	on 1 lvchange -an vg/extra
	raised 'has a stale leg' 1
	follow 1 'cmirrorctl leg' s/PV/@west/
	ended
	on 1 lvchange -ay vg/extra
	check_legs vg/extra
}

finding_leg_diverged() {
	on 1 cmirrorctl leg offline @east
	fill 1 data discarded
	mark_wait
	on 1 lvchange -an vg/data
	array_fail b
	on 1 'cmirrorctl force-activate --yes vg/data /dev/mapper/a && lvchange -asy vg/data'
	array_restore b
	raised 'leg . .*has diverged' 1
	follow 1 'cmirrorctl leg'
	ended 'warning array-offline'
	on 1 cmirrorctl leg online @east
	view_wait 1 verdict ok
}

finding_leg_slow() {
	array_target b "delay /dev/ubdb ${array_offset:?} 100" 2
	bg 2 reader 'echo $$ > /run/reader.pid; exec fio --name=r --filename=/dev/vg/data --thread \
		--rw=randread --direct=1 --rate_iops=100 --time_based --runtime=1h'
	raised 'leg . .*is slow' 2
	follow 1 'cmirrorctl leg'
	ended 'warning array-offline'
	daemon_end 2 KILL reader
	fails bg_wait reader
	array_restore b 2
	on 1 cmirrorctl leg online @west
	legs_wait 'current current'
}

finding_witness() {
	on 2 mount -o remount,bind,ro /var/lib/cmirror
	on 1 'cmirrorctl leg offline @west && cmirrorctl leg online @west'
	raised 'cannot store the leg states' 2
	advises 'fix its local disk'
	consult_doctor 2 /var/lib/cmirror
	on 2 mount -o remount,bind,rw /var/lib/cmirror
	ended
}
