#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A cluster goes from Debian 12, which this machine must run, to a newly installed Debian 13.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)

export CM_DEBIAN13_ROOT=${CM_DEBIAN13_ROOT:-$top/build/roots/mixed}
all_one 'cmirror and its module build for the nodes with Debian 13' \
	"$top/scripts/fresh-root" --keep "$CM_DEBIAN13_ROOT" 13 scripts/bootstrap \
	"mkdir -p build/b && cd build/b && ../../configure && make -j$(nproc)" \
	'CM_TOP_BUILDDIR=build/b test/shell/run -o /srv/rig-install 726'
all_shell 'Debian 12 and 13' 726
all_finish
