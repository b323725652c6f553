# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# One change of vg/data, with every victim in every phase: whoever dies, and whenever, metadata,
# tables and data agree afterwards, and nothing is left over. For the 6xx scripts; sourced first.
#
# A script has `change_command`, which prints the command. It may have `change_from`, which gives
# the mirror the shape that the command is for, whatever came of the last one; and `table_lost`, the
# part whose disk dies first: 1 and 2 are the legs with their log copies, 3 is a single log.
# CM_VICTIMS and CM_PHASES (PHASE:MS, atphase.c): these only. CM_KILLS: only that many cells of the
# table, chosen by CM_SEED.
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

table_lost=
change_from() { :; }

data_has() { get_lv "$(first_node)" vg/data "$1"; }
# A node that was left alone with a change may not have ended it yet, and refuses another one.
insist() { wait_for 60 "$*" on "$(first_node)" "$@"; }

legs_are() {
	[ "$(data_has stripes)" != "$1" ] || return 0
	insist lvconvert -b -m$(($1 - 1)) vg/data
	[ "$1" = 1 ] || wait_sync vg/data
}
log_is() {
	case $1,$(data_has mirror_log) in
	disk, | core,?*) insist lvconvert --mirrorlog "$1" vg/data ;;
	esac
}
log_is_mirrored() {
	[[ $(data_has mirror_log) && $(get_lv 1 vg/data_mlog segtype) == mirror ]] ||
		insist lvconvert --mirrorlog mirrored vg/data
}

# Before anybody types anything.
has_settled() {
	local lv=vg/data
	[ -n "$(data_has lv_name)" ] || lv=vg/other
	! on_all dmsetup info -c --noheadings -o suspended | has Suspended || return 1
	check_tables $lv && check_swept
}

# The end of an episode wants a mirror vg/data.
mirror_back() {
	[ -n "$(data_has lv_name)" ] || insist lvrename vg/other data
	[ "$(data_has segtype)" = mirror ] || insist lvconvert -b -m1 vg/data
}

# The automatic repair may finish first, also between two attempts.
repair_if_partial() { [ "$(data_has lv_health_status)" != partial ] || on "$(first_node)" "$@"; }

is_marked_stale() { data_has lv_tags | has cmirror_stale; }

# The commit of a stale mark must not pass for that of the repair.
disk_lose() {
	local parts
	mapfile -t parts < <(parts_beside "$table_lost")
	disk_dies "${parts[@]}"
	[ "$table_lost" = 3 ] || wait_for 60 "the stale mark" is_marked_stale
}

# Writers wait for a repair only without their log. No --force: nothing is left on that disk.
disk_replace() { # disk_replace LOST_AT_MS COMMAND...
	[ "$table_lost" = 3 ] || load_continues
	wait_for 60 "${*:2}" repair_if_partial "${@:2}"
	[ "$table_lost" != 3 ] || fencing_ms=$(($(now_ms) - $1))
	insist vgreduce --removemissing vg
	disks_renew
}

fault_table_cell() { # fault_table_cell VICTIM PHASE MS
	local command start_ms
	read -ra command <<< "$(change_command)"
	echo "$1 dies, $2 and $3 ms: ${command[*]}"
	start_ms=$(now_ms)
	[ -z "$table_lost" ] || disk_lose
	fault_change_killed "$@" "${command[@]}"
	wait_for 60 "the change to settle" has_settled
	[ -z "$table_lost" ] || disk_replace "$start_ms" "${command[@]}"
	mirror_back
}

# Only the leader's node can cut a commit short.
phases_of() {
	echo prepared:0 suspended:0 suspended:50 resumed:0
	case $1 in commit1 | workers1 | clvmd1 | leader) echo committed:0 ;; esac
	# The first commit of a leg's repair creates the new leg; the repair itself follows.
	case $1,$table_lost in commit1,[12] | workers1,[12] | clvmd1,[12] | leader,[12])
		echo recommitted:0 ;;
	esac
}

# One VICTIM:PHASE:MS per line.
table_cells() {
	local victim phase all
	all=$(echo {cmirrord,holder,workers,clvmd}{2,1} commit1 leader other)
	for victim in ${CM_VICTIMS-$all}; do
		for phase in ${CM_PHASES-$(phases_of "$victim")}; do echo "$victim:$phase"; done
	done
}

change_table() {
	local cells cell victim phase ms count=0
	cells=$(table_cells | sample_kills)
	episode_before=1 episode_after=0
	episode_unaided=1
	mirror data 40M
	wait_sync vg/data
	for cell in $cells; do
		IFS=: read -r victim phase ms <<< "$cell"
		change_from
		episode table_cell "$victim" "$phase" "$ms"
		check_active vg/data "1 2 3"
		check_tables vg/data
		check_stock
		count=$((count + 1))
	done
	echo "$count kills; swept: $(cat "$RIG_DIR"/log/syslog-* | grep -c 'finished: removed') LVs"
}
