#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The selection of scripts/check --long: its list is valid, and its sample follows the seed.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
. "$CM_TOP_SRCDIR/test/shell/lib/sample.sh"
cd "$CM_TOP_SRCDIR/test/shell" || exit 1
unset T S CM_CLIENT

plan() { CM_SEED=$1 ../long/long.sh -n; }
long_tests() { ./run -n -l | xargs basename -s .sh; }

plan=$(plan 1)
is 'the list names existing tests and clients' "$?$(grep Bail <<< "$plan")" 0
is 'none is in the short suite' "$(cut -d' ' -f1 <<< "$plan" | grep -vxFf <(long_tests))" ''
is 'a test that needs a certain client is given no other' \
	"$(awk '$2 != "default" { print $1 }' <<< "$plan" |
		grep -vxFf <(CM_CLIENT=mixed long_tests))" ''
is 'a seed repeats its sample' "$(plan 1)" "$plan"
ok 'another seed takes another' test "$(plan 2)" != "$plan"

is 'a sample has as many different lines as requested' "$(seq 9 | sample 4 1 | sort -u | wc -l)" 4
is 'or all of them' "$(seq 3 | sample 4 1 | sort)" "$(seq 3)"
is 'every line can be drawn' \
	"$(for seed in {1..12}; do seq 5 | sample 2 "$seed"; done | sort -u)" "$(seq 5)"
like 'an empty sample is refused' "$(sample 0 1 2>&1 <<< line)" 'not a positive count'
tap_done
