#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# scripts/tidy: each rule finds what breaks it, at the right line, and leaves good code alone.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
cd "$dir" || exit 1
mkdir -p scripts/lib base lib/core
cp "$CM_TOP_SRCDIR/scripts/tidy" scripts/
cat > scripts/lib/layers << 'END'
# SPDX-License-Identifier: GPL-2.0-only
kmod
base
lib/core	base
lib/store	base	# but not lib/core
daemons		lib/{store,core}
daemons/clvmd	base
		lib/*
daemons/clvmd/loop
tools/cmlvm/ops
tools/cmlvm/types/snapshot
END

nl=$'\n'
spdx='/* SPDX-License-Identifier: GPL-2.0-only */'
good_header="$spdx
#ifndef CM_BASE_GOOD_H
#define CM_BASE_GOOD_H
#endif"

# finds NAME FILE TEXT WANT: FILE with this text gives this and nothing else ('' for nothing).
finds() {
	mkdir -p "$(dirname "$2")"
	printf '%s' "$3" > "$2"
	is "$1" "$(scripts/tidy "$2" | grep -v ' places$')" "$4"
	rm "$2"
}

# The same for one line of C behind the SPDX line.
finds_in_c() {
	finds "$1" "${4-base/a.c}" "$spdx$nl$2$nl" "${3:+${4-base/a.c}:2: $3}"
}

printf '%s\n' "$good_header" > base/good.h
printf '%s\n' "$good_header" > lib/core/core.h
sed -i s/BASE_GOOD/CORE_CORE/ lib/core/core.h
is 'a good tree' "$(git init -q . && scripts/tidy)" ''

finds 'no SPDX line' base/a.c "int a;$nl" \
	'base/a.c:1: no SPDX-License-Identifier: GPL-2.0-only'
finds "a fuzzer's input is as it is" test/fuzz/corpus/a/b 'a 	' ''
finds 'SPDX behind #!' a.sh "#!/bin/sh$nl# SPDX-License-Identifier: GPL-2.0-only$nl" ''
finds 'no newline at the end' base/a.c "$spdx${nl}int a;" 'base/a.c:2: no newline at the end'

long=$(printf 'x%.0s' {1..84})
finds_in_c '100 columns' $'\t\t'"$long" ''
finds_in_c '101 columns' $'\t\t'"x$long" '101 columns, at most 100'
finds_in_c 'white space at the end' 'int a; ' 'white space at the end'
finds_in_c 'a search of metadata' 'strstr(view->text, "a");' \
	'search of a text: use lib/metadata/metadata_search.h' daemons/clvmd/a.c
finds_in_c 'one of a message' 'strstr(err->text, "a");' '' daemons/clvmd/a.c
kind='test of the kind of an LV: see doc/internals/lv-types.md'
finds_in_c 'a test of the kind' 'if (lv->is_snapshot)' "$kind" tools/cmlvm/ops/a.c
finds_in_c 'one in a plan' 'if (lv_is(p, LV_MIRROR))' "$kind" tools/cmlvm/ops/a.c
finds_in_c "one in a type's folder" 'if (lv->is_snapshot)' '' tools/cmlvm/types/snapshot/a.c
finds_in_c 'indented with spaces' '    int a;' 'indented with spaces'
finds_in_c 'a tab behind spaces' $' \tint a;' 'space before a tab'
finds_in_c 'a path of one machine' "/* $(printf '/%s/' work)x */" 'path of one machine'
todo=$(printf 'TO%s' DO)
finds_in_c 'unfinished' "/* $todo: later */" "$todo without the number of an issue"
finds_in_c 'unfinished, but with its issue' "/* $todo #12: later */" ''

for f in sleep strcpy strcat sprintf strtok atoi system select gets pthread_cond_timedwait; do
	finds_in_c "$f()" "	$f(a);" "$f() is not to be called"
done
finds_in_c 'snprintf() is something else' '	snprintf(a); x->select(b); my_sleep(1);' ''
finds_in_c 'not in a string or a comment' '	p("sleep(1)"); /* gets(a) */' ''
finds_in_c 'exit() in a library' '	exit(1);' 'exit() is not for a library'
finds_in_c 'exit() in a daemon' '	exit(1);' '' daemons/a.c
for call in 'dm_udev_wait(c)' 'waitpid(p, &s, 0)' 'flock(f(a), LOCK_EX)' 'fcntl(f, F_SETLKW, &l)' \
	$'poll(&p, n(p),\n\t-1)' 'pthread_join(t, NULL)' 'lvm_here_vg_text(d)'; do
	finds_in_c "${call%%(*}() without a limit" "	$call;" \
		"${call%%(*}() without a time limit: see doc/internals/waits.md" daemons/a.c
done
finds_in_c 'calls with a limit' \
	'	waitpid(-1, f(s), WNOHANG); flock(f, LOCK_EX | LOCK_NB); poll(p, 1, 5);' '' \
	daemons/a.c
finds_in_c 'a reviewed wait' '	waitpid(p, &s, 0);' '' daemons/clvmd/loop/child.c
finds_in_c 'a macro without parentheses' '#define A 1 << 2' \
	'macro without parentheses around its value'
finds_in_c 'a macro with them' '#define A (1 << 2)' ''

finds_in_c 'base does not include core' '#include "lib/core/core.h"' \
	'"lib/core/core.h": base/ does not include this'
finds_in_c 'store does not include core' '#include "lib/core/core.h"' \
	'"lib/core/core.h": lib/store/ does not include this' lib/store/a.c
finds_in_c 'core includes base' '#include "base/good.h"' '' lib/core/a.c
finds_in_c 'the core is pure' '#include <unistd.h>' '<unistd.h>: the core is pure' lib/core/a.c
finds_in_c 'corosync is for one folder' '#include <corosync/cpg.h>' \
	'<corosync/cpg.h>: only lib/cluster talks to corosync' daemons/a.c
finds_in_c 'from the root of the tree' '#include "good.h"' \
	'"good.h": includes are written from the root of the tree' daemons/a.c
core='#include "lib/core/core.h"'
finds_in_c 'braces in a row' "$core" '' daemons/a.c
finds_in_c 'a wildcard in a continued row' "$core" '' daemons/clvmd/a.c
finds_in_c 'a subfolder inherits nothing' "$core" \
	'"lib/core/core.h": daemons/clvmd/loop/ does not include this' daemons/clvmd/loop/a.c
finds_in_c 'rows are not transitive' '#include "base/good.h"' \
	'"base/good.h": daemons/ does not include this' daemons/a.c
finds_in_c 'a test needs no row' "$core" '' test/unit/a.c
finds 'any other folder does' base/sub/a.c "$spdx$nl" \
	'base/sub/a.c:1: base/sub/ has no row in scripts/lib/layers'
ln -s ../lib/core/core.h base/link.h
for path in {..,base/..,"$dir"}/lib/core/core.h base/link.h; do
	finds_in_c "a detour by ${path#"$dir"}" "#include \"$path\"" \
		"\"$path\": includes are written from the root of the tree"
done
rm base/link.h
finds_in_c 'a detour by <>' '#include <lib/core/core.h>' \
	'<lib/core/core.h>: files of the tree are included with quotes'
finds_in_c 'a detour by a macro' '#include CORE' 'an include must name its file'
finds_in_c 'unusual spacing' '# /**/ include"lib/core/core.h"' \
	'"lib/core/core.h": base/ does not include this'

# with_layers SED: the first finding with the table so changed.
with_layers() {
	sed -i.good "$1" scripts/lib/layers
	scripts/tidy base/good.h | sed -n 1p
	mv scripts/lib/layers.good scripts/lib/layers
}
is 'a cycle' "$(with_layers 's,^base,& lib/core,')" \
	'scripts/lib/layers:3: lib/core has no row above base: layers form no cycle'
is 'a cycle by a second row' "$(with_layers '4a base lib/core')" \
	'scripts/lib/layers:5: base has two rows'
finds 'an exempt file that has moved' scripts/lib/lint-exempt \
	"# $spdx${nl}base/good.h${nl}old.c$nl" \
	'scripts/lib/lint-exempt:3: old.c is gone: give its new path, or delete it'

mkdir kmod
printf '%s\n' "$good_header" > kmod/own.h
finds_in_c 'kmod has its own root' '#include "own.h"' '' kmod/a.c
finds_in_c 'and nothing of the tree' '#include "base/good.h"' \
	'"base/good.h": kmod includes the kernel and itself' kmod/a.c
finds_in_c 'not by .. either' '#include "../base/good.h"' \
	'"../base/good.h": includes are written from the root of the tree' kmod/a.c
rm -r kmod

finds 'no guard' base/a.h "$spdx${nl}int a;$nl" \
	'base/a.h:2: no include guard ..._H around all of it'
finds 'code behind the guard' base/a.h "$good_header${nl}int a;$nl" \
	'base/a.h:2: no include guard ..._H around all of it'

body() {
	printf '%s\nint f(void)\n{\n' "$spdx"
	for ((i = 2; i < $1; i++)); do printf '\ta();\n'; done
	printf '}\n'
}
finds '70 lines' base/a.c "$(body 70)$nl" ''
finds '71 lines' base/a.c "$(body 71)$nl" 'base/a.c:3: f() has 71 lines, at most 70'

find . -name .git -prune -o -type d -empty -exec rmdir -p {} + 2> /dev/null
mkdir empty
is 'an empty folder' "$(scripts/tidy | head -n 1)" 'empty:1: empty folder'
rmdir empty
cp base/good.h base/again.h
like 'two files with one guard' "$(scripts/tidy)" \
	'^base/good.h:2: include guard CM_BASE_GOOD_H is that of base/again.h too$'
scripts/tidy > /dev/null
is 'exit code with findings' "$?" 1
rm base/again.h
rm -rf .git
mkdir -p build test/build
echo text | tee build/product > test/build/source
is 'without git, test/build is checked and build is not' "$(scripts/tidy | cut -s -d: -f1)" \
	test/build/source
rm -r build test/build/source
rmdir -p --ignore-fail-on-non-empty test/build
scripts/tidy > /dev/null
is 'exit code without' "$?" 0
tap_done
