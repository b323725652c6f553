#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The packages refuse an upgrade from a release that is too old, while shared LVs are active.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
cd "$CM_TOP_SRCDIR" || exit 1

mirror='vg-data: 0 8 mirror cmirror-disk 3 x 2 253:1 0 253:2 0'

# upgrade PROGRAMS MODULE PROTOCOL TABLE: on such a node. An empty word stands for none.
upgrade() {
	DPKG_ROOT='' sh -ec 'node_programs=$1 node_module=$2 protocol=$3 table=$4
		ischroot() { false; }
		dmsetup() { echo "$table"; }
		cmirrord() { [ -n "$node_programs" ] && echo "cmirrord $node_programs"; }
		cat() { if [ $# = 0 ]; then command cat; else echo "$node_module" | grep .; fi; }
		timeout() { echo "protocol=$protocol"; }
		. debian/old-release.sh
		refuse_after_old_release' sh "$@" 2>&1
	echo "status $?"
}

for release in 0.1.0 0.2.0 0.3.0; do
	like "from $release" "$(upgrade $release $release 6 "$mirror" | xargs -d '\n')" \
		"has cmirror $release.*vg-data.*to 0.4.0 first.*Deactivate the shared VGs.*status 1"
done
like 'without the module' "$(upgrade 0.3.0 '' 6 'vg-a: 0 8 mirror userspace 4 x')" 'status 1'
like 'with a core log' "$(upgrade 0.3.0 0.3.0 6 'vg-a: 0 8 mirror cmirror-core 2 x')" 'status 1'
like 'with a snapshot' "$(upgrade 0.3.0 0.3.0 6 'vg-a: 0 8 csnap-origin x')" 'status 1'
like 'with an old module still loaded' "$(upgrade 0.4.0 0.2.0 6 "$mirror")" 'module of 0.2.0'
like 'beside an old node' "$(upgrade 0.4.0 0.4.0 5 "$mirror")" 'a node of this cluster'

is 'from 0.4.0' "$(upgrade 0.4.0 0.4.0 6 "$mirror")" 'status 0'
is 'also without the module or a running daemon' "$(upgrade 0.4.0 '' '' "$mirror")" 'status 0'
is 'from a later release' "$(upgrade 0.10.0 0.10.0 6 "$mirror")" 'status 0'
is 'without active LVs' "$(upgrade 0.1.0 0.1.0 3 'No devices found')" 'status 0'
is 'with a mirror of plain LVM' "$(upgrade 0.1.0 0.1.0 3 'vg-a: 0 8 mirror disk 2 x')" 'status 0'
is 'a first installation' "$(upgrade '' '' '' 'vg-a: 0 8 mirror userspace 4 x')" 'status 0'

is 'the daemons accept the same releases' \
	"$(sed -n 's/^oldest_release=\(\S*\).*/\1/p' debian/old-release.sh)" \
	"$(sed -n 's/^#define CM_OLDEST_RELEASE "\(.*\)"/\1/p' base/release.h)"
tap_done
