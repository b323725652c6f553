#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# All shell tests, also those too long for the ladder, with daemons that end at the first undefined
# behaviour; those that measure with ordinary ones. (Address and thread sanitizers do not start in a
# node: sanitizers.sh.) The tables of changes are in changes.sh.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
work=$(mktemp -d "${TMPDIR:-/tmp}/ubsan.XXXXXX")
trap 'rm -rf "$all_out" "$work"' EXIT
measuring='125 245 254 255 256'

build() {
	cd "$work" && "$top/configure" --enable-ubsan && make -j"$(nproc)"
}
# No test but needed by the next ones: not noted as passed, so that it is there again.
if all_run build; then
	CM_TOP_BUILDDIR=$work all_shell UBSan
	CM_TOP_BUILDDIR=$work S="6[0-2]* $measuring" all_shell 'long, UBSan' -l
else
	tail -n 30 "$all_out" | sed 's/^/# /'
	all_result 'not ok' "a build for UBSan"
fi
# shellcheck disable=SC2086 # names
all_shell long $measuring
all_finish
