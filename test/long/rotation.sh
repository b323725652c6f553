# shellcheck shell=bash disable=SC2154 # the sourcing script sets $top
# SPDX-License-Identifier: GPL-2.0-only
# The long shell tests outside test/long/list form a ring, and each run takes the next share of it.
# The ring is ordered by a hash of the names. That spreads similar tests over the shares, and a new
# test does not change the order of the others.
. "$top/test/shell/lib/sample.sh"

share_weight=1200
ring=()
declare -A weight=()

long_tests() { grep -lx '# long' "$top"/test/shell/[0-9]*.sh | xargs basename -s .sh; }
listed_tests() { awk '/^[0-9]/ { print $1 }' "$top/test/long/list"; }

# A weight is the measured number of seconds that a test adds to a run.
weights_print() { python3 "$top/test/shell/lib/plan.py" --suite all costs; }

ring_read() {
	local name seconds
	while read -r name seconds; do weight[$name]=$seconds; done < <(weights_print)
	mapfile -t ring < <(long_tests | grep -vxFf <(listed_tests) | sample ${#weight[@]} ring)
}

# ring_index NAME: the position of this test, or of its successor if it has left the ring.
ring_index() {
	local line
	line=$(printf '%s\n' "${ring[@]}" "$1" | sample $((${#ring[@]} + 1)) ring | grep -nxF "$1")
	echo $(((${line%%:*} - 1) % ${#ring[@]}))
}

# share_take INDEX: sets the array $share, which has at least one test.
share_take() {
	local name sum=0
	share=()
	for name in "${ring[@]:$1}" "${ring[@]:0:$1}"; do
		((sum == 0 || sum + ${weight[$name]} <= share_weight)) || break
		sum=$((sum + ${weight[$name]}))
		share+=("$name")
	done
}

# share_starts: the first index of each share in one round.
share_starts() {
	local i share
	for ((i = 0; i < ${#ring[@]}; i += ${#share[@]})); do
		echo "$i"
		share_take "$i"
	done
}

# index_of_day DAY: where to start without an earlier run, so that daily fresh builds also rotate.
index_of_day() {
	local starts
	mapfile -t starts < <(share_starts)
	echo "${starts[$1 % ${#starts[@]}]}"
}
