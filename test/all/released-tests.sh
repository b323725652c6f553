#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# released-tests.sh [NUMBER...]: the last release's shell tests of commands and their output, run
# on this build with that release's helpers and rig. released-tests.patch has each known difference.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
. "$top/test/shell/lib/release-build.sh"
release=$previous_release

if ! has_release "$release"; then
	all_result ok "the tests of $release # SKIP no history: $release is not here"
	all_finish
fi
work=$(mktemp -d "${TMPDIR:-/tmp}/released.XXXXXX") || exit 1
trap 'rm -rf "$all_out" "$work"' EXIT
git -C "$top" archive "$release" | tar -x -C "$work" || exit 1
patch -s -p1 -d "$work" < "$top/test/all/released-tests.patch" || exit 1
cp "$top/VERSION" "$work" || exit 1 # the tests compare the programs' version with it

# The module must fit the nodes' kernel, so both come from this tree.
printf '#!/bin/bash\nexec %q "$@"\n' "$top/scripts/kernel-tree" > "$work/scripts/kernel-tree"

# Scripts for log format 1 are left out, because it no longer runs.
all_shell_run=$work/test/shell/run
if [ $# = 0 ]; then
	scripts=$("$all_shell_run" -n @commands @dbus '70[1-3]') || exit 1
	for script in $scripts; do
		grep -q '^log_format 1' "$script" || set -- "$@" "$(basename "$script" .sh)"
	done
fi

export CM_TOP_BUILDDIR=${CM_TOP_BUILDDIR:-$top/build/check}
# Its driver installs daemons of an older protocol, which none of these scripts starts.
export CM_OLDER=$CM_TOP_BUILDDIR/test/other
all_shell "as released in $release" "$@"
all_finish
