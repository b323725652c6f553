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

declare -A parts_of=([image]=data_mimage_1 [log]=data_mlog)

spare_pvs() { printf '/dev/ubd%s\n' {a..f} | grep -vxF "$(leg_pvs vg/data)"; }

repaired() { # repaired image|log POLICY LEGS LOG [full]
	local policy="activation { mirror_$1_fault_policy=\"$2\" }"
	on 1 lvcreate -y -l6 -m2 --mirrorlog disk -n data vg
	[ -z "${5-}" ] || on 1 lvcreate -qq -an -Zn -l100%FREE -n full vg $(spare_pvs)
	wait_sync vg/data
	writers_start /dev/vg/data 600 2048 100
	sleep 1
	disk_dies "${parts_of[$1]}"
	sleep 2
	on 1 lvconvert -y --repair --use-policies --config "$policy" vg/data 2>&1 |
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

rows_run 2 'repaired image remove 2 mirrored' 'repaired image allocate 3 mirrored' \
	'repaired log remove 3 core' 'repaired log allocate 3 mirrored' \
	'repaired image allocate 2 mirrored full'
