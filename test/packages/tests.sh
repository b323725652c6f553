# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-test, with neither sources nor a build: in one node, and in a cluster with a test that
# wants the stock commands where the package has ours.
. /mnt/src/test/packages/lib.sh

module_source_install
ok 'installed' dpkg -i "$(deb cmirror)" "$(deb cmirror-tests)"
ok 'the sources are gone' umount --lazy /mnt/src
like 'it has tests' "$(cmirror-test -a -n)" '/201-create.sh$'
is 'and all that they read' "$(cd /usr/share/cmirror &&
	grep -rhoP '(\$RIG_SRC|/src)/\Ktest/[\w./-]*\w' test/shell | sort -u |
	xargs ls 2>&1 > /dev/null)" ''
like 'they pass' "$(cmirror-test -j 1 101 212 2>&1)" '^# 2 passed, 0 failed, 0 skipped$'
tap_done
