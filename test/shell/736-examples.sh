#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# README's session; and the EXAMPLES of every manual page, as man shows them, in one shell for each
# page, on nodes that have the packages. Each page finds vg/data active on all nodes and in sync.
# long
# subjects: manual systemd
# rig: bare --systemd --packages --disks 4 --size 2G --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"
. "$RIG_SRC/test/shell/lib/examples.sh"

packages_up
apt_on 1 install "$(deb cmirror-dbus)"
on_all 'rm -f /etc/apt/sources.list{,.d/*} /var/lib/apt/lists/*_*'
examples_readme
for page in "$RIG_SRC"/man/*.[0-9] "$RIG_SRC"/debian/*.[0-9]; do
	! grep -qE '^\.SH "?EXAMPLE' "$page" || examples_page "$page"
done
