#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each mutant in test/shell/flush-mutants fails the check that it names.
# CM_MUTANTS: only these, separated by spaces. CC and CFLAGS reach configure, as in CC='ccache gcc'.
# shellcheck source=test/all/lib.sh
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
tree=$(mktemp -d "${TMPDIR:-/tmp}/mutants.XXXXXX")
trap 'rm -rf "$all_out" "$tree"' EXIT
export CM_KERNEL_CACHE=${CM_KERNEL_CACHE:-$top/build/kernel}
export CM_TOP_SRCDIR=$tree CM_TOP_BUILDDIR=$tree/build/mutant

# check_run CLIENT CHECK
check_run() {
	if [ "$1" = unit ]; then
		all_run make -s -C "$CM_TOP_BUILDDIR/test" "unit/$2" &&
			all_run "$CM_TOP_BUILDDIR/test/unit/$2"
	else
		[ "$1" = module ] || local -x CM_RIG_OPTIONS='--module none'
		CM_SECTIONS=${2%/*} all_run "$tree/test/shell/run" -v 995
	fi
}

# All share one build, so make compiles only this mutant's file and that of the one before.
mutant() { # mutant NAME FILE SED CLIENT CHECK
	local failure="flush check failed: ${5#*/}\$"
	[[ " ${CM_MUTANTS:-$1} " == *" $1 "* ]] || return 0
	all_again "$1" && return
	[ "$4" != unit ] || failure='^not ok'
	cp "$tree/$2" "$tree/original"
	sed "$3" "$tree/original" > "$tree/$2"
	all_run make -s -j"$(nproc)" -C "$CM_TOP_BUILDDIR" && check_run "$4" "$5"
	cp "$all_out" "$tree/output"
	cp "$tree/original" "$tree/$2"
	all_one "$1" awk "{ print } /$failure/ { found = 1 } END { exit !found }" "$tree/output"
}
survivor() { echo "# not tested: $1"; }

git -C "$top" ls-files -z | tar -C "$top" --null -T - -c | tar -C "$tree" -x &&
	mkdir -p "$CM_TOP_BUILDDIR" && (cd "$CM_TOP_BUILDDIR" && ../../configure -q) || exit
# shellcheck source=test/shell/flush-mutants
. "$top/test/shell/flush-mutants"
all_finish
