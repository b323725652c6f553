# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The cluster view. Sourced after aux.sh.

# signal NODE SIGNAL DAEMON
signal() { on "$1" "kill -$2 \$(cat /run/$3.pid)"; }

# view_is NODE FILTER VALUE: by jq. `verdict` is the health and the kinds of the problems.
view_is() {
	local found file=$RIG_DIR/log/view
	on "$1" cmirrorctl cluster --json > "$file" || return
	found=$(jq -r "def verdict: .health, .problems[].kind;
		def lv(\$name): .mirrors[] | select(.name == \"vg/\" + \$name);
		[$2] | flatten | map(tostring) | join(\" \")" "$file")
	[ "$found" = "$3" ] ||
		check_say "$2 is '$found', not '$3': $(jq -c '[.problems[].text]' "$file")"
}
view_polled() { view_is "$@" || { sleep 1; false; }; }
view_wait() { wait_for "${4:-40}" "$2 = $3 on node $1" view_polled "${@:1:3}"; }

# view_says NODE STATUS PATTERN ARGUMENTS...: cmirrorctl ends so within 3 s. Sets view_text. The
# view does not wait for a busy node, so the time that a busy host adds goes into asking again.
view_says() {
	local status last_s=$((SECONDS + $(latency_limit 3) - 3))
	while :; do
		status=0
		view_text=$(on "$1" timeout "$(latency_limit 3)" cmirrorctl "${@:4}") || status=$?
		echo "$view_text"
		[[ $view_text == *'too busy to report'* && $SECONDS -lt $last_s ]] || break
	done
	[ $status = "$2" ] || die "cmirrorctl ${*:4}: status $status, not $2"
	has -E "$3" <<< "$view_text"
}
view_health() { view_says "$@" health --cluster; }
