#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A repair dies before its commit: no writer sees an error, and clvmd begins another one.
# Without monitoring it says what to type. The log is a core log, so writers wait for the repair.
# long
# subjects: changes repair
# rig: trio --disks 4 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

has_legs() { [ "$(get_lv 2 vg/data stripes)" = "$1" ]; }
repair_dies() { # repair_dies PART VICTIM
	wait_sync vg/data
	# The last repair may have added a disk log.
	[ -z "$(get_lv 1 vg/data mirror_log)" ] || on 1 lvconvert --mirrorlog core vg/data
	writers_start /dev/vg/data 600 2048 100
	sleep 1
	on 3 pkill -STOP -o -x clvmd	# before a refresh there has the operation lock
	disk_dies "$1"
	change_held lvconvert -f --repair vg/data
	if [ "$2" = leader ]; then crash_fenced 1; else on 1 "$(victim_command "$2" -)"; fi
	worker2_signal CONT
	fails bg_wait change 100 || die "the repair has come through"
}
is_repaired() {
	writers_stop /dev/vg/data
	check_tables vg/data
	on 1 vgreduce --removemissing vg
}

mirror data 24M -m2 --mirrorlog core
repair_dies data_mimage_2 workers1
wait_for 100 "the next repair" has_legs 2
is_repaired

monitoring 0
advice='until its disks are back, or: lvconvert --repair vg/data'
before=$(said_count 2 "$advice")
repair_dies data_mimage_0 commit1
wait_for 30 "a line in the journal" said_more 2 "$advice" "$before"
wait_for 30 "a line in the status" on 3 "cmirrorctl status | grep -q '$advice'"
on 2 lvconvert -f --repair vg/data
has_legs 1
is_repaired
! on_all cmirrorctl status | has "$advice" || die "status calls it suspended yet"
monitoring 1

echo "the first leg, and nobody types anything"
disks_renew
on 1 lvconvert -m2 --mirrorlog core vg/data
repair_dies data_mimage_0 workers1
wait_for 150 "the next repair" has_legs 2
is_repaired

echo "the same when the leader's node dies"
repair_dies "$(get_lv 1 vg/data devices | sed 's/(.*//')" leader
bg_wait write1 10 > "$RIG_DIR/dead" || :
wait_for 150 "the next repair" has_legs 1
on_each "2 3" pkill -TERM -x verify
writers_wait 120 "2 3"
writers_check 2 /dev/vg/data
check_tables vg/data
on 2 vgreduce --removemissing vg
start 1
cluster_up
vg_up
