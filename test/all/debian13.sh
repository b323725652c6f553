#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The demo and the short test suite in a newly installed Debian 13, with no preparation.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)

all_one 'scripts/demo and scripts/check pass in a fresh Debian 13 root' \
	"$top/scripts/fresh-root" 13 scripts/demo scripts/check
all_finish
