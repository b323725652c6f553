#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk dies when a change is committed, and nobody types anything. A mirror that waits is
# repaired by policy. With a core log, the first leg stays unless a repair has given it up, because
# it may be the only good one. A mirror that has resumed keeps its failed leg, and says so.
# long
# subjects: arrays changes repair
# rig: trio --disks 4 --script-time 3000
. "$RIG_SRC/test/shell/lib/lost.sh"

status_says() { on_all cmirrorctl status | has -E "$1"; }

repairs() { cat "$RIG_DIR"/log/syslog-* | grep -c 'repair vg/data: done' || :; }
more_repairs() { [ "$(repairs)" -gt "$1" ]; }

by_policy() { # by_policy COMMAND...: until it succeeds
	wait_for 150 "a repair by policy" "$@"
}

is_repaired() {
	by_policy more_repairs "$1"
	[ "$(data_has segtype)" != mirror ] || status_says 'vg/data: repaired'
}
first_leg_stays() {
	by_policy status_says 'vg/data: not repaired: .*the others may lack data'
	[ "$(data_has stripes)" = 2 ] || die "the first leg is gone"
	on 2 lvconvert -f --repair vg/data
}
failed_leg_stays() {
	wait_for 60 "the stale mark" is_marked_stale
	fails on 1 cmirrorctl health
	[ "$(repairs)" = "$1" ] || die "a mirror that runs was repaired unasked"
	on 2 lvconvert -f --repair vg/data
}
lost_repair() { # lost_repair resumes|waits PART
	case $1,$2 in
	resumes,*) failed_leg_stays "$repair_count" ;;
	waits,1) first_leg_stays ;;
	*) is_repaired "$repair_count" ;;
	esac
	repair_count=$(repairs)
}

repair_count=$(repairs)
lost_table committed \
	'-m1: resumes '{1,2}' lvextend -L+4M' \
	'-m1: resumes 3 lvconvert -b -m2' \
	'-asy: resumes 2 lvconvert -b -m1' \
	'-m1 --mirrorlog disk: waits 3 lvextend -L+4M' \
	'-m1 --mirrorlog core: waits '{1,2}' lvextend -L+4M'

echo "given up, and then back for node 3 alone, which writes to it and leaves"
monitoring 0 # until node 3 has left: an earlier repair would be allowed
mirror data 24M --mirrorlog core
wait_sync vg/data
disk=$(first_pv 1 vg/data) table=$(part_table data_mimage_0)
on_all "mv $disk /dev/.lost"
part_is "1 2 3" data_mimage_0 "0 $(part_sectors data_mimage_0) error"
change_held lvconvert -f --repair vg/data
committer KILL
worker2_signal CONT
fails bg_wait change 100 || die "the repair has come through"
wait_for 30 "a parked mirror" on 3 'cmirrorctl status | grep -q "stays suspended"'
part_is 3 data_mimage_0 "$table"
on 3 mv /dev/.lost "$disk"
wait_for 60 "node 3 to go on" on 3 '! cmirrorctl status | grep -q "stays suspended"'
on 3 lvchange -aln vg/data
monitoring 1
by_policy status_says 'vg/data: not repaired: .*the others may lack data'
part_is "1 2" data_mimage_0 "$table"
on_each "1 2" mv /dev/.lost "$disk"
on 3 lvchange -aly vg/data
wait_for 60 "all to go on" has_settled
