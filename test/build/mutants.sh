#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Every mutant changes something, and the tests that stand for one are there: what was rewritten
# or renamed since would be missed only by the long runs (test/all), which do not run for that.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"

# changes NAME FILE SED
changes() {
	local file=$CM_TOP_SRCDIR/$2
	sed "$3" "$file" | cmp -s - "$file" && stale+="$1 ($2) "
	count=$((count + 1))
}
elsewhere() { # elsewhere RULES TESTS WHY
	local test
	for test in $2; do
		compgen -G "$CM_TOP_SRCDIR/test/$test*" > /dev/null || gone+="$test ($1) "
	done
}

stale='' gone='' count=0
mutant() { changes "$1" "lib/core/$3" "$5"; }
. "$CM_TOP_SRCDIR/test/sim/mutants"
mutant() { changes "$1" "kmod/$3" "$4"; }
. "$CM_TOP_SRCDIR/test/kmod/mutants"
mutant() { changes "$1" "$2" "$3"; }
. "$CM_TOP_SRCDIR/test/fuzz/mutants"
survivor() { mutant "$@"; }
. "$CM_TOP_SRCDIR/test/shell/flush-mutants"
mutant() { changes "$1" "lib/snapshot/$2" "$3"; }
. "$CM_TOP_SRCDIR/test/snapsim/mutants"
mutant() { changes "$1" "daemons/clvmd/planner/$2" "$3"; }
. "$CM_TOP_SRCDIR/test/planner/mutants"
is 'mutants that change nothing' "$stale" ''
is 'tests in place of mutants that are not there' "$gone" ''
ok "$count mutants" test "$count" -gt 200
tap_done
