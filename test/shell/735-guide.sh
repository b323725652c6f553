#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The guide from installation to removal, word for word, on nodes that have nothing of ours.
# long
# subjects: clients manual systemd
# rig: bare --systemd --packages --disks 9 --size 640M --mem 900M --script-time 3000
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"
. "$RIG_SRC/test/shell/lib/guide.sh"

typed_tree_make
guide_machines
typed_document "$RIG_SRC/doc/install.md"
typed_document "$RIG_SRC/doc/manual-setup.md" 1 '/^## Two sites/'
typed_document "$RIG_SRC/doc/repair.md"
typed_document "$RIG_SRC/doc/upgrade.md"
typed_document "$RIG_SRC/doc/migrate.md"
typed_document "$RIG_SRC/doc/uninstall.md"
