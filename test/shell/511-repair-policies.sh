#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvconvert --repair --use-policies of a live mirror: what lvm.conf says of legs and of logs.
# long
# subjects: commands repair
# rig: pair --disks 6 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"

spare_pvs() { printf '/dev/ubd%s\n' {a..f} | grep -vxF "$(leg_pvs vg/data)"; }

repaired() { # repaired PART POLICY LEGS LOG [full]
	on 1 lvcreate -y -l6 -m2 --mirrorlog disk -n data vg
	[ -z "${5-}" ] || on 1 lvcreate -qq -an -Zn -l100%FREE -n full vg $(spare_pvs)
	wait_sync vg/data
	writers_start /dev/vg/data 600 2048 100
	sleep 1
	disk_dies "$1"
	sleep 2
	on 1 lvconvert -y --repair --use-policies --config "activation { $2 }" vg/data 2>&1 |
		tee "$RIG_DIR/said"
	! has 'not backed up' "$RIG_DIR/said" || die "a warning without a reason"
	on 1 vgreduce --removemissing vg
	check_shape vg/data "$3" "$4"
	writers_stop /dev/vg/data
	wait_sync vg/data
	check_legs vg/data
	check_handover
	on 1 lvremove -qq -f vg
	disks_renew
}

repaired data_mimage_1 'mirror_image_fault_policy="remove"' 2 mirrored
repaired data_mimage_1 'mirror_image_fault_policy="allocate"' 3 mirrored
repaired data_mlog 'mirror_log_fault_policy="remove"' 3 core
repaired data_mlog 'mirror_log_fault_policy="allocate"' 3 mirrored
repaired data_mimage_1 'mirror_image_fault_policy="allocate"' 2 mirrored full
