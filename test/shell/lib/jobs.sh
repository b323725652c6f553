# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: GPL-2.0-only
# Rigs side by side, and their results as one TAP stream. Sourced by run, whose $work it takes.
#
# A job is a line "OPTIONS<tab>SCRIPT ..." of plan.py, done by job_run of the sourcing
# script. A script's output and its result come out in one piece, whoever else is writing.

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

job_add_first() { # job_add_first OPTIONS SCRIPT...
	{
		flock 8
		printf '%s\t%s\n' "$1" "${*:2}" | cat - "$work/jobs" > "$work/jobs.new"
		mv "$work/jobs.new" "$work/jobs"
	} 8>> "$work/lock"
}

# The next job that nobody has taken; 1: there is none.
job_take() {
	{
		flock 8
		IFS=$'\t' read -r job_options job_scripts < "$work/jobs" || return
		sed -i 1d "$work/jobs"
	} 8>> "$work/lock"
}

# worker NUMBER: job after job. It is told when to stop, and ends what it has begun.
worker() {
	local job_options job_scripts
	trap - EXIT
	# Also for who reads what the child writes.
	trap '[ -z "$child" ] || { kill -TERM "$child"; wait; } 2> /dev/null; exit 143' TERM
	while job_take; do
		# shellcheck disable=SC2086 # no blanks in paths here (rig)
		job_run "$1" "$job_options" $job_scripts
	done
	return 0
}

# jobs_run RIGS < JOBS. A worker that dies takes scripts with it that nobody would miss.
jobs_run() {
	local i
	cat > "$work/jobs"
	for ((i = 0; i < $1; i++)); do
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
