#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Every shell test with a latency bound, one at a time and with its bounds unscaled. It needs an
# otherwise idle machine.
# shellcheck source=test/all/lib.sh
. "$(dirname "$(realpath "$0")")/lib.sh"
CM_RIG_OPTIONS=--alone all_shell alone @latency
all_finish
