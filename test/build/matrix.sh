#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Every command of the installed LVM has a row in the command matrix, or is listed as harmless.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"

known=' '
changes_no_vg() { known+="$* "; }
row() { known+="${2%% *} "; }
. "$CM_TOP_SRCDIR/test/shell/matrix"

commands=$(/sbin/lvm help 2>&1 | awk '/^  [a-z]+ /{ print $1 }')
like 'LVM lists its commands' "$commands" lvcreate
is 'the matrix knows each' "$(for name in $commands; do
	[[ $known == *" $name "* ]] || echo "$name"; done)" ''
tap_done
