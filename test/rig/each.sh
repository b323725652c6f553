# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# rig run --each: several scripts in one boot. Sourced by rig, inside its namespaces.
# Every script that starts gets exactly one result line, with its wall and processor time.

# Of all processes of this rig, living or reaped, including the nodes.
cpu_ms() {
	{ cat /proc/[0-9]*/stat 2> /dev/null || true; } | awk -v hz="$(getconf CLK_TCK)" '
		{ sub(/.*\) /, ""); ticks += $12 + $13 + $14 + $15 }
		END { printf "%d\n", ticks * 1000 / hz }'
}

times_since() { # times_since WALL_MS CPU_MS
	echo "$((($(now_ms) - $1 + 500) / 1000)) s, $((($(cpu_ms) - $2 + 500) / 1000)) s CPU"
}

keep_logs() { # keep_logs DIR
	collect_logs
	mkdir -p "$1"
	cp "$RIG_DIR"/log/{state,console,syslog}-* "$1" 2> /dev/null || true
	mv "$RIG_DIR"/log/core-* "$1" 2> /dev/null || true
}

# each_script SCRIPT: one line with the outcome; the output only when it failed. Its lines "part: ok
# NAME" and "part: FAILED NAME" are always shown, as "part ok SCRIPT: NAME".
each_script() {
	local script=$1 name log status=0 start times
	name=$(basename "$script" .sh)
	log=$RIG_DIR/log/script-$name
	start=("$(now_ms)" "$(cpu_ms)")
	timeout -k 10 "$RIG_SCRIPT_TIME" "$RIG_BASE/run-script" "$script" > "$log" 2>&1 &
	wait_job $! || status=$?
	times=$(times_since "${start[@]}")
	if ! no_cores >> "$log" 2>&1 || grep -q '^part: FAILED ' "$log"; then
		[[ $status != @(0|77) ]] || status=1
	fi
	[ $status != 0 ] || no_reports >> "$log" 2>&1 || status=1
	sed -n "s,^part: \(ok\|FAILED\) ,part \1 $name: ,p" "$log"
	if [ "$RIG_VERBOSE" = 1 ] && [[ $status == 0 || $status == 77 ]]; then cat "$log"; fi
	case $status in
	0) echo "ok      $script ($times)" ;;
	77) echo "skipped $script ($(tail -n 1 "$log"))" ;;
	*)
		cat "$log"
		keep_logs "$RIG_DIR/log/at-$name"
		echo "FAILED  $script (status $status, $times)"
		;;
	esac
	return $status
}

nodes_settings() {
	rig_live
	[ "$RIG_CLUSTER" = 0 ] || on_all /host/rig/node/settings | sort
}

run_each() { # run_each SCRIPT...
	local failed=0 settings
	[ $# = 1 ] || settings=$(nodes_settings)
	while :; do
		each_script "$1" || [ $? = 77 ] || failed=1
		shift
		[ $# -gt 0 ] || return $failed
		if [ "$RIG_WHILE_CLEAN" = 1 ] &&
			[[ $failed == 1 || $(nodes_settings) != "$settings" ]]; then
			echo "left    $*"
			return $failed
		fi
		if ! mend || ! software_up; then
			rig_say "not run: $1 and what follows"
			return 1
		fi
	done
}
