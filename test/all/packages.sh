#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Debian's packages: built from the source package by dpkg-buildpackage, judged by lintian, and
# installed and removed in every way (test/packages). With systemd and mirrors: test/shell/72*.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
debs=$(realpath "${CM_TOP_BUILDDIR:-.}")/debs-whole

lint() { lintian --allow-root --fail-on error,warning "$debs"/*.changes; }

source_is_whole() (
	dir=$(mktemp -d) && trap 'rm -rf "$dir"' EXIT &&
		dpkg-source --extract "$debs"/*.dsc "$dir/tree" && cd "$dir/tree" &&
		diff <(find . ! -type d -printf '%P\n' | sort) \
			<(tr '\0' '\n' < "$debs/files" | grep -v '\(^\|/\)\.gitignore$' | sort)
)

# Never noted as passed: a run that goes on may find no packages here, or those of other sources.
if all_run "$top/scripts/debs" "$debs" --build=full; then
	all_result ok 'dpkg-buildpackage builds them'
else
	sed 's/^/# /' "$all_out"
	all_result 'not ok' 'dpkg-buildpackage builds them'
	all_finish
fi
all_one 'the source package has every file' source_is_whole
all_one 'lintian has no error and no warning' lint
for name in contents diversions boot dkms by-hand tests; do
	all_one "installed: $name" "$top/test/packages/in-root" "$debs" $name
done
all_shell 'under systemd' 724-scrub-service
all_finish
