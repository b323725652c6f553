#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-dbusd without nodes: test/dbus/part-*.sh, or only those that are named ("read"), side by
# side, for they mostly wait. test/dbus/lib.sh says what they find.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
: "${CM_TOP_BUILDDIR:=$CM_TOP_SRCDIR}"
export CM_TOP_SRCDIR
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
[ "$(id -u)" = 0 ] || { skip 'a system bus of our own' 'needs root'; tap_done; }
dest=$(mktemp -d) || exit 1
trap 'jobs -pr | xargs -r kill -KILL; rm -rf "$dest"' EXIT
umask 022
chmod 755 "$dest"

ok 'installs' make -s -C "$CM_TOP_BUILDDIR/daemons/cmirror-dbusd" install DESTDIR="$dest"
ok 'the client compiles' "$CM_TOP_SRCDIR/test/dbus/build-client" "$dest/client"
[ $# != 0 ] || set -- read signals actions life hostile hoard
for part; do
	unshare --mount --pid --mount-proc --kill-child \
		bash "$CM_TOP_SRCDIR/test/dbus/part-$part.sh" "$dest" > "$dest/$part.tap" 2>&1 &
done
wait
for part; do
	while IFS= read -r line; do
		case $line in
		'ok '* | 'not ok '*) tap_line "${line%% [0-9]*}" "$part: ${line#* - }" ;;
		1..*) ;;
		*) echo "# $part: ${line#\# }" ;;
		esac
	done < "$dest/$part.tap"
	ok "$part: comes to its end" grep -q '^1\.\.' "$dest/$part.tap"
done
tap_done
