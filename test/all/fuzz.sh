#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Every decoder under libFuzzer for a while: CM_FUZZ_S seconds each. What they find goes to a copy
# of the corpus, fuzz-corpus in the build folder: a result counts only if the sources have stayed.
. "$(dirname "$(realpath "$0")")/lib.sh"
build=$(cd "${CM_TOP_BUILDDIR:-.}" && pwd)
fuzz=$(dirname "$(realpath "$0")")/../fuzz
export CM_FUZZ_CORPUS=$build/fuzz-corpus
cp -rT "$fuzz/corpus" "$CM_FUZZ_CORPUS" || exit 1
for file in "$fuzz"/fuzz_*.c; do
	name=$(basename "$file" .c)
	name=${name#fuzz_}
	all_one "fuzz $name" make -s -C "$build/test" fuzz FUZZ="$name" FUZZ_S="${CM_FUZZ_S:-60}"
done
all_finish
