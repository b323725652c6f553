#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The large small worlds of the simulator once more, with a wider bound than in "make check".
. "$(dirname "$(realpath "$0")")/lib.sh"
sim=${CM_TOP_BUILDDIR:-.}/test/sim/sim
for world in $("$sim" --list-worlds large); do
	all_one "world $world" "$sim" --world "$world" --overtakes 4
done
all_finish
