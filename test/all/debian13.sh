#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The demo and the short test suite in a newly installed Debian 13, with no preparation. 330 tests
# what differs in its LVM. The SAN tests then use its kernel, open-iscsi and multipath-tools; those
# that need the quick kernel are skipped, because only Debian 12 can build it.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)

all_one 'scripts/demo, scripts/check and the SAN tests pass in a fresh Debian 13 root' \
	"$top/scripts/fresh-root" 13 scripts/demo scripts/check 'test/shell/run 330' \
	'scripts/bootstrap --all' 'test/shell/run @san'
all_finish
