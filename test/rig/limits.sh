# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Time limits of all tests, on the host and in the nodes.
#
# A hang limit is written for an idle, fast machine and multiplied by $RIG_SLOW. The factor is not
# measured, because the load changes during a run, and a long limit costs a passing test nothing.
# A latency bound is a promise of cmirror. It applies unscaled to a script that runs alone.
export RIG_SLOW=${RIG_SLOW:-${CM_SLOW:-6}}

# latency_limit BOUND: prints the bound if this script runs alone, or else its hang limit.
latency_limit() {
	# scripts/check --all latency selects by this subject; no bound may escape it.
	if [ -n "${RIG_SCRIPT-}" ] && grep '^# subjects:' "$RIG_SCRIPT" | grep -qvw latency; then
		echo "$RIG_SCRIPT has a latency bound, but not the subject 'latency'" >&2
		return 1
	fi
	echo $(($1 * (${RIG_ALONE:-0} ? ${RIG_EMULATED:-1} : RIG_SLOW)))
}

# latency_check WHAT MS BOUND_MS [EXCUSED_MS]: the excused time, such as that of fencing, is added.
latency_check() {
	local limit_ms
	limit_ms=$(latency_limit "$3") || return
	limit_ms=$((limit_ms + ${4:-0}))
	echo "$1: $2 ms (limit: $limit_ms ms)"
	[ "$2" -le "$limit_ms" ] || { echo "$1: too slow" >&2; return 1; }
}

# By the uptime, because tests step the wall clock.
now_ms() {
	local uptime_s
	read -r uptime_s _ < /proc/uptime
	echo $((10#${uptime_s/./} * 10))
}

# in_time SECS COMMAND...: it succeeds within this latency bound.
in_time() {
	local start_ms
	start_ms=$(now_ms)
	"${@:2}" && latency_check "${*:2}" $(($(now_ms) - start_ms)) $(($1 * 1000))
}
