# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk dies for good in the middle of a change that is no repair. No writer sees an error, and
# nothing is lost. A mirror that still has a current leg and its log resumes without the disk.
# Any other waits for `lvconvert --repair`. Sourced first.
. "$RIG_SRC/test/shell/lib/table.sh"

holders() { on_each "$2" "pkill -$1 -f '^clvmd --worker change'"; }
committer() { on 1 "pkill -$1 -f '^clvmd --worker commit'"; }
seqno() { on 1 lvm.plain vgs --nolocking --noheadings -o vg_seqno vg; }
has_committed() { [ "$(seqno)" -gt "$1" ]; }

# part_dies NUMBER: as for parts_beside. Its sub-LVs need not have devices yet.
part_dies() {
	local parts part disk
	parts=$(parts_beside "$1")
	disk=$(on 1 "lvm.plain lvs -a --nolocking --noheadings -o devices vg/${parts%%$'\n'*}" |
		grep -om1 '/dev/ubd.')
	on 1 "dd if=/dev/zero of=$disk bs=4k count=1 oflag=direct conv=notrunc status=none"
	for part in $parts; do
		[ -z "$(get_table 2 "vg/$part")" ] ||
			part_is "1 2 3" "$part" "0 $(part_sectors "$part") error"
	done
}

# lost_when_PHASE PART COMMAND...: the job `change` is left to end.
lost_when_ready() { # node 2 writes yet
	change_held "${@:2}"
	part_dies "$1"
	sleep 1
	worker2_signal CONT
}
lost_when_committed() {
	local n seqno before=()
	for n in 2 3; do before[n]=$(said_count $n 'change vg/data: done'); done
	change_held "${@:2}"
	committer STOP
	worker2_signal CONT
	for n in 2 3; do
		wait_for 30 "a suspend on $n" said_more $n 'change vg/data: done' "${before[n]}"
	done
	holders STOP "1 2 3"
	seqno=$(seqno)
	committer CONT
	wait_for 30 "the commit" has_committed "$seqno"
	on 1 lvm.plain vgck vg	# waits for the lock
	part_dies "$1"
	holders CONT "1 2 3"
}

# An automatic repair would let the writers continue too, but only after repair_delay.
check_resumed() {
	fails has 'stays suspended' "$RIG_DIR/log/bg-change"
	load_continues
	[ "$(data_has lv_health_status)" = partial ] || die "it has needed a repair"
	check_tables vg/data
}

lost_repair() { on 2 lvconvert -f --repair vg/data; }

# lost_in PHASE resumes|waits PART COMMAND...: of vg/data, which is removed afterwards.
lost_in() {
	echo "part $3 dies, $1: ${*:4}"
	[ "$(data_has segtype)" != mirror ] || wait_sync vg/data
	writers_start /dev/vg/data 600 2048 100
	sleep 1
	"lost_when_$1" "${@:3}"
	bg_wait change 60 || :
	[ "$2" = waits ] || check_resumed
	lost_repair "$2" "$3"
	writers_stop /dev/vg/data
	check_tables vg/data
	on 1 vgreduce --removemissing vg
	[ "$(data_has segtype)" != mirror ] || { wait_sync vg/data; check_legs vg/data; }
	wait_for 60 "the sweep" check_swept
	check_stock
	aux_vg_clean
}

# lost_table PHASE "LVCREATE OPTIONS: resumes|waits PART COMMAND"...: each cell on a new LV.
# CM_CELLS: only those that match this pattern. CM_KILLS: a sample.
lost_table() {
	local cells options words
	cells=$(printf '%s\n' "${@:2}" | grep -E -e "${CM_CELLS-}" | sample_kills)
	while IFS=: read -r -u 7 options words; do
		on 1 "lvcreate -y $options -L 24M -n data vg"
		[[ $options == -m* ]] || on_all lvchange -asy vg/data
		# shellcheck disable=SC2086 # words
		lost_in "$1" $words vg/data
	done 7<<< "$cells"
}
