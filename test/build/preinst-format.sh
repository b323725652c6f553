#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The package's preinst refuses an upgrade while a table has no leg states.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"

legs='2 254:1 0 254:2 0 1 handle_errors'
format_2='gen=2 legs=1f images=2 ids=a,b,c logs=-,-,254:0'
others="vg-linear: 0 8192 linear 8:0 2048
vg-plain: 0 8192 mirror disk 2 254:0 1024 $legs
vg-core: 0 8192 cmirror cmirror-core 7 LVM-x 1024 gen=2 legs=1f images=2 ids=a,b logs=-,- $legs
vg-new: 0 8192 cmirror cmirror-disk 8 LVM-x 254:0 1024 $format_2 $legs
vg-stock: 0 8192 mirror userspace 10 x integrated_flush clustered-disk 254:0 1024 $format_2 $legs"
old="vg-a: 0 8192 cmirror cmirror-disk 5 LVM-x 254:0 1024 gen=1 legs=1f $legs
vg-b: 0 8192 mirror userspace 7 x integrated_flush clustered-disk 254:0 1024 gen=1 legs=1f $legs
vg-c: 0 8192 cmirror cmirror-core 4 LVM-x 1024 gen=1 legs=1f $legs
vg-d: 0 8192 mirror userspace 6 x integrated_flush clustered-core 1024 gen=1 legs=1f $legs"

# shellcheck disable=SC2034,SC2317 # the function from the preinst uses them
check() ( # check TABLES [DPKG_ROOT]
	tables=$1 DPKG_ROOT=${2-}
	dmsetup() { echo "$tables"; }
	ischroot() { false; }
	eval "$(sed -n '/^refuse_without_leg/,/^}/p' "$CM_TOP_SRCDIR/debian/cmirror.preinst")"
	refuse_without_leg_states 2>&1
)

ok 'other tables pass' check "$others"
ok 'and so does a node without any' check 'No devices found'
is 'older tables are refused' "$(check "$others"$'\n'"$old" > /dev/null; echo $?)" 1
like 'by name, with either client' "$(check "$others"$'\n'"$old")" 'states \(vg-a vg-b vg-c vg-d\),'
ok "another root is not refused for the host's tables" check "$old" /mnt
tap_done
