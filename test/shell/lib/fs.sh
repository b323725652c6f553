# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# A cluster file system on vg/data, mounted on /mnt of all nodes, which all write files (files.c).
# Sourced after aux.sh and faults.sh by a script that has these functions:
#
#   fs_make	on node 1		fs_mount NODE	with all that a fresh node needs for it
#   fs_grow	to the size of the LV	fs_check	unmounted: is it clean?

fs_dir=/mnt
fs_seeds=()	# of all writers that there have been
fs_writer=()	# by node: the seed of the one that runs

# In Linux 6.1, GFS2 panics if a rename that waits for fencing is canceled while Pacemaker's monitor
# waits for the same directory (do_xmote() in fs/gfs2/glock.c). So the writers have their own.
fs_write() { # fs_write NODE
	# Of two nodes that create it at once OCFS2 fails one, without O_EXCL too.
	on "$1" "mkdir -p $fs_dir/files && touch $fs_dir/files/all"
	fs_writer[$1]=$SRANDOM
	fs_seeds+=("${fs_writer[$1]}")
	bg "$1" "files${fs_writer[$1]}" files write "$fs_dir/files" "${fs_writer[$1]}"
}

fs_steps() { grep -c '^a ' "$RIG_DIR/log/bg-files${fs_writer[$1]}" || :; }
fs_has_steps() { [ "$(fs_steps "$1")" -ge "$2" ] || ! bg_runs "files${fs_writer[$1]}"; }

# fs_goes_on WHEN: every node makes five steps more.
fs_goes_on() {
	local n want=()
	for n in $(rig_live); do want[n]=$(($(fs_steps "$n") + 5)); done
	for n in $(rig_live); do
		wait_for 90 "steps of node $n $1" fs_has_steps "$n" "${want[n]}"
		bg_runs "files${fs_writer[n]}" ||
			die "node $n, $1: $(tail -n 1 "$RIG_DIR/log/bg-files${fs_writer[n]}")"
	done
	echo "$SECONDS s: all write $1"
}

fs_stop() { # fs_stop NODE...
	local n
	on_each "$*" pkill -TERM -x files
	for n; do
		echo -n "node $n: "
		bg_wait "files${fs_writer[n]}" | tail -n 1 || die "the writer of node $n has failed"
	done
}

# What any writer was told is there, on the disks, seen from every node.
fs_verify() {
	local seed
	on_all 'echo 3 > /proc/sys/vm/drop_caches'
	for seed in "${fs_seeds[@]}"; do fs_verify_one "$seed"; done
}
fs_verify_one() { on_all "files check $fs_dir/files $1 < /host/log/bg-files$1"; }

# fs_disk_dies PART: as disk_dies. A file system has writes of its own, which cannot be stopped: so
# the part stands still on all nodes before it fails on any.
fs_disk_dies() {
	local disk sectors
	disk=$(get_lv 1 "vg/$1" devices | sed 's/(.*//') sectors=$(part_sectors "$1")
	on_all "dmsetup load vg-$1 --table '0 $sectors error' && dmsetup suspend --noflush vg-$1"
	on 1 "dd if=/dev/zero of=$disk bs=4k count=1 oflag=direct conv=notrunc status=none"
	on_all dmsetup resume --noudevsync "vg-$1"
}

fs_has_failed_leg() { on 1 cmirrorctl status vg/data | has ' leg-failed '; }

# fs_leg_lost LEG: 0 or 1. It is replaced while all write.
fs_leg_lost() {
	fs_disk_dies "$(get_lv 1 vg/data devices | grep -oE 'data_\w+' | sed -n "$(($1 + 1))p")"
	wait_for 30 "a write that fails" fs_has_failed_leg
	on 2 lvconvert -y --repair vg/data
	fs_goes_on "after the repair of leg $1"
	on 2 vgreduce --removemissing vg
	[ -n "$(get_lv 1 vg/data mirror_log)" ] || die "the repair has left a core log"
	[ "$(get_lv 1 vg/data stripes)" = 2 ] || die "the leg was not replaced"
	wait_sync vg/data 300
}

fs_merges() {
	cat "$RIG_DIR"/log/syslog-* | grep -cE "bits of n$1 are merged: [1-9]" || :
}

# fs_node_lost NODE: in the middle of its writes. The others replay its journal while the mirror
# copies what it had marked; and it comes back.
fs_node_lost() {
	local merges
	merges=$(fs_merges "$1")
	crash_fenced "$1"
	bg_wait "files${fs_writer[$1]}" > /dev/null || :
	fs_goes_on "without node $1"
	wait_sync vg/data 300
	[ "$(fs_merges "$1")" -gt "$merges" ] || die "nothing that node $1 had marked was copied"
	fs_verify_one "${fs_writer[$1]}"
	episode_mend
	fs_mount "$1"
	fs_write "$1"
	fs_goes_on "with node $1 again"
}

fs_size_kib() { on "$1" df --output=size /mnt | tail -n 1; }

fs_grows() {
	local before
	before=$(fs_size_kib 3)
	on 1 lvextend -L +64M vg/data
	fs_grow
	fs_goes_on "after it has grown"
	wait_for 60 "more room on node 3" eval '[ "$(fs_size_kib 3)" -gt $((before + 30000)) ]'
	wait_sync vg/data 300
}

fs_end() {
	fs_stop 1 2 3
	fs_verify
	on_all umount /mnt
	fs_check
	check_legs vg/data
	! on_all dmesg | grep -iE 'withdraw|fatal|read-only|I/O error.*journal' ||
		die "the file system has complained"
}

fs_story() {
	local n
	mirror data 128M -R 64k
	wait_sync vg/data
	fs_make
	for n in $(rig_live); do fs_mount "$n"; done
	for n in $(rig_live); do fs_write "$n"; done
	fs_goes_on "at first"
	part_fails 2 data_mimage_1 3
	fs_goes_on "after a path was away"
	wait_sync vg/data
	fs_leg_lost 1
	# With the stock client a writer may get an error from that (invariants.md, G5).
	[ "$RIG_MODULE" != all ] || fs_leg_lost 0
	fs_node_lost "$(get_status 1 coordinator)"
	fs_grows
	fs_end
}

# With the small blocks that it takes for a small disk, fsck finds fault with what mkfs has made.
ocfs2_make() { on 1 mkfs.ocfs2 -q -F -b 4k -N 3 -J size=4M "$@" /dev/vg/data; }

# fsck.ocfs2 -n ends with 0 whatever it finds, and asks about each thing in a line [LIKE_THIS].
ocfs2_is_clean() {
	local said
	said=$(on 1 fsck.ocfs2 -fn /dev/vg/data 2>&1) && has '^All passes succeeded' <<< "$said" &&
		! has '^\[' <<< "$said" || die "fsck.ocfs2: $said"
}
