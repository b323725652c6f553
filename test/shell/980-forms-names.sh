#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Command forms give the same results as in plain LVM; see lib/forms.sh.
# long
# subjects: commands
# rig: single
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/forms.sh"

forms_run names create
