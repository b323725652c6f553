#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The simulator and the screenplays are awake: each mutant of test/sim/mutants fails the run that it
# names, by a rule, a difference or an assertion, and lib/core as it is passes that run. And the
# hazards of the design notes are all in that file. CM_MUTANTS: only those, names with a space
# between.
. "$(dirname "$(realpath "$0")")/lib.sh"
run_max_s=300
top=${CM_TOP_SRCDIR:-$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)}
build=$(cd "${CM_TOP_BUILDDIR:-.}" && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/mutants.XXXXXX")
trap 'rm -rf "$all_out" "$work"' EXIT
names=() programs=() seen_rules=' '
declare -A rule_of run_of file_of

program_of() { # program_of RUN
	case $1 in
	*/test_*) echo "${1#*/}" ;;
	*) echo sim ;;
	esac
}

run_in() { # run_in FOLDER RUN
	local arguments=$2
	[[ $2 != */test_* ]] || arguments=
	# shellcheck disable=SC2086 # words
	timeout "$run_max_s" "$1/$(program_of "$2")" $arguments
}

# good RUN: true when the core as it is passes. Each RUN is tried once.
good() {
	local passed folder=$build/test/sim
	passed=$work/passed.$(cksum <<< "$1" | tr ' ' .)
	[ -e "$passed" ] && return
	[[ $1 != */test_* ]] || folder=$build/test/${1%/*}
	run_in "$folder" "$1" || { echo "the core as it is fails $1"; return 1; }
	: > "$passed"
}

# caught NAME: true when its run fails.
caught() {
	local folder=$work/$1 status=0
	! cmp -s "$folder/mutant.c" "$top/lib/core/${file_of[$1]}" ||
		{ echo "nothing is changed in ${file_of[$1]}"; return 1; }
	good "${run_of[$1]}" || return
	run_in "$folder" "${run_of[$1]}" > "$work/out" 2>&1 || status=$?
	cat "$work/out"
	[ "$status" != 0 ] && [ "$status" != 124 ] &&
		grep -Eq -e '^# ((I[0-9]+|format|kernel) at |(.*/)?test/(trace|fleet|unit)/)' \
			-e 'assertion failed' "$work/out"
}

mutant() { # mutant NAME RULE FILE RUN SED
	seen_rules+="$2 "
	[[ " ${CM_MUTANTS:-$1} " == *" $1 "* ]] || return 0
	names+=("$1")
	rule_of[$1]=$2 file_of[$1]=$3 run_of[$1]=$4
	[ -e "$(all_passed "$1 ($2)")" ] && return
	mkdir "$work/$1" && sed "$5" "$top/lib/core/$3" > "$work/$1/mutant.c"
	programs+=("$work/$1/$(program_of "$4")")
}

elsewhere() { # elsewhere RULES TESTS WHY: not of lib/core
	local test
	seen_rules+="$1 "
	for test in $2; do
		compgen -G "$top/test/$test*" > /dev/null ||
			{ echo "# test/sim/mutants: $1: there is no test/$test"; missing=1; }
	done
}

every_hazard() {
	local rule
	for rule in L{1..32} D{1..14}; do
		[[ $seen_rules == *" $rule "* ]] && continue
		echo "$rule has neither mutant nor test"
		missing=1
	done
	[ -z "${missing:-}" ]
}

. "$top/test/sim/mutants"
make -s -C "$build/test" sim/sim "${run_of[@]/#--*/sim/sim}" > "$work/log" 2>&1 || {
	cat "$work/log"
	echo "Bail out! the tests are not there"
	exit 1
}
[ ${#programs[@]} = 0 ] ||
	make -s -k -j "$(nproc)" -C "$build/test" MUTANTS="${programs[*]}" "${programs[@]}" || true
for name in "${names[@]}"; do
	: > "$all_out"
	all_one "$name (${rule_of[$name]})" caught "$name"
	sed -n '/repeat: / { s/.*repeat: /# repeat: /p; q; }' "$all_out"	# the seed
	rm -rf "${work:?}/$name"
done
[ -n "${CM_MUTANTS:-}" ] || all_one 'every hazard has a mutant, or a test elsewhere' every_hazard
all_finish
