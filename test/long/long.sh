#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The suite of scripts/check --long: simulator seeds and worlds, the shell tests in test/long/list,
# and the next share of the other long tests (rotation.sh). Prints TAP. With -n, only prints the
# names of the shell tests.
#
# CM_SEED selects the simulator's seeds and the cells of the kill tables; by default it is new.
# CM_FROM names the first test of the share. Such a run does not advance the rotation.
set -u
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
. "$top/test/all/lib.sh"
. "$top/test/long/rotation.sh"

build=${CM_TOP_BUILDDIR:-$top/build/check}
next_file=$build/long-next
export CM_KILLS=${CM_KILLS:-3} CM_DEAF_S=${CM_DEAF_S:-120} CM_SEED=${CM_SEED:-$((SRANDOM >> 2))}
export CM_SCALE_MIRRORS=${CM_SCALE_MIRRORS:-100}
unset CM_ALL_STATE T S

bail_out() {
	echo "Bail out! $*"
	exit 1
}

first_index() {
	if [ -n "${CM_FROM-}" ]; then
		ring_index "$CM_FROM"
	elif [ -s "$next_file" ]; then
		ring_index "$(< "$next_file")"
	else
		index_of_day $((EPOCHSECONDS / 86400))
	fi
}

# Two values of CM_SEED never have a simulator seed in common.
seeds_run() {
	local options start=$((10#$CM_SEED * 1000))
	for options in '--client '{stock,mixed,target,'mixed --admin','target --core'} \
		--{move,first-copy,core,'core --move'}' --client mixed'; do
		# shellcheck disable=SC2086 # options are words
		all_one "sim $options --seeds 20 --start $start" \
			"$build/test/sim/sim" $options --seeds 20 --start $start
		start=$((start + 20))
	done
	all_one "planner 500 $start" "$build/test/planner/planner" 500 $start
}

[[ -z ${CM_FROM-} || -e $top/test/shell/$CM_FROM.sh ]] || bail_out "unknown test: $CM_FROM"
ring_read
first=$(first_index)
share_take "$first"
next=${ring[(first + ${#share[@]}) % ${#ring[@]}]}

mapfile -t names < <(listed_tests; printf '%s\n' "${share[@]}")
for name in "${names[@]}"; do
	# Now, and not after the simulator.
	[ -e "$top/test/shell/$name.sh" ] || bail_out "test/long/list: unknown test: $name"
done
[ "${1-}" != -n ] || { printf '%s\n' "${names[@]}"; exit 0; }

echo "# to repeat this run: scripts/check --long --seed $CM_SEED --from ${share[0]}"
echo "# to repeat the sample of one kill table:" \
	"CM_SEED=$CM_SEED CM_KILLS=$CM_KILLS test/shell/run -v NAME"
seeds_run
for size in small large; do all_one "sim --world $size" "$build/test/sim/sim" --world $size; done
all_shell long "${names[@]}"
[ -n "${CM_FROM-}" ] || echo "$next" > "$next_file"
echo "# the next share starts at $next; a round takes $(share_starts | wc -l) runs"
all_finish
