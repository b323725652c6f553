#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The tests of the module are awake: each mutant of test/kmod/mutants is caught by the one that it
# names. CM_MUTANTS: only those, names with a space between.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/mutants.XXXXXX")
trap 'rm -rf "$all_out" "$work"' EXIT

module_build() { make -s -C "$kdir" ARCH=um M="$work/kmod" KCFLAGS=-w modules; }

# Each starts from the good objects, so kbuild compiles only the changed file.
mutant_build() { # mutant_build FILE SED
	cp -aT "$work/good" "$work/kmod" && sed -i "$2" "$work/kmod/$1" || return
	! cmp -s "$top/kmod/$1" "$work/kmod/$1" || { echo "nothing is changed in $1"; return 1; }
	module_build &&
		cp "$work/kmod/dm-log-cmirror.ko" "$work"/layer/usr/lib/uml/modules/*/updates/
}

# died_in TEST: code that writes beside its memory may take the node with it.
died_in() {
	grep -q 'rig: node .*: died' "$work/out" &&
		[ "$(grep -o -e '--- test_.*' "$work/out" | tail -n 1)" = "--- $1" ]
}

# caught NAME TEST FILE SED: true when TEST fails. Runs in the background: a signal is passed on.
caught() {
	local test=$2 run
	mutant_build "$3" "$4" || return
	# Some mutants only delay something, so the latency bounds must apply.
	export CM_RIG_OPTIONS=--alone
	case $test in
	test_*) CM_PROGRAMS=$test "$all_shell_run" -i "$work/layer" 402 > "$work/out" 2>&1 & ;;
	*) "$all_shell_run" -i "$work/layer" "$test-*" > "$work/out" 2>&1 & ;;
	esac
	run=$!
	trap 'kill -TERM $run && wait $run; exit 143' TERM
	wait $run
	cat "$work/out"
	died_in "$test" && return
	grep -q "^not ok .*\b$test" "$work/out" && ! grep -q '^# not run' "$work/out"
}

mutant() {
	[[ " ${CM_MUTANTS:-$1} " == *" $1 "* ]] || return 0
	# That kernel would refuse a module for another one, and the test would always fail.
	if [ -n "${CM_KERNEL-}" ] && grep -qsx '# packaged kernel' "$top/test/shell/$2"-*; then
		all_one "$1 ($2)" env CM_KERNEL= CM_MUTANTS="$1" "$0"
	else
		all_one "$1 ($2)" caught "$@"
	fi
}

# Copies: kbuild writes beside the sources.
good_build() {
	mkdir "$work/kmod" && cp -r "$top"/kmod/{Kbuild,*.c,*/} "$top/VERSION" "$work/kmod/" &&
		module_build && cp -a "$work/kmod" "$work/good" &&
		"$all_shell_run" -o "$work/layer" 402
}

kdir=$("$top/scripts/kernel-tree" "${CM_KERNEL:-uml}") && good_build > "$work/log" 2>&1 || {
	cat "$work/log"
	echo "Bail out! the module does not build"
	exit 1
}
. "$top/test/kmod/mutants"
all_finish
