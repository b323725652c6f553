#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The module's programs and its stress on Linux 6.12 with four processors and full preemption: with
# lockdep and KASAN, and with KCSAN. CM_STRESS_S: another time for each stress.
. "$(dirname "$(realpath "$0")")/lib.sh"
export CM_ENGINE=qemu CM_STRESS_S=${CM_STRESS_S:-120}
for kernel in kasan kcsan; do
	CM_RIG_OPTIONS="--kernel $kernel" all_shell $kernel 402 411 416
done
all_finish
