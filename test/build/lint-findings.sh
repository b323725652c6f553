#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# scripts/lint, in a tree without git history: each analyzer reports a fault in a new file, and
# nothing is reported for exempt or ignored files.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
unset CM_TOP_BUILDDIR
export CM_LINT_CACHE=$dir/build/cache

# The build system, with a module of one file.
cd "$CM_TOP_SRCDIR" || exit 1
cp --parents -t "$dir" .clang-tidy .gitignore VERSION configure ./*.in base/*.h scripts/lint \
	.shellcheckrc scripts/lib/{lint-cache.sh,tree-files} \
	{base,kmod,man,scripts,test,tools,lib/*,daemons/*}/*.in || exit 1
cd "$dir" || exit 1
printf '#!/bin/sh\nexec "%s" "$@"\n' "$CM_TOP_SRCDIR/scripts/kernel-tree" > scripts/kernel-tree
chmod +x scripts/kernel-tree
echo 'obj-m := mirror/new.o' > kmod/Kbuild
mkdir -p kmod/{compat,guard,mirror,pool,shared,snapshot,uapi} test/build build
touch kmod/compat/probe.sh kmod/{guard,mirror,pool,shared,snapshot,uapi}/old.h
printf '#!/bin/sh\ncd /tmp\n' > test/old.sh
find . -type f -printf '%P\n' > scripts/lib/lint-exempt

cp test/old.sh build/ignored.sh
echo 'int main(void) { return 0; }' > test/good.c
out=$(scripts/lint 2>&1)
is 'only the new file is read, and it passes' "$?, $out" \
	'0, lint: findings in 0 of 1 files (1 analyzed)'

sums() { scripts/lint "$@" 2>&1 | tail -n 1 | grep -oE '[0-9]+' | xargs; }
echo '#include "base/inner.h"' > base/outer.h
echo '#define VALUE 1' > base/inner.h
printf '#include "base/outer.h"\nint main(void) { return 1 / VALUE; }\n' > test/user.c
echo '. test/inner.sh' > test/outer.sh
echo 'value=1' > test/inner.sh
printf '#!/bin/sh\n. test/outer.sh\necho "$%s"\n' value > test/user.sh
is 'only files that have not passed are analyzed' "$(sums test/{good.c,user.*})" '0 3 2'
touch base/inner.h test/user.*
is 'a new time is no change' "$(sums test/user.*)" '0 2 0'
echo '#define VALUE 0' > base/inner.h
echo 'other=1' > test/inner.sh
is 'a change two includes away is found' "$(sums test/user.*)" '2 2 2'
is 'and found again' "$(sums test/user.*)" '2 2 2'
echo '# changed' >> .clang-tidy
is 'other options need a new analysis' "$(sums test/good.c)" '0 1 1'
is 'lint works without a cache' "$(CM_LINT_CACHE=/dev/null/x sums test/good.c)" '0 1 1'
rm {base,test}/{inner,outer}.*h test/user.*

echo 'static inline u32 decode(__le32 value) { return value; }' > kmod/mirror/new.h
printf '%s\n' '#include <linux/module.h>' '#include "new.h"' 'u32 use(__le32 value);' \
	'u32 use(__le32 value) { return decode(value); }' 'MODULE_LICENSE("GPL");' \
	'MODULE_DESCRIPTION("test");' > kmod/mirror/new.c
out=$(scripts/lint kmod/mirror/new.c 2>&1)
is 'the caller of a faulty inline function does not pass' "$?" 1
like 'and the finding names the header' "$out" 'new.h:1:.*different base types'

cp test/old.sh test/build/script
echo 'int main(void) { int unused; return 0; }' > test/warning.c
echo '#include <stdlib.h>
int main(void) { char *leak = malloc(1); return !leak; }' > test/leak.c
echo '#define TWICE(x) (x * 2)' | tee base/new.h > kmod/mirror/new.h
cat > kmod/mirror/new.c << 'END'
#include <linux/module.h>
#include "new.h"
u32 decode(__le32 value, int count);
u32 decode(__le32 value, int count) { return count > 1 && count > 1 ? value : 0; }
MODULE_DESCRIPTION("test");
MODULE_LICENSE("GPL");
END
out=$(scripts/lint 2>&1)
is 'findings fail the run' "$?, ${out##*$'\n'}" \
	'1, lint: findings in 6 of 7 files (6 analyzed)'
like 'shellcheck, in a script without a suffix' "$out" '^test/build/script:2:.*SC2164'
like 'a compiler warning' "$out" '^test/warning.c:1:.*-Werror.*unused-variable'
like 'the static analyzer' "$out" 'test/leak.c:2:.*unix.Malloc'
like 'clang-tidy in a header' "$out" 'base/new.h:1:.*macro-parentheses'
like 'sparse in the module' "$out" 'kmod/.*new.c:4:.*different base types'
like 'clang-tidy in the module' "$out" 'kmod/.*new.c:4:.*redundant-expression'
like 'and in its header' "$out" 'kmod/.*new.h:1:.*macro-parentheses'

like 'a named file is read even if exempt' "$(env -C test ../scripts/lint old.sh)" SC2164
mkdir page && cp "$CM_TOP_SRCDIR"/cockpit/{tsconfig.json,eslint.config.mjs} page
cp "$CM_TOP_SRCDIR"/package{,-lock}.json .
echo 'document.body.innerHTML = 1;' > page/new.js
out=$(scripts/lint page/new.js 2>&1)
is 'findings in JavaScript fail the run' "$?" 1
like 'tsc' "$out" 'new.js.1,1.: error TS2322'
like 'eslint' "$out" '^ *1:.*must stay text'
echo 'def untyped(x): pass' > scripts/new.py
like 'mypy' "$(scripts/lint scripts/new.py)" 'new.py:1:.*no-untyped-def'
out=$(scripts/lint absent.c 2>&1)
is 'a missing file' "$?, $out" '2, lint: absent.c: no such file'
out=$(CLANG_TIDY=absent scripts/lint test/good.c 2>&1)
is 'a missing analyzer' "$?, $out" '2, lint: absent is not installed: run scripts/bootstrap'
tap_done
