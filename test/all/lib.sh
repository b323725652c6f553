# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For the scripts here, which make one TAP of many runs. Sourced first; `all_finish` last.
#
# CM_ALL_STATE, a folder: what has passed is noted there, one file for each all_one and each shell
# test, and is not run again. Who gives it answers for its being of this commit only.
#
# Nodes have the quick kernel; Debian's own is in `make check`, the demo, and qemu.sh.
if "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/../../scripts/kernel-tree" has-quick; then
	export CM_KERNEL=${CM_KERNEL-quick}
fi
all_count=0 all_status=0 all_child=
all_shell_run=$(dirname "$(realpath "${BASH_SOURCE[0]}")")/../shell/run
all_out=$(mktemp "${TMPDIR:-/tmp}/all.XXXXXX")
trap 'all_stop 143' TERM HUP
trap 'all_stop 130' INT
trap 'rm -f "$all_out"' EXIT

# What runs has nodes to take down: it is told, and waited for.
all_stop() {
	[ -z "$all_child" ] || { kill -TERM "$all_child" && wait "$all_child"; } 2> /dev/null
	exit "$1"
}

# all_run COMMAND...: its output in $all_out; its status. In the background, for a trap runs only
# between two commands.
all_run() {
	local status=0
	"$@" > "$all_out" 2>&1 &
	all_child=$!
	wait "$all_child" || status=$?
	all_child=
	return $status
}

all_result() { # all_result "ok"|"not ok" NAME
	all_count=$((all_count + 1))
	[ "$1" = ok ] || all_status=1
	echo "$1 $all_count - $2"
}

# all_passed NAME: where it is noted that NAME of this script has passed.
all_passed() { echo "${CM_ALL_STATE:-}/$(basename "$0" .sh), ${1//\//_}"; }

# all_again NAME: reports what passed before as resumed, not as passed; false when nothing did.
all_again() {
	local line file
	file=$(all_passed "$1")
	[ -n "${CM_ALL_STATE:-}" ] && [ -e "$file" ] || return
	while IFS= read -r line; do all_result ok "$line # RESUMED"; done < "$file"
}

# all_note NAME: notes what has passed, one test a line on stdin.
all_note() {
	local file
	[ -n "${CM_ALL_STATE:-}" ] || return 0
	file=$(all_passed "$1")
	cat > "$file.tmp" && mv "$file.tmp" "$file"
}

# all_one NAME COMMAND...: one test by its exit status.
all_one() {
	local name=$1
	shift
	all_again "$name" && return
	if all_run "$@"; then
		all_result ok "$name"
		all_note "$name" <<< "$name"
	else
		grep -v '^ok ' "$all_out" | tail -n 60 | sed 's/^/# /'
		all_result 'not ok' "$name"
	fi
}

# all_shell WHERE NAME...: shell tests, called "NAME, WHERE". Each is noted when it ends: whatever
# stops us later, it is not run again.
all_shell() {
	local where=$1 name names todo=()
	shift
	names=$("$all_shell_run" -n "$@") || {
		all_result 'not ok' "$*, $where: ${names#Bail out! }"
		return
	}
	for name in $names; do
		name=$(basename "$name" .sh)
		all_again "$name, $where" || todo+=("$name")
	done
	[ ${#todo[@]} = 0 ] || shell_run "$where" "${todo[@]}"
}

# shell_run WHERE NAME...
shell_run() {
	local where=$1 line name rest
	local -A passed=()	# by script: several tests, maybe
	shift
	rest=" $* "
	: > "$all_out"
	"$all_shell_run" "$@" > "$all_out" 2>&1 &
	all_child=$!
	while IFS= read -r line; do
		case $line in
		1..* | '# '*' skipped') ;;
		"ok "* | "not ok "*)
			shell_result "$where" "$line"
			rest=${rest/ $name / }
			;;
		*) echo "# ${line#\# }" ;;
		esac
	done < <(tail -n +1 -f --pid=$all_child "$all_out" 2> /dev/null)
	wait "$all_child" || all_status=1
	all_child=
	for name in $rest; do all_result 'not ok' "$name, $where: no result"; done
}

# shell_result WHERE LINE: sets $name; notes a script when its own line has come.
shell_result() {
	local status=${2%% [0-9]*} result=${2#* - }
	name=${result%%[: ]*}
	all_result "$status" "$result, $1"
	passed[$name]+="$result, $1"$'\n'
	[[ $status == ok || -z ${CM_ALL_STATE-} ]] || rm -f "$(all_passed "$name, $1")"
	# Skipped: allowed or not, run-tests says; it has not passed.
	[ "$status" = ok ] && [[ $result != "$name:"* && $result != *' # SKIP'* ]] || return 0
	all_note "$name, $1" <<< "${passed[$name]%$'\n'}"
}

all_finish() {
	echo "1..$all_count"
	exit "$all_status"
}
