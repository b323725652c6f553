#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The selection of scripts/check --long: its list is valid, and its shares reach every long test.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
top=$CM_TOP_SRCDIR
. "$top/test/long/rotation.sh"
cd "$CM_TOP_SRCDIR/test/shell" || exit 1
unset T S CM_SEED CM_FROM

plan=$(../long/long.sh -n)
is 'the list names existing tests' "$?$(grep Bail <<< "$plan")" 0
is 'none is in the short suite' "$(grep -vxFf <(long_tests) <<< "$plan")" ''
is 'a misspelled name among others is refused' "$(./run -n 990 990-wlak)" \
	'Bail out! no shell test is called 990-wlak'

ring_read
list_weight=0
for name in $(listed_tests); do list_weight=$((list_weight + ${weight[$name]})); done
ok "the list (weight $list_weight) and a share leave ten minutes for the build and the seeds" \
	test $((list_weight + share_weight)) -le 3000
days=$(share_starts | wc -l)
is "fresh builds on $days days in a row reach every long test" "$({
	listed_tests
	for ((day = 20000; day < 20000 + days; day++)); do
		share_take "$(index_of_day $day)"
		printf '%s\n' "${share[@]}"
	done
} | sort -u)" "$(long_tests | sort)"

# Whole runs, in a tree with seven tests of which two fill a share.
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
(cd "$top" && cp --parents test/long/*.sh test/all/lib.sh test/times \
	test/shell/{lib/sample.sh,lib/plan.py,merged,profiles,subjects} "$dir")
install -D /bin/false "$dir/scripts/kernel-tree"
install -D /bin/true "$dir/test/sim/sim"
install -D /bin/true "$dir/test/planner/planner"
# shellcheck disable=SC2016
install /dev/stdin "$dir/test/shell/run" <<< '#!/bin/bash
if [ "$1" = -n ]; then echo "${@:2}"; else printf "ok 1 - %s\n" "$@"; fi'
: > "$dir/test/long/list"
test_add() { # test_add NAME WEIGHT
	echo '# long' > "$dir/test/shell/$1.sh"
	echo "shell/$1 1 $((2 * $2))" >> "$dir/test/times"
}
for n in {1..7}; do test_add "10$n-a" $((share_weight / 2)); done
run() { CM_TOP_BUILDDIR=$dir "$dir/test/long/long.sh"; }
reached() { for _ in $(seq "$1"); do run; done | sed -n 's/^ok .* \(10.-a\),.*/\1/p' | sort -u; }

is 'four runs reach them all' "$(reached 4 | wc -l)" 7
out=$(run)
is 'the next run has new simulator seeds' "$(run | grep -e --start | grep -cxF "$out")" 0
next=$(< "$dir/long-next")
read -r seed _ from < <(sed -n 's/.*--long --seed //p' <<< "$out")
is 'the printed options repeat a run' "$(CM_SEED=$seed CM_FROM=$from run)" "$out"
is 'and do not move the rotation' "$(< "$dir/long-next")" "$next"
rm "$dir/test/shell/$next.sh"
test_add 108-a $((2 * share_weight))
is 'a removed test and an oversized one do not stop it' "$(reached 5 | wc -l)" 7
like 'an unknown first test is refused' "$(CM_FROM=1 run)" '^Bail out! unknown test'

is 'a sample has as many different lines as requested' "$(seq 9 | sample 4 1 | sort -u | wc -l)" 4
is 'or all of them' "$(seq 3 | sample 4 1 | sort)" "$(seq 3)"
is 'every line can be drawn' \
	"$(for seed in {1..12}; do seq 5 | sample 2 "$seed"; done | sort -u)" "$(seq 5)"
like 'an empty sample is refused' "$(sample 0 1 2>&1 <<< line)" 'not a positive count'
tap_done
