#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Without the module, cmirror keeps an exclusive mirror through snapshots, merges and lvresize -r.
# Plain LVM gets it only on request, with a single log, and health says so.
# long
# subjects: activation pvmove snapshots
# rig: pair-arrays --module none --script-time 1200
. "$RIG_SRC/test/shell/lib/modes.sh"

fs_mib() {
	on 1 dumpe2fs -h /dev/vg/fs 2> /dev/null | awk '/^Block count/ { print $3 / 1024 }'
}
log_copies() { on 1 lvs -a --noheadings -o lv_name vg | grep -c data_mlog_mimage || :; }

resizefs() {
	on 1 lvcreate -y -aey -m1 --mirrorlog disk -L 16M -My --minor 77 -n fs vg
	on 1 'mkfs.ext4 -q -b 1024 /dev/vg/fs && lvextend -r -L 24M vg/fs'
	same "$(fs_mib)" 24 "the grown file system"
	on 1 lvreduce -r -L 12M vg/fs
	same "$(fs_mib) $(get_lv 1 vg/fs lv_size)" '12 12.00m' "the reduced file system and LV"
	on 1 e2fsck -fn /dev/vg/fs
	same "$(get_lv 1 vg/fs lv_kernel_minor)" 77 "the minor number"
	on 1 lvchange -y -My --minor 78 vg/fs
	same "$(get_lv 1 vg/fs lv_kernel_minor)" 78 "the new minor number"
	runs_ours fs
	on 1 'lvconvert -y -m0 vg/fs && lvconvert -y -i 1 --type mirror -m1 vg/fs'
	runs_ours fs
	check_refusal 2 exclusively lvchange -asy vg/fs
	on 1 lvremove -y vg/fs
	throttle 1
	on 1 lvcreate -y -aey -m1 --corelog --nosync -L 100M -n fs vg
	check_synced vg/fs
	throttle 100
	on 1 lvremove -y vg/fs
}

snapshots() {
	local sum
	guest_start data
	on 1 lvcreate -s -m0 -L 4M -n one vg/data /dev/mapper/b
	on 1 lvcreate -s -m0 -L 4M -n lost vg/data /dev/mapper/a
	sum=$(sum_of one)
	check_refusal 1 'kernel module' lvchange -asy vg/data
	on 1 'lvrename vg/one kept && lvextend -L 8M vg/kept && lvextend -L 12M vg/data'
	on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M seek=7 count=5 oflag=direct status=none
	on 1 cmirrorctl health vg/kept vg/lost
	wait_sync vg/data
	array_fail a
	scatter data
	[[ $(get_lv 1 vg/lost lv_tags) == *cmirror_invalid* ]] || die "written before the mark"
	legs_wait 'failed current'
	guest_stop data
	array_restore a
	legs_wait 'current current'
	on 1 'lvchange -an vg/data && lvchange -aey vg/data'
	runs_ours data
	same "$(sum_of kept)" "$sum" "the snapshot"
	health_says 'vg/lost: the snapshot is invalid'
	fails sum_of lost
	wait_for 90 "a complete VG" check_stock vg
	check_refusal 1 'valid' lvconvert --merge vg/lost
	on 1 lvremove -y vg/lost

	echo "== readahead ends on a mirrored store"
	on 1 lvcreate -qq -s -m1 -L 4M -n both vg/data
	scatter data
	bg 1 reader 'cat /dev/vg/both > /dev/null'
	bg_wait reader 30
	on 1 lvconvert -qq -y -m0 vg/both
	on 1 dmsetup table | fails has '^vg-both-que: .* linear'
	if ! on 1 test -d /sys/module/dm_log_cmirror; then
		check_refusal 1 'needs the kernel module' lvconvert -y -m1 vg/both
		pv=$(get_lv 1 vg/both devices)
		check_refusal 1 'deactivate its origin' pvmove -n both "${pv%%(*}"
		on 1 'pgrep -x lvmpolld || lvmpolld'
		on 1 "lvchange -an vg/data && pvmove -i1 -n both ${pv%%(*} && lvchange -aey vg/data"
	fi
	on 1 lvremove -qq -y vg/both

	echo "== a merge waits for the next activation of an open origin"
	guest_start data
	on 1 test -d /sys/module/dm_log_cmirror ||
		check_refusal 1 'kernel module.*--force' lvconvert --merge vg/kept
	on 1 lvconvert --merge --force vg/kept | has 'next activation'
	on 1 'lvrename vg/data disk && lvrename vg/disk data'
	guest_stop data
	on 1 'lvchange -an vg/data && lvchange -aey vg/data'
	wait_for 60 "the merge" is_merged data
	same "$(sum_of data 1 count=8)" "$sum" "the origin"
	health_wait
}

degraded_merge() {
	local sum
	sum=$(sum_of data)
	on 1 lvcreate -s -m0 -L 4M -n undo vg/data /dev/mapper/b
	scatter data
	on 1 lvcreate -s -m0 -L 4M -n away vg/data /dev/mapper/a
	array_fail a
	legs_wait 'failed current'
	check_refusal 1 'PV of it is missing' lvconvert --merge vg/away
	check_refusal 1 'vg/away is unreadable' lvconvert --merge vg/undo
	on 1 lvconvert --merge --force -i 1 vg/undo
	same "$(sum_of data)" "$sum" "the origin"
	health_says 'vg/away: the snapshot is invalid'
	on 1 lvremove -y vg/away
	array_restore a
	health_wait
	wait_for 90 "clean metadata" metadata_is_clean
}

crash_in_merge() {
	local sum later
	sum=$(half_sum_of data)
	on 1 lvcreate -s -L 4M -n undo --addtag cmirror_exempt vg/data /dev/mapper/c
	scatter data
	on 1 lvcreate -s -m0 -L 4M -n later vg/data /dev/mapper/b
	later=$(sum_of later)
	array_slow c 1500
	on 1 lvconvert --merge --force -b vg/undo
	guest_start data
	check_refusal 1 'merg' lvremove -y vg/undo
	check_refusal 1 'merg' lvcreate -s -L 4M vg/data
	guest_continues data
	is_merging data
	crash_fenced 1
	load_lost data
	array_fail c
	check_refusal 2 'being merged.*missing' lvchange -aey vg/data
	array_restore c
	on 2 lvchange -aay vg/data
	wait_for 60 "the merge" on 2 'dmsetup table vg-data | grep -q snapshot-origin'
	same "$(half_sum_of data 2)" "$sum" "the origin"
	same "$(sum_of later 2)" "$later" "the other snapshot"
	guest_check data 2
	on 2 'lvremove -y vg/later && lvchange -an vg/data'
	arrays_boot 1 a b c
	on 1 lvchange -aey vg/data
	health_wait
}

hand_over() {
	local sum
	on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
	same "$(log_copies)" 0 "log copies under plain LVM"
	wait_for 30 "the alarm" health_says 'vg/data: plain LVM runs'
	on 1 cmirrorctl status | has 'vg/data: plain LVM runs'
	guest_start data
	on 1 lvcreate -s -m0 -L 4M -n plain vg/data
	sum=$(sum_of plain)
	on 1 'exec 3< /dev/vg/plain; lvchange -aey vg/data 3<&-'
	runs_ours data
	same "$(log_copies)" 2 "log copies afterwards"
	scatter data
	health_wait
	same "$(sum_of plain)" "$sum" "plain LVM's snapshot"
	on 1 lvremove -y vg/plain
	guest_stop data
	metadata_is_clean
}

arrays_vg a b
lun_add c
on 1 lvcreate -y -aey -m1 -L 8M -n data vg /dev/mapper/{a,b}
health_wait
for part in ${CM_PARTS:-snapshots hand_over resizefs degraded_merge crash_in_merge}; do
	echo "== $part"
	$part
done
check_legs vg/data
on 1 lvchange -an vg/data
no_devices
arrays_remove
