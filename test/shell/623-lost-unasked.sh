#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk dies when a change is committed, and nobody types anything. A mirror that waits is
# repaired by policy. A mirror that has resumed keeps its failed leg, and says so.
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
failed_leg_stays() {
	wait_for 60 "the stale mark" is_marked_stale
	fails on 1 cmirrorctl health
	[ "$(repairs)" = "$1" ] || die "a mirror that runs was repaired unasked"
	on 2 lvconvert -f --repair vg/data
}
lost_repair() { # lost_repair resumes|waits PART
	if [ "$1" = resumes ]; then
		failed_leg_stays "$repair_count"
	else
		is_repaired "$repair_count"
	fi
	repair_count=$(repairs)
}

repair_count=$(repairs)
lost_table committed \
	'-m1: resumes '{1,2}' lvextend -L+4M' \
	'-m1: resumes 3 lvconvert -b -m2' \
	'-asy: resumes 2 lvconvert -b -m1' \
	'-m1 --mirrorlog disk: waits 3 lvextend -L+4M' \
	'-m1 --mirrorlog core: resumes '{1,2}' lvextend -L+4M'
