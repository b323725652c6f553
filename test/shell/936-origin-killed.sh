#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A process dies while an exclusive origin is suspended for each kind of change. It runs again by
# itself, no write fails, and the snapshot keeps its contents.
# long
# subjects: changes kills snapshots
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/modes.sh"

# shellcheck disable=SC2016 # expanded on the node
declare -A kills=([worker]='chrt -f 1 pkill -KILL -f "clvmd --[w]orker change"'
	[cmirrord]='kill -KILL $(pgrep -ox cmirrord); sleep 1; cmirrord')

is_settled() {
	on 1 '! dmsetup info -c --noheadings -o suspended | grep Suspended &&
		! ls /run/cmirror/clvmd | grep "[.]change$" && ! lvs vg | grep _newcow_'
}
# killed VICTIM PHASE COMMAND...
killed() {
	echo "== $*"
	# The worker raises its priority, and would finish first.
	bg 1 killer env ATPHASE_PV=/dev/mapper/a nice -n -20 \
		atphase vg-data "$2" sh -c "${kills[$1]}"
	on 1 "${@:3}" || :
	bg_wait killer 90
	wait_for 90 recovery is_settled
	health_wait
}
has_snapshot() { on 1 test -b /dev/vg/snap; }
snapshot_check() {
	guest_continues data
	! has_snapshot || same "$(sum_of snap)" "$sum" "the snapshot"
}

arrays_vg a b
on 1 lvcreate -y -aey -m1 -L 8M -n data vg
guest_start data
for kill in 'worker committed' 'cmirrord committed' 'worker suspended'; do
	read -r victim phase <<< "$kill"
	# The first commit allocates the store.
	killed "$victim" "${phase/com/recom}" lvcreate -s -L 4M -n snap vg/data
	has_snapshot || on 1 lvcreate -s -L 4M -n snap vg/data
	sum=$(sum_of snap)
	killed "$victim" suspended lvextend -l +1 vg/data
	snapshot_check
	killed "$victim" "$phase" lvremove -y vg/snap
	snapshot_check
	! has_snapshot || on 1 lvremove -y vg/snap
done
guest_stop data

for phase in suspended committed; do	# of the merge, and not of a conversion before it
	on 1 lvcreate -s -L 4M -n snap --addtag cmirror_exempt vg/data
	sum=$(sum_of snap)
	scatter data
	killed worker $phase lvconvert --merge --force -b vg/snap
	! has_snapshot || on 1 lvconvert --merge --force -i 1 vg/snap
	wait_for 60 "the merge" is_merged data
	same "$(sum_of data)" "$sum" "the origin"
	wait_for 60 "the removal" is_settled
done
check_legs vg/data
arrays_remove
