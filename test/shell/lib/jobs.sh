# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: GPL-2.0-only
# Rigs side by side, and their results as one TAP stream. Sourced by run, whose $work it takes.
#
# A job is a line "KEY<tab>SCRIPT SCRIPT ...", done by job_run of the sourcing script. What belongs
# to a script (its output, then its result) comes out in one piece, whoever else is writing.

# Scripts of one group are this many at most in one rig: the next free one takes the next job.
jobs_scripts_max=6

tap_text=

tap_begin() { echo 0 0 0 > "$work/counts"; }

note() { sed 's/^/# /'; }

# tap_note LINE: comes out with the next result, or with tap_flush.
tap_note() { tap_text+="# $1"$'\n'; }

tap_flush() {
	{
		flock 8
		printf '%s' "$tap_text"
	} 8>> "$work/lock"
	tap_text=
}

# result "ok"|"not ok" NAME [# SKIP why]
result() {
	local count failed skipped
	{
		flock 8
		read -r count failed skipped < "$work/counts"
		count=$((count + 1))
		[ "$1" = ok ] || failed=$((failed + 1))
		[ -z "${3-}" ] || skipped=$((skipped + 1))
		echo "$count $failed $skipped" > "$work/counts"
		printf '%s' "$tap_text"
		echo "$1 $count - $2${3:+ # SKIP ${3-}}"
	} 8>> "$work/lock"
	tap_text=
}

# tap_end: the plan and the sum. Fails when a script did.
tap_end() {
	local count failed skipped
	read -r count failed skipped < "$work/counts"
	echo "1..$count"
	echo "# $((count - failed - skipped)) passed, $failed failed, $skipped skipped"
	[ "$failed" = 0 ]
}

# job_add KEY SCRIPT...: one job, or several of the same size when there are many scripts.
job_add() {
	local key=$1 pieces=1 size
	shift
	[ "$at_once" = 1 ] || [ "$key" = here ] || pieces=$((1 + ($# - 1) / jobs_scripts_max))
	# Beside a script that asks for half an hour and more, a boot is nothing.
	[[ ! $key =~ --script-time\ ([0-9]+) ]] || [ "${BASH_REMATCH[1]}" -lt 1800 ] || pieces=$#
	size=$((($# + pieces - 1) / pieces))
	while [ $# -gt 0 ]; do
		printf '%s\t%s\n' "$key" "${*:1:size}" >> "$work/jobs"
		shift $((size < $# ? size : $#))
	done
}

# The next job that nobody has taken; 1: there is none.
job_take() {
	{
		flock 8
		IFS=$'\t' read -r job_key job_scripts < "$work/jobs" || return
		sed -i 1d "$work/jobs"
	} 8>> "$work/lock"
}

# worker NUMBER: job after job. It is told when to stop, and ends what it has begun.
worker() {
	local job_key job_scripts
	trap - EXIT
	# Also for who reads what the child writes.
	trap '[ -z "$child" ] || { kill -TERM "$child"; wait; } 2> /dev/null; exit 143' TERM
	while job_take; do
		# shellcheck disable=SC2086 # no blanks in paths here (rig)
		job_run "$1" "$job_key" $job_scripts
	done
	return 0
}

# A worker that dies takes scripts with it that nobody would miss.
jobs_run() {
	local i
	touch "$work/jobs"
	for ((i = 0; i < at_once; i++)); do
		worker $i &
		workers+=($!)
	done
	for i in "${!workers[@]}"; do
		wait "${workers[i]}" || result "not ok" "rig $i: ended with status $? in the middle"
	done
	workers=()
}

jobs_stop() {
	[ ${#workers[@]} = 0 ] ||
		{ kill -TERM "${workers[@]}" && wait "${workers[@]}"; } 2> /dev/null
}
workers=()
