# shellcheck shell=bash disable=SC2120
# SPDX-License-Identifier: GPL-2.0-only
# pvmove of vg/data between arrays a and c, under GFS2 on three nodes. Sourced first.
#
# A cell is STEP:VICTIM:PHASE. The steps start and finish have the victims and phases of change.sh,
# and also "command" and "disk", the destination. CM_CELLS: these only. CM_KILLS: a sample.
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/move.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

from=a to=c

move_cells() {
	local victim
	for victim in command disk {cmirrord,clvmd}{1,2} leader other; do
		echo "copy:$victim:-"
		printf '%s\n' {start,finish}:"$victim":{prepared,suspended,committed}
		echo "start:$victim:recommitted" # the first commit only reserves the extents
	done
	printf '%s\n' {start,finish}:{commit1,holder1,holder2}:{suspended,committed}
}

fs_join() {
	on "$1" mount -t gfs2 -o "noatime,statfs_quantum=${gfs2_quantum_s:?}" /dev/vg/data /mnt
	fs_write "$1"
}
check_gfs2() { ! on_all dmesg -c | grep -iE 'gfs2.*(withdraw|fatal|error)' || die "GFS2 failed"; }
is_empty() {
	! on "$(first_node)" lvm.plain lvs -a -o devices vg 2> /dev/null | has "/dev/mapper/$1("
}

# strike VICTIM PHASE: in the background, as the job "victim".
strike() {
	local action node=1 trigger=()
	case $1 in
	command) action='pkill -KILL -x pvmove' ;;
	disk) action=true ;;
	*) action=$(victim_command "$1" "$2:0") node=$(victim_node "$1") ;;
	esac
	[ "$2" = - ] || trigger=(env ATPHASE_PV=/dev/mapper/a atphase vg-data "$2" 0)
	bg "$node" victim "${trigger[@]}" sh -c "$action"
}

node_loss() { # node_loss NODE FENCINGS_BEFORE
	wait_for 60 "fencing of node $1" fenced_since "$1" "$2"
	! alive "$1" || crash "$1"
	bg_wait victim > /dev/null || :
	bg_wait "files${fs_writer[$1]:?}" > /dev/null || :
}

# A disk that fails after the final commit is in use, so it returns with its data.
disk_loss() {
	bg_wait victim 100
	array_fail "$to"
	[ "$1" = finish ] ||
		wait_for 60 "the abort" fails on 1 lvm.plain lvs vg/data_mimage_move
	[ "$1" = finish ] || fs_goes_on "without the destination"
	array_fast "$to"
	bg_wait move 200 || :
	on 1 vgck --updatemetadata vg
}

move_cell() { # move_cell STEP VICTIM PHASE
	local node before command=(pvmove "/dev/mapper/$from" "/dev/mapper/$to")
	echo "== $*"
	node=$(victim_node "$2")
	before=$(fencings "$node")
	[[ $1 = start && $2 != disk ]] || array_slow "$to"
	[ "$1" = start ] || on 1 "${command[@]}" -b
	[ "$1" = copy ] || strike "$2" "$3"
	bg 1 move "${command[@]}"
	case $1 in
	copy)
		wait_for 30 "progress" grep -q Moved "$RIG_DIR/log/bg-move"
		strike "$2" -
		;;
	finish) array_fast "$to" ;;
	esac
	case $2 in
	leader | other) node_loss "$node" "$before" ;;
	disk) disk_loss "$1" ;;
	*) bg_wait victim 100 || die "nothing was killed" ;;
	esac
	if [ "$2" != disk ]; then
		array_fast "$to"
		bg_wait move 200 || :
	fi
	move_wait
	fs_goes_on "after the move"
	if is_empty "$from"; then
		read -r from to <<< "$to $from"
	else
		[[ $1 = start || $2 = disk ]] || die "the move was not resumed"
	fi
	is_empty "$to" || die "vg/data is on both arrays"
	# A table that still used the freed extents would now damage the file system.
	on "$(first_node)" dd if=/dev/zero of="/dev/mapper/$to" bs=1M seek=1 count=80 oflag=direct \
		status=none
	alive "$node" || gfs2_replayed
	check_gfs2
	alive "$node" && return
	arrays_boot "$node" a b c
	on "$node" lvchange -asy vg/data
	fs_join "$node"
	fs_goes_on "after the return of node $node"
}

move_kills() { # move_kills [PATTERN of cells to leave out]
	local cells cell n
	cells=${CM_CELLS:-$(move_cells | grep -vE "${1:-^$}")}
	cells=$(sample_kills <<< "$cells")
	on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 3 -J 8 -r 32 /dev/vg/data
	for n in 1 2 3; do fs_join $n; done
	for cell in $cells; do
		# shellcheck disable=SC2086 # three words
		move_cell ${cell//:/ }
	done
	fs_stop 1 2 3
	fs_verify
	on_all umount /mnt
	gfs2_fsck 1
	check_gfs2
}
