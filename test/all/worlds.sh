#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The small worlds of the simulator in every order, and the large ones with a wide bound.
. "$(dirname "$(realpath "$0")")/lib.sh"
sim=${CM_TOP_BUILDDIR:-.}/test/sim/sim
all_one "small worlds" "$sim" --world small
for world in $("$sim" --list-worlds large); do
	all_one "world $world" "$sim" --world "$world" --overtakes 4
done
all_finish
