#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/thin.md works as it is typed.
# long
# subjects: thin manual
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/thin.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"

arrays_vg a b
typed_document "$RIG_SRC/doc/thin.md"
lv_is root origin debian
on 1 lvremove -y vg
pools_are_gone
arrays_remove
