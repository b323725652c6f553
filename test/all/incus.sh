#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The Incus test, in a newly installed Debian 13: Debian 12 has no Incus.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)

all_one 'Incus manages mirrored volumes in a fresh Debian 13 root' \
	"$top/scripts/fresh-root" 13 'scripts/bootstrap --incus' "./configure && make -j$(nproc)" \
	'test -x /usr/libexec/incus/incusd && test/shell/run 661'
all_finish
