#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# scripts/check: the closing line is the last one whatever happens, and --all goes on where it was.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 1

# script FILE: from stdin, in a small tree that stands for the real one.
script() {
	mkdir -p "$(dirname "tree/$1")"
	{ echo '#!/bin/sh'; cat; } > "tree/$1"
	chmod +x "tree/$1"
}

# shellcheck disable=SC2016
script scripts/bootstrap <<< 'exit ${BOOTSTRAP_CODE-0}'
script scripts/tidy <<< 'exit 0'
cp "$CM_TOP_SRCDIR"/scripts/{check,run-tests} tree/scripts/
install -D -t tree/scripts/lib "$CM_TOP_SRCDIR/scripts/lib/tree-files"
install -D -t tree/test/rig "$CM_TOP_SRCDIR/test/rig/limits.sh"
echo 'AC_INIT([small], [1])
AC_CONFIG_FILES([Makefile])
AC_OUTPUT' > tree/configure.ac
echo 1 > tree/VERSION
# shellcheck disable=SC2016
printf '%s\n' 'all tests:' '	@exit $${MAKE_CODE-0}' 'check:' \
	'	@echo "ok   something"; echo "$${RESULT-7 passed, 0 failed, 1 skipped}"' \
	> tree/Makefile.in
(cd tree && autoconf && rm -rf autom4te.cache)

export CM_BUILD_DIR=$dir/build
check() {
	tree/scripts/check "$@" 2>&1
}
last() {
	printf '%s\n' "$out" | tail -n 1
}

out=$(check)
is 'exit code of a good run' "$?" 0
is 'its last line' "$(last)" '7 passed, 0 failed, 1 skipped'
like 'the tests are shown' "$out" '^ok   something$'
out=$(RESULT='7 passed, 2 failed, 0 skipped' check)
is 'exit code when a test failed' "$?" 1
is 'the last line' "$(last)" '7 passed, 2 failed, 0 skipped'
out=$(RESULT='' check)
is 'exit code without a result' "$?" 1
is 'which is a failure' "$(last)" '0 passed, 1 failed, 0 skipped'
out=$(MAKE_CODE=1 check)
is 'exit code when make fails' "$?" 1
is 'which is a failure too' "$(last)" '0 passed, 1 failed, 0 skipped'
like 'that is named' "$out" '^check: make failed, whole output: '
out=$(BOOTSTRAP_CODE=1 check)
is 'a failed bootstrap' "$(last)" '0 passed, 1 failed, 0 skipped'

# The long ones: good passes, bad fails until told otherwise; both leave a line in ran.
script test/all/a-good.sh <<< "echo good >> '$dir/ran'; printf 'ok 1 - a\nok 2 - b\n1..2\n'"
script test/all/b-bad.sh << E2
echo bad >> '$dir/ran'
[ -e '$dir/mended' ] && printf 'ok 1 - c\n1..1\n' && exit
printf 'not ok 1 - c\n1..1\n'
exit 1
E2
out=$(check)
is 'the long ones run only with --all' "$(cat ran 2> /dev/null)" ''
out=$(check --all)
is 'exit code of --all with a failure' "$?" 1
is 'the sum has all of them' "$(last)" '9 passed, 1 failed, 1 skipped'
out=$(check --all)
is 'what has passed is not run again' "$(grep -c good ran)" 1
is 'and is not in the sum' "$(last)" '7 passed, 1 failed, 1 skipped'
like 'but counted apart' "$out" '^2 resumed: '
is 'what has failed is' "$(grep -c bad ran)" 2
touch mended
out=$(check --all)
is 'exit code when all has passed' "$?" 0
is 'and the sum' "$(last)" '8 passed, 0 failed, 1 skipped'
out=$(check --all a-good)
is 'a run that only resumes' "$?, $(last)" '0, 0 passed, 0 failed, 0 skipped'
out=$(CM_BUILD_DIR=$dir/another check --all a-good)
is 'another build folder resumes nothing' "$(grep -c good ran)" 2
script test/rig/r < /dev/null
out=$(check --all)
is 'all runs again after a file was added' "$(grep -c good ran)" 3
echo '# changed' >> tree/Makefile.in
out=$(check --all)
is 'or changed' "$(grep -c good ran)" 4
out=$(check --all --fresh)
is 'and with --fresh' "$(grep -c good ran)" 5
out=$(check --all --fresh b-bad)
is 'one item alone, without the ladder' "$(last)" '1 passed, 0 failed, 0 skipped'
out=$(check --all b)
like 'an item that there is not' "$out" "^check: no 'b', but: a-good b-bad$"

# Resuming inside an item.
cp "$CM_TOP_SRCDIR/test/all/lib.sh" tree/test/all/
item() { # item NAME LINE...
	printf '%s\n' '#!/bin/bash' ". $dir/tree/test/all/lib.sh" "${@:2}" all_finish \
		> "tree/test/all/$1.sh"
	chmod +x "tree/test/all/$1.sh"
}
sums() { check "$@" | grep -E '^[0-9]+ (resumed|passed)' | cut -d: -f1 | xargs; }
mkdir -p tree/scripts/lib
echo 'may: a reason' > tree/scripts/lib/skips
item parts "all_one 'a/b' mkdir $dir/once" "all_one c test -e $dir/c"
item skips 'all_one a true' "all_result ok 'may # SKIP no disk'"
item edits "all_one a eval 'sleep 0.1; touch $dir/tree/edited'"
is 'an item fails in part' "$(sums --all parts)" '1 passed, 1 failed, 0 skipped'
touch c
is 'only that part runs again' "$(sums --all parts)" '1 resumed 1 passed, 0 failed, 0 skipped'
is 'then none' "$(sums --all parts)" '2 resumed 0 passed, 0 failed, 0 skipped'
out=$(check --all skips)
is 'a skip is tried again' "$(sums --all skips)" '1 resumed 0 passed, 0 failed, 1 skipped'
like 'sources that change during a run' "$(check --all edits)" '^check: edits: the sources have'
rm tree/edited
is 'leave nothing to resume' "$(sums --all edits)" '1 passed, 1 failed, 0 skipped'
item stops "all_one a eval 'sleep 0.1; echo 2 > $dir/tree/VERSION'" \
	"[ -e $dir/stopped ] || { touch $dir/stopped; kill \$(< $dir/pid)" \
	"while sleep 0.1; do :; done; }"
bash -c 'echo $$ > pid; exec tree/scripts/check --all stops' > /dev/null 2>&1
echo 1 > tree/VERSION
is 'nor after an interruption' "$(sums --all stops)" '1 passed, 1 failed, 0 skipped'
echo 1 > tree/VERSION

item full 'all_one "$CM_SHARD $CM_SEED" true' "all_one d test -e $dir/d"
install -D tree/test/all/full.sh tree/test/long/full.sh
like '--full gets its shard and seed' "$(check --full --shard 2/3 --seed 5)" 'ok 1 - 2/3 5$'
is 'and leaves out make check' "$(sums --full)" '1 passed, 1 failed, 0 skipped'
touch d
is 'it resumes' "$(sums --full)" '1 resumed 1 passed, 0 failed, 0 skipped'
is 'but not with another seed' "$(sums --full --seed 2)" '2 passed, 0 failed, 0 skipped'
is 'or engine' "$(CM_ENGINE=other sums --full)" '2 passed, 0 failed, 0 skipped'
is 'or with --fresh' "$(sums --full --fresh)" '2 passed, 0 failed, 0 skipped'
ln -s absent 'tree/.#lock'
is 'a build in the tree and a dangling link are no sources' \
	"$(CM_BUILD_DIR=./tree/out/ sums --full)" '2 passed, 0 failed, 0 skipped'
rm -r 'tree/.#lock' tree/out

cp "$CM_TOP_SRCDIR/scripts/coverage" tree/scripts/
script scripts/kernel-tree <<< 'exit 1'
mkdir -p counted/counts && touch counted/counts/old
echo -fcoverage-mapping > counted/config.status
CM_BUILD_DIR=$dir/counted tree/scripts/coverage --ful 2> /dev/null
is 'a wrong option of coverage keeps the counts' "$? $(ls counted/counts)" '2 old'

script test/long/long.sh <<< 'printf "ok 1 - seed $CM_SEED$CM_FROM\n1..1\n"'
out=$(check --long)
is '--long leaves out make check' "$?, $(last)" '0, 1 passed, 0 failed, 0 skipped'
like 'and prints its seed' "$out" "ok 1 - seed $(sed -n 's/.*tests with seed //p' <<< "$out")\$"
ok 'which is new each time' test "$(check --long | grep seed)" != "$(grep seed <<< "$out")"
like '--from is passed on' "$(check --long --seed 1 --from 2-a)" 'ok 1 - seed 12-a$'
like '--seed sets it' "$(check --long --seed 17)" 'ok 1 - seed 17$'
for words in '--long --all' '--long --seed' '--long --seed x' '--seed 1' '--long a-good' --fresh \
	'--long --from' '--from 2-a' '--shard 1/2' '--full --shard '{0/2,3/2,2} '--full a-good'; do
	out=$(check $words)
	is "$words is refused" "$?, ${out%%:*}" '2, usage'
done

# A run that is told to stop tells its tests, and waits for them.
printf '%s\n' 'all tests:' 'check:' "	@exec $dir/slow" > tree/Makefile.in
cat > slow << E2
#!/bin/sh
trap 'echo stopped >> $dir/ran; exit 1' TERM
echo started >> $dir/ran
while :; do sleep 0.1; done
E2
chmod +x slow
rm build/config.status
tree/scripts/check > out 2>&1 &
pid=$!
for ((i = 0; i < 100 * RIG_SLOW; i++)); do
	grep -q started ran && break
	sleep 0.1
done
kill -TERM $pid
wait $pid
is 'exit code of an interrupted run' "$?" 1
is 'its last line' "$(tail -n 1 out)" '0 passed, 1 failed, 0 skipped'
is 'the tests had time to end' "$(tail -n 1 ran)" stopped
ok 'the tests are gone' test "$(pgrep -f "$dir/slow")" = ''
echo '# stale' >> tree/configure
out=$(check)
like 'a configure that does not fit configure.ac' "$out" '^check: configure is up to date failed'
tap_done
