#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The newest kernel in Debian's backports: the module's programs and their stress on one node, and
# an array outage and a node crash on two. CM_STRESS_S: another time for each stress.
. "$(dirname "$(realpath "$0")")/lib.sh"
top=$(cd "$(dirname "$(realpath "$0")")/../.." && pwd)
export CM_ENGINE=qemu CM_RIG_OPTIONS='--kernel backports' CM_STRESS_S=${CM_STRESS_S:-60}

# Without a kernel, the shell tests would only be skipped. Its name keeps a resumed run from
# counting the results of an earlier one.
if headers=$("$top/scripts/kernel-tree" backports); then
	kernel="Linux ${headers##*/linux-headers-}"
	all_shell "$kernel" 401 402 409 411 412 414 416
	all_shell "$kernel" 013 860
else
	all_result 'not ok' 'the newest kernel is available'
fi
all_finish
