#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The snapshot simulator passes many seeds, and finds each fault in test/snapsim/mutants.
# CM_MUTANTS: only these, separated by spaces.
# shellcheck source=test/all/lib.sh
. "$(dirname "$(realpath "$0")")/lib.sh"
seeds=20000
top=${CM_TOP_SRCDIR:-$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)}
build=$(cd "${CM_TOP_BUILDDIR:-.}" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/mutants.XXXXXX")
trap 'rm -rf "$all_out" "$work"' EXIT

# shellcheck disable=SC2317 # called by all_one
is_caught() { # is_caught NAME FILE SED
	local program=$work/$1/snapsim
	mkdir "$work/$1" && sed "$3" "$top/lib/snapshot/$2" > "$work/$1/mutant.c" &&
		make -s -C "$build/test" MUTANTS="$program" "$program" &&
		timeout 300 "$program" "$seeds" | grep '^not ok.*repeat: '
}

mutant() {
	[[ " ${CM_MUTANTS:-$1} " == *" $1 "* ]] || return 0
	all_one "$1" is_caught "$@"
	sed -n 's/^not ok . -/#/p' "$all_out"
}

make -s -C "$build/test" snapsim/snapsim || exit
[ -n "${CM_MUTANTS:-}" ] || all_one "$seeds seeds" "$build/test/snapsim/snapsim" "$seeds"
# shellcheck source=test/snapsim/mutants
. "$top/test/snapsim/mutants"
all_finish
