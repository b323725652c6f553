#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# scripts/check --results: what has passed is known in the next clone, until something changes that
# it depends on; and never more than has passed.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 1
export GIT_AUTHOR_NAME=a GIT_AUTHOR_EMAIL=a@b GIT_COMMITTER_NAME=a GIT_COMMITTER_EMAIL=a@b
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1 dir
note() { echo "$1" >> "$dir/ran"; }
export -f note
unset CM_BUILD_DIR CM_ALL_STATE

# script FILE: from stdin, in a small tree that stands for the real one.
script() {
	mkdir -p "$(dirname "one/$1")"
	{ echo '#!/bin/bash'; cat; } > "one/$1"
	chmod +x "one/$1"
}

# item NAME: with the real lib.sh; each test leaves its name in ran.
item() {
	{ cat; echo all_finish; } | script "test/all/$1.sh"
}

small_tree() {
	mkdir -p one/{base,daemons,doc,scripts,test/all} bin
	cp "$CM_TOP_SRCDIR"/scripts/{check,run-tests,results} one/scripts/
	cp "$CM_TOP_SRCDIR/test/all/lib.sh" one/test/all/
	script scripts/bootstrap <<< 'exit 0'
	echo 'whole/may: a reason' > one/scripts/skips
	echo /build/ > one/.gitignore
	# shellcheck disable=SC2016
	script configure <<< 'touch config.status; cp "$(dirname "$0")/Makefile.in" Makefile'
	printf '%s\n' 'all tests:' 'check:' '	@echo 1 passed, 0 failed, 0 skipped' \
		> one/Makefile.in
	touch one/{base/a.c,daemons/b.c,doc/d.md}
	# No autoconf of the version that is asked for: configure is taken as it is.
	printf '#!/bin/sh\necho 1\n' > bin/autoconf
	chmod +x bin/autoconf
	PATH=$dir/bin:$PATH
	# shellcheck disable=SC2016
	item core << 'E2'
# uses: sim
# sources: base
. "$(dirname "$0")/lib.sh"
all_one 'core' note core
E2
	# shellcheck disable=SC2016
	item part << 'E2'
# uses: sim
. "$(dirname "$0")/lib.sh"
all_one 'one, with a/slash' note one
two() { note two; [ -e "$dir/mended" ]; }
all_one two two
E2
	# shellcheck disable=SC2016
	item skip << 'E2'
# uses: sim
. "$(dirname "$0")/lib.sh"
all_one here note here
shell() { # as shell_result does: one note for all tests of a script
	note 203-x
	all_result ok '203-x: a, long'
	all_result ok '203-x, long'
	all_note '203-x, long' <<< $'203-x: a, long\n203-x, long'
}
all_again '203-x, long' || shell
all_result ok 'whole/may # SKIP no disk'
E2
}

commit() { # commit TREE
	git -C "$1" add -A && git -C "$1" commit -q -m c
}

# ran TREE [OPTION]: which tests scripts/check --all runs there.
ran() {
	: > ran
	"$1/scripts/check" --all ${2:+"$2"} > out 2>&1
	sort ran | tr '\n' ' '
}

results() { # of a tree, without keys, dates and head
	"$1/scripts/check" --results || return
	sed -E '/^#/d; s/ +[0-9a-f]{16} [0-9a-f]{7} [0-9-]{10}//' "$1/test/all/results"
}

small_tree
git init -q one
commit one
is 'at first all are run' "$(ran one)" '203-x core here one two '
want='core 1 passed
part 1 passed, unfinished
	one, with a/slash
skip 3 passed, unfinished
	203-x, long: 2 tests
	here'
is 'what has passed is written, no failure, no skip' "$(results one)" "$want"
# As scripts/check noted it once.
echo 3 passed, 0 failed, 1 skipped > "$(echo one/build/check/all/skip-*)/passed"
is 'once more: the same' "$(results one)" "$want"
commit one
git clone -q one two
is 'a new clone goes on where that was' "$(ran two)" 'two '
is 'and counts all' "$(tail -n 1 out)" '6 passed, 1 failed, 1 skipped'
keys=$(two/scripts/results keys)
echo >> two/doc/d.md
echo '# more' >> two/test/all/results
is 'documents and the results change no key' "$(two/scripts/results keys)" "$keys"
cp -r two bare
rm -rf bare/.git bare/build
is 'nor does a tree without git' "$(bare/scripts/results keys)" "$keys"
is 'which knows the results, too' "$(ran bare)" 'two '
git -C two checkout -q .

echo >> two/daemons/b.c
is 'another source: only who names his stays' "$(ran two)" '203-x here one two '
is 'a result that no commit has is left out' "$(results two | grep -c 'left out')" 2
commit two
is 'and is taken when one has' "$(results two)" "$want"
echo >> two/base/a.c
is 'his own source: all are run' "$(ran two)" '203-x core here one two '
touch mended
is 'what has failed is run again' "$(ran two)" 'two '
commit two
like 'finished: one line' "$(results two)" '^part 2 passed$'
rm mended
git clone -q two three
git -C three rm -q test/all/results
out=$(ran three)
cp two/test/all/results three/test/all/
is 'what has failed here is run again, whoever has passed it' "$(ran three)" 'two '
echo >> two/daemons/b.c
out=$(ran two)
commit two
is 'while the next is unfinished, the last that was not stays' "$(results two | grep -c ^part)" 2

# What has failed here has not passed, whoever says so.
git -C two checkout -q HEAD^ -- daemons
is 'a run from nothing' "$(ran two --fresh)" '203-x core here one two '
is 'goes on as one' "$(ran two)" 'two '
commit two
like 'its failure is not hidden by an older pass' "$(results two)" '^part 1 passed, unfinished$'

# An item that says what it depends on only after it has passed.
touch mended
out=$(ran two)
out=$(results two)
sed -i '2a # sources: base' two/test/all/part.sh
echo new >> two/daemons/b.c
commit two
out=$(results two)
is 'sources that are named later keep a result' "$(ran two)" '203-x here '

# Sources that change under a run.
# shellcheck disable=SC2016
printf '%s\n' '#!/bin/bash' '. "$(dirname "$0")/lib.sh"' \
	"all_one late eval 'echo late >> $dir/ran; echo >> $dir/two/base/a.c'" all_finish \
	> two/test/all/late.sh
chmod +x two/test/all/late.sh
out=$(ran two)
like 'sources that change under a run' "$(cat out)" '^check: late: its sources have changed since'
is 'nothing of it is noted' "$(find two/build/check/all/late-* -name 'late,*' -o -name passed)" ''

# A shell test is its own script, and what that sources.
# shellcheck disable=SC2016
item rig << 'E2'
# uses: shell kmod dbus debian documents
. "$(dirname "$0")/lib.sh"
for name in 301-few 302-none; do all_one "$name, long" note $name; done
all_one demo note 309-demo
E2
mkdir -p one/test/{shell/lib,kmod,dbus} one/{man,debian}
cat > one/test/shell/301-few.sh << 'E2'
# rig: --packages
. lib/few.sh; test_a "$RIG_SRC/doc/read.md"
E2
cat > one/test/shell/lib/few.sh << 'E2'
"$RIG_SRC/test/dbus/build" "$RIG_SRC/README" "$RIG_SRC"/man/*.[0-9]
files write /mnt 1
E2
touch one/test/shell/{302-none.sh,run,files.c} one/test/kmod/{test_a,kt}.c one/test/dbus/client.c
touch one/{README,doc/read.md,man/a.8,debian/rules}
commit one
out=$(ran one)
out=$(results one)
commit one
rig() { ran "$1" | grep -o '30[0-9]-[a-z]*' | tr '\n' ' '; }
change() { # change FILE: in a clone that has no build folder
	rm -rf four
	git clone -q one four
	echo '# another' >> "four/$1"
}
change test/shell/302-none.sh
is 'another script: it is run, the others are not' "$(rig four)" '302-none '
commit four
out=$(results four)
commit four
git clone -q four five
is 'and then all of them have passed' "$(rig five)" ''
change test/shell/lib/few.sh
is 'what a script sources is its own' "$(rig four)" '301-few 309-demo '
change test/kmod/test_a.c
is 'and a program of the module that it names' "$(rig four)" '301-few 309-demo '
change test/shell/files.c
is 'and the writer of files, if it calls that' "$(rig four)" '301-few 309-demo '
change test/kmod/kt.c
is 'what such programs share is of all' "$(rig four)" '301-few 302-none 309-demo '
change test/shell/run
is 'what runs them is of all' "$(rig four)" '301-few 302-none 309-demo '
change daemons/b.c
is 'so is a source' "$(rig four)" '301-few 302-none 309-demo '

# And the documents that it reads.
others() { "$1/scripts/results" keys | grep -v '^rig '; }
for file in doc/read.md README man/a.8 man/new.5; do
	change $file
	is "$file: only who reads it is run" "$(rig four)" '301-few '
done
is 'other items keep their keys' "$(others four)" "$(others one)"
change doc/d.md
is 'one that nobody reads changes no key' "$(four/scripts/results keys)" \
	"$(one/scripts/results keys)"
change test/dbus/client.c
is 'test/dbus is of those who name it' "$(rig four)" '301-few 309-demo '
change debian/rules
is 'debian/ of those who have packages' "$(rig four)" '301-few 309-demo '
is 'and of no other item' "$(others four)" "$(others one)"

# In the real tree.
cd "$CM_TOP_SRCDIR" || exit 1
for item in shell clients; do
	is "$item.sh depends on what its tests read" "$(scripts/results files $item | grep -cxF \
		"$(printf '%s\n' README.md doc/{setup,pacemaker}.md man/cmirror.7 \
			debian/rules test/dbus/replay)")" 6
done

tap_done
