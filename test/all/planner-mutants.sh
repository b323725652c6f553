#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# clvmd's planner passes many seeds, and its tests find each fault in test/planner/mutants.
# CM_MUTANTS: only these, separated by spaces.
# shellcheck source=test/all/lib.sh
. "$(dirname "$(realpath "$0")")/lib.sh"
top=${CM_TOP_SRCDIR:-$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)}
build=$(cd "${CM_TOP_BUILDDIR:-.}" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/mutants.XXXXXX")
trap 'rm -rf "$all_out" "$work"' EXIT

# shellcheck disable=SC2317 # called by all_one
is_caught() { # is_caught NAME FILE SED [seeds]
	local program=$work/$1/planner
	mkdir "$work/$1" && sed "$3" "$top/daemons/clvmd/planner/$2" > "$work/$1/mutant.c" &&
		make -s -C "$build/test" MUTANT_CFLAGS=-O0 MUTANTS="$program" "$program" &&
		grep -m1 '^not ok' <(timeout 300 "$program" ${4:+200})
}

mutant() {
	[[ " ${CM_MUTANTS:-$1} " == *" $1 "* ]] || return 0
	all_one "$1" is_caught "$@"
	sed -n 's/^not ok [0-9]* -/#/p' "$all_out"
}

make -s -C "$build/test" planner/planner || exit
all_one 'without a fault' "$build/test/planner/planner"
[ -n "${CM_MUTANTS:-}" ] || all_one '3000 seeds' "$build/test/planner/planner" 3000
# shellcheck source=test/planner/mutants
. "$top/test/planner/mutants"
all_finish
