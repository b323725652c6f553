#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The rolling update from the last commit that spoke protocol 1, built as it was.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(dirname "$(realpath "$0")")/../..
last=9c2fd68
name="from the release before"

if ! git -C "$top" cat-file -e "$last^{commit}" 2> /dev/null; then
	all_count=1
	echo "ok 1 - $name # SKIP no history: $last is not here"
	all_finish
fi
work=$(mktemp -d "${TMPDIR:-/tmp}/update.XXXXXX")
trap 'rm -rf "$all_out" "$work"' EXIT

build() {
	mkdir "$work/src" "$work/build" "$work/older" &&
		git -C "$top" archive "$last" | tar -x -C "$work/src" &&
		cd "$work/build" && "$work/src/configure" && make -j"$(nproc)" &&
		cp daemons/cmirrord/cmirrord daemons/clvmd/clvmd "$work/older"
}
# Not noted as passed, so that it is there again.
if all_run build; then
	for client in '' module mixed; do
		CM_CLIENT=$client CM_OLDER=$work/older all_shell "$name${client:+, $client}" 314
	done
else
	tail -n 30 "$all_out" | sed 's/^/# /'
	all_result 'not ok' "$last builds"
fi
all_finish
