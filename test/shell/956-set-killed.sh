#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A process dies while a snapshot set is created. The set is then whole and one instant, or absent,
# and nothing stays suspended or frozen. CM_CELLS: "VICTIM:PHASE:MS ..." (change.sh).
# long
# subjects: kills snapshots
# rig: pair --script-time 900
. "$RIG_SRC/test/shell/lib/sets.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

command=(lvcreate -s -L4M -n set vg/data vg/wal vg/fs)
is_settled() {
	local now
	now=$(vg_state)
	[ "$now" = "$without" ] || [ "$now" = "$with" ] || check_say "$now"
}

mirror data 4M
on 1 'lvcreate -qq -an -L4M -n wal vg && lvcreate -qq -an -L8M -n fs vg'
on_all lvchange -asy vg/wal vg/fs
on 2 'mkfs.ext4 -q /dev/vg/fs && mount /dev/vg/fs /mnt'
wait_sync vg/data
alternate_start '1 2' data wal
without=$(vg_state)
on 1 "${command[@]}"
with=$(vg_state)
set_remove set

cells=$(sample_rows 2 command:prepared:0 holder2:prepared:0 commit1:committed:0 \
	commit1:suspended:0 holder2:suspended:0 clvmd1:suspended:0 clvmd2:suspended:0 \
	clvmd1:resumed:0)
for cell in ${CM_CELLS:-$cells}; do
	IFS=: read -r victim phase ms <<< "$cell"
	if [ "$victim" = command ]; then
		bg 1 victim atphase vg-data "$phase" "$ms" sh -c 'kill -KILL $(cat /tmp/pid)'
		fails on 1 "echo \$\$ > /tmp/pid; exec ${command[*]}"
		bg_wait victim 60
		wait_for 90 'the set' set_is set {data,fs,wal}_set
	else
		fault_change_killed "$victim" "$phase" "$ms" "${command[@]}"
	fi
	wait_for 90 'the recovery' is_settled
	on 2 'date > /mnt/file && sync /mnt/file'
	echo "== $cell leaves: $(set_members set)"
	if [ -n "$(set_members set)" ]; then
		is_instant set
		set_remove set
	fi
	alternate_continues
done
alternate_stop
on 2 umount /mnt
on_all vgchange -qq -an vg
