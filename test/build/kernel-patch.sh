#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The patch of the quick kernel applies to Debian's source. Only the long tests build that kernel.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
patch=$CM_TOP_SRCDIR/scripts/kernel/uml.patch
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT

if "$CM_TOP_SRCDIR/scripts/kernel-tree" has-quick; then
	sed -n 's,^--- a/,linux-source-6.1/,p' "$patch" |
		tar -xf /usr/src/linux-source-6.1.tar.xz -C "$dir" --strip-components=1 -T -
	is 'the patch applies' "$(patch -s -f -p1 -d "$dir" < "$patch" 2>&1; echo $?)" 0
else
	skip 'the patch applies' 'this Debian has no quick kernel'
fi
tap_done
