# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# What the metadata say a mirror is: how many legs, where, what log. For the 5xx scripts, which ask
# of clustered mirrors what LVM2's own suite asks of local ones. Sourced after aux.sh and change.sh.

# parts VG/LV FIELD: of the LV, and of what belongs to it: what it is (itself, _mimage_0, _mlog ...)
# and FIELD.
parts() {
	on "$(first_node)" lvs -a --noheadings -o "lv_name,$2" "${1%/*}" | tr -d '[]' |
		awk -v lv="${1#*/}" 'index($1, lv) == 1 {
			part = substr($1, length(lv) + 1)
			if (part == "") print "itself", $2
			else if (part ~ /^_/) print part, $2 }'
}

# leg_pvs VG/LV: where its legs are, one a line, sorted; of a linear LV where that is.
leg_pvs() {
	parts "$1" devices | grep -v _mlog | awk '$2 !~ /_mimage_/ { print $2 }' |
		sed 's/([0-9]*)//g' | sort -u
}

log_pvs() { parts "$1" devices | sed -n 's/^_mlog_[^ ]* \([^(]*\).*/\1/p' | sort -u; }

# check_shape VG/LV LEGS core|disk|mirrored|-: as many legs, each on a disk of its own; such a log,
# or none of a linear LV; nothing else is left of the way there; and every node runs it.
check_shape() {
	local lv=$1 legs=$2 log=$3 want="1 itself " got
	got=$(parts "$lv" lv_size | sed -E 's/ .*//; s/_mimage_[0-9]+$/leg/' | sort | uniq -c |
		awk '{ printf "%s %s ", $1, $2 }')
	[ "$log" != disk ] || want="1 _mlog $want"
	if [ "$log" = mirrored ]; then
		want="1 _mlog $(get_lv "$(first_node)" "${lv}_mlog" stripes) _mlogleg $want"
		[ -z "$(comm -23 <(leg_pvs "$lv") <(log_pvs "$lv"))" ] ||
			check_say "$lv: some leg has no log copy beside it" || return 1
	fi
	[ "$legs" = 1 ] || want+="$legs leg "
	[ "$got" = "$want" ] || check_say "$lv should be $want, and is $got" || return 1
	[ "$(leg_pvs "$lv" | wc -l)" = "$legs" ] ||
		check_say "$lv: $legs legs are on" $(leg_pvs "$lv") || return 1
	[ -z "$(get_table "$(first_node)" "$lv")" ] || check_tables "$lv"
}

# check_legs_on VG/LV PV...: on these, and on no others.
check_legs_on() {
	local lv=$1 got
	shift
	got=$(leg_pvs "$lv")
	[ "$got" = "$(printf '%s\n' "$@" | sort)" ] ||
		check_say "$lv should be on $*, and is on" $got
}

check_log_on() { # check_log_on VG/LV PV
	get_lv "$(first_node)" "$1_mlog" devices | has "^$2(" ||
		check_say "the log of $1 is on $(get_lv "$(first_node)" "$1_mlog" devices), not $2"
}

# written DEV, then kept DEV [NODE]: a pattern on its first 6 MiB that is still there.
written() {
	pattern_seed=$SRANDOM
	bg 1 pattern verify write --dev "$1" --seed $pattern_seed --area 0:1500 \
		--seconds 2 --rate 300
	bg_wait pattern 60 > /dev/null
}
kept() {
	on "${2:-2}" verify check --dev "$1" --seed $pattern_seed --area 0:1500 \
		--from /host/log/bg-pattern
}
